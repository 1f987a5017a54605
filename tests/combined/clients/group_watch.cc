// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/clients/group_watch.h"

#include <chrono>
#include <utility>

#include "storage/kafka/schema/list_offsets.h"
#include "tests/kafka/coordinated/member.h"

namespace weir::combined {
namespace {

// A mirror makes a round in this time.
constexpr Duration kWatchPause = std::chrono::milliseconds(400);
// It outlasts every fault.
constexpr Duration kMemberSession = std::chrono::seconds(30);
// From this one on, a new leader does not report a high watermark that is lower than the last.
constexpr int kListsMonotonicOffsets = 5;

}  // namespace

GroupWatch::GroupWatch(History& history, host::Host host, std::vector<host::Endpoint> nodes,
                       Topic orders)
    : history_(history), agent_(host, std::move(nodes)), orders_(std::move(orders)) {
  host::Spawn(Watch());
}

Task<void> GroupWatch::Watch() {
  const auto member = kafka::coordinated::Member::Make(
      agent_, {.group = kAuditGroup, .topic = orders_, .session_timeout = kMemberSession});
  while (true) {
    if (!co_await member->Beat()) continue;
    const kafka::coordinated::Standing standing = member->standing();
    const Offset end = co_await ReadHighWatermark();
    const ErrorCode committed = co_await member->Commit(standing, {PartitionIndex(0), end});
    co_await agent_.Sleep(kWatchPause);
    if (const auto copier = co_await ReadPosition(kCopierGroup)) {
      history_.group_positions.push_back(*copier);
    }
    std::optional<GroupPosition> own = co_await ReadPosition(kAuditGroup);
    const bool has_stayed = co_await member->Beat() && member->standing() == standing;
    if (!own || !has_stayed || committed != ErrorCode::kNone) continue;
    own->acknowledged = end;
    history_.group_positions.push_back(*own);
  }
}

Task<Offset> GroupWatch::ReadHighWatermark() {
  const kafka::ListOffsetsRequest request{.replica_id = -1,
                                          .topics = {{orders_.name, {{.timestamp = -1}}}}};
  const auto reply = co_await agent_.Insist<kafka::ListOffsetsApi>(
      {kafka::coordinated::Addressee::kLeader, orders_.name, PartitionIndex(0)}, request,
      agent_.DrawVersion<kafka::ListOffsetsApi>(kListsMonotonicOffsets),
      [](const auto& response) { return response.topics.at(0).partitions.at(0).error_code; });
  co_return Offset(reply.response.topics.at(0).partitions.at(0).offset);
}

Task<std::optional<GroupPosition>> GroupWatch::ReadPosition(std::string group) {
  const auto bookmark = co_await FetchBookmark(agent_, group, orders_, PartitionIndex(0));
  if (!bookmark) co_return std::nullopt;
  const Offset high_watermark = co_await ReadHighWatermark();
  co_return GroupPosition{group, bookmark->offset, high_watermark};
}

}  // namespace weir::combined
