// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/cutover_reports.h"

#include <algorithm>
#include <map>

#include "tests/kafka/coordinated/transactor.h"

namespace weir::combined {
namespace {

namespace v1 = admin::v1;

Task<void> ReadCommittedValues(Agent& agent, Topic topic, std::map<Offset, std::string>& values) {
  for (Offset next(0);;) {
    auto fetched = co_await FetchCommitted(agent, topic, PartitionIndex(0), next);
    if (!fetched) {
      co_await agent.Sleep(std::chrono::milliseconds(100));
      continue;
    }
    values.merge(fetched->values);
    next = fetched->next;
    if (next >= fetched->last_stable_offset) co_return;
  }
}

int32_t PartitionsAt(Site& site, const std::string& topic) {
  const auto found = site.Call<v1::GetTopicResponse>("Topics/GetTopic",
                                                     Named<v1::GetTopicRequest>("topics/" + topic));
  return found ? found->topic().partition_count() : 0;
}

}  // namespace

WallTime VerifyCopy(Deployment& deployment) {
  Site& standby = *deployment.other_site();
  if (deployment.chance().Coin()) {
    deployment.Require(standby.Call<v1::PauseMirrorResponse>(
                           "Mirrors/PauseMirror", Named<v1::PauseMirrorRequest>(kMirror)),
                       "the mirror is not paused");
    deployment.RunBetween(0, 500);
  }
  const WallTime began_at = deployment.now();
  auto request = Named<v1::VerifyMirrorRequest>(kMirror);
  do {
    const auto page = standby.Call<v1::VerifyMirrorResponse>("Mirrors/VerifyMirror", request);
    deployment.Tell("verify: " + (page ? page->ShortDebugString() : page.error().message));
    const auto lacks_records = [](const auto& item) {
      return item.is_missing() && item.kind() != "group";
    };
    if (!page || std::ranges::any_of(page->account().items(), lacks_records)) return {};
    request.set_page_token(page->next_page_token());
  } while (!request.page_token().empty());
  return began_at;
}

void NotePromotion(Deployment& deployment, const std::vector<std::string>& topics) {
  for (const std::string& topic : topics) {
    deployment.history().cutover.partition_counts[topic] = {
        PartitionsAt(deployment.site(), topic), PartitionsAt(*deployment.other_site(), topic)};
  }
}

void NoteFailback(Deployment& deployment, const v1::FailBackMirrorResponse& response) {
  auto& logs = deployment.history().cutover.failed_back;
  for (const auto& removal : response.removals()) {
    if (!logs.contains(removal.topic())) continue;
    Offset& listed_from = logs.at(removal.topic()).listed_from;
    listed_from = std::min(listed_from, Offset(removal.start_offset()));
  }
}

void ReadAroundFailback(Deployment& deployment, bool is_before) {
  Workload& workload = deployment.workload();
  if (!deployment.plan().Has(Feature::kTransactions)) return;
  for (const std::string topic : {kOrders, kInvoices}) {
    Cutover::FailedBack& log = deployment.history().cutover.failed_back[topic];
    Agent agent(workload.host, workload.nodes);
    auto read = ReadCommittedValues(agent, workload.topics.at(topic),
                                    is_before ? log.before : log.after.emplace());
    deployment.Require(deployment.site().Finish(std::move(read)), topic + " cannot be read");
  }
}

}  // namespace weir::combined
