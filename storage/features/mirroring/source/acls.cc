// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/acls.h"

#include <cstdint>
#include <optional>

#include "storage/kafka/schema/describe_acls.h"

namespace weir::mirror {

host::Task<Answer<SourceAcls>> ReadSourceAcls(kafka::client::Client client) {
  constexpr int8_t kAny = 1;
  const auto connection = co_await client.Any();
  if (!connection) co_return std::unexpected(connection.error());
  if (!(*connection)->VersionOf(kafka::DescribeAclsRequest::kMessage)) {
    co_return SourceAcls{.has_authorizer = false};
  }
  const kafka::DescribeAclsRequest request{.resource_type_filter = kAny,
                                           .resource_name_filter = std::nullopt,
                                           .pattern_type_filter = kAny,
                                           .principal_filter = std::nullopt,
                                           .host_filter = std::nullopt,
                                           .operation = kAny,
                                           .permission_type = kAny};
  const auto response = co_await (*connection)->Call<kafka::DescribeAclsApi>(request);
  if (!response) co_return std::unexpected(response.error());
  co_return AclsIn(response->message);
}

}  // namespace weir::mirror
