// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/delete_groups.h"

#include <memory>
#include <string_view>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {

void DeleteGroupsApi::Serve(Broker& broker, std::shared_ptr<Call<DeleteGroupsApi>> call) {
  AskEach<group::Delete>(broker, call->request().groups_names, [call](const auto& answers) {
    Response response;
    auto answer = answers.begin();
    for (std::string_view id : call->request().groups_names) {
      response.results.push_back({.group_id = id});
      Tell(*answer++, response.results.back());
    }
    call->Answer(response);
  });
}

}  // namespace weir::kafka
