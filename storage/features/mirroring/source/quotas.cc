// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/quotas.h"

#include "common/host/work.h"
#include "storage/features/mirroring/source/core/echoes.h"

namespace weir::mirror {

host::Task<Answer<SourceQuotas>> ReadSourceQuotas(Link link) {
  const auto connection = co_await link.client.Any();
  if (!connection) co_return std::unexpected(connection.error());
  if (!(*connection)->VersionOf(kafka::DescribeClientQuotasRequest::kMessage))
    co_return UnlistedQuotas("the source does not support DescribeClientQuotas");
  const std::string own_cluster = link.core->image().cluster_id.ToString();
  const kafka::DescribeClientQuotasRequest all{.weir_mirror_cluster = own_cluster};
  const auto response = co_await (*connection)->Call<kafka::DescribeClientQuotasApi>(all);
  if (!response) co_return std::unexpected(response.error());
  auto filter = [all = QuotasIn(response->message, link.spec), image = link.core->image(),
                 name = link.name] {
    return WithoutStaleEchoes(all, WithKnownOrigins(image, name), image.security);
  };
  co_return co_await host::Computed(link.core->host.work, std::move(filter));
}

}  // namespace weir::mirror
