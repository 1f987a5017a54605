// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/list_groups.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <vector>

#include "common/base/strings.h"
#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

bool Passes(const std::vector<std::string_view>& filter, std::string_view word) {
  auto is_it = [&](std::string_view each) { return EqualsIgnoringCase(each, word); };
  return filter.empty() || std::ranges::any_of(filter, is_it);
}

}  // namespace

void ListGroupsApi::Serve(Broker& broker, std::shared_ptr<Call<ListGroupsApi>> call) {
  AskAll<group::List>(broker, [&broker, call](const auto& answers) {
    const RequestAccess access(broker, *call);
    const bool may_see_all = access.TryCluster(AclOperation::kDescribe);
    auto filter = access.FilterOf(security::ResourceType::kGroup);
    Response response;
    for (const auto& groups : answers) {
      if (!groups) {
        return call->Answer(
            {.error_code = static_cast<int16_t>(ErrorCode::kCoordinatorLoadInProgress)});
      }
      for (const group::Summary& each : *groups) {
        const std::string_view type = group::TypeName(each.type);
        if (!Passes(call->request().states_filter, each.state)) continue;
        if (!Passes(call->request().types_filter, type)) continue;
        if (!may_see_all && !filter.Shows(each.id)) continue;
        response.groups.push_back({each.id, each.protocol_type, each.state, type});
      }
    }
    call->Answer(response);
  });
}

}  // namespace weir::kafka
