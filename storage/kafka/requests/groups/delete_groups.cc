// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/delete_groups.h"

#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {

void DeleteGroupsApi::Serve(Broker& broker, std::shared_ptr<Call<DeleteGroupsApi>> call) {
  // A group that is named twice is deleted and reported once.
  auto ids = std::make_shared<std::vector<std::string_view>>();
  std::set<std::string_view> seen;
  for (const std::string_view id : call->request().groups_names) {
    if (seen.insert(id).second) ids->push_back(id);
  }
  const RequestAccess access(broker, *call);
  AskEach<group::Delete>(broker, access, AclOperation::kDelete, *ids,
                         [call, ids](const auto& answers) {
                           Response response;
                           auto answer = answers.begin();
                           for (std::string_view id : *ids) {
                             response.results.push_back({.group_id = id});
                             Tell(*answer++, response.results.back());
                           }
                           call->Answer(response);
                         });
}

}  // namespace weir::kafka
