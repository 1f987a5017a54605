// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/delete_records.h"

#include <chrono>
#include <optional>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/gathering.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

// What clients send for "all that can be read", and what they are told where there is no answer.
constexpr int64_t kHighWatermark = -1;
constexpr int64_t kNowhere = -1;

}  // namespace

void DeleteRecordsApi::Serve(Broker& broker, std::shared_ptr<Call<DeleteRecordsApi>> call) {
  const host::Caller& caller = call->caller();
  const std::chrono::milliseconds timeout(call->request().timeout_ms);
  const RequestAccess access(broker, *call);
  auto all = std::make_shared<Gathering<DeleteRecordsApi>>(std::move(call));
  all->ForEachPartition([&](std::string_view topic, const auto& asked, auto* answer) {
    answer->partition_index = asked.partition_index;
    auto deleted = [all, answer](const Answer<Offset>& start) {
      Tell(start, *answer);
      answer->low_watermark = start.value_or(Offset(kNowhere)).value();
      all->Came();
    };
    const auto allowed = access.Topic(AclOperation::kDelete, topic);
    if (!allowed) return deleted(std::unexpected(allowed.error()));
    auto id = FindPartition(broker.catalog->image(), topic, asked.partition_index, -1);
    if (!id) return deleted(std::unexpected(id.error()));
    std::optional<Offset> before;
    if (asked.offset != kHighWatermark) before = Offset(asked.offset);
    broker.records->DeleteRecords(caller, *id, before, timeout, std::move(deleted));
  });
}

}  // namespace weir::kafka
