// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/share/share_sessions.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/kafka/requests/records/session_epoch.h"

namespace weir::kafka {
namespace {

size_t BytesOfPartitions(size_t count) { return count * sizeof(PartitionId); }

// The key and the holder each have a copy of the names.
size_t BytesOfSession(const ShareSessions::Key& key, size_t partition_count) {
  constexpr size_t kOverheadBytes = 512;
  return kOverheadBytes + 2 * (key.group.size() + key.member.size()) +
         BytesOfPartitions(partition_count);
}

std::vector<PartitionId> SortedDistinct(std::vector<PartitionId> ids) {
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  return ids;
}

}  // namespace

Answer<ShareSessions::Session*> ShareSessions::Open(const Key& key,
                                                    std::vector<PartitionId> partitions,
                                                    size_t sessions_max) {
  partitions = SortedDistinct(std::move(partitions));
  Session* session = Find(key);
  if (session == nullptr) {
    if (sessions_.size() >= sessions_max) {
      return Refuse(ErrorCode::kShareSessionLimitReached,
                    "this broker has too many share sessions: close some share consumers, or "
                    "raise group.share.max.share.sessions");
    }
    auto fits = CheckBounds(partitions.size(), bytes_ + BytesOfSession(key, partitions.size()));
    if (!fits) return std::unexpected(fits.error());
    const uint64_t token = PLANTED_BUG("share: locks belong to the member's id") ? 0 : random_();
    Session opened{.holder = {key.group, key.member + "/" + std::to_string(token)},
                   // Members that start together begin with different partitions.
                   .rotation = sessions_.size()};
    session = &sessions_.emplace(key, std::move(opened)).first->second;
    bytes_ += BytesOfSession(key, 0);
  }
  RETURN_IF_ERROR(SetPartitions(*session, std::move(partitions)));
  session->next_epoch = 1;
  session->has_new_partitions = true;
  return session;
}

Answer<ShareSessions::Session*> ShareSessions::Continue(const Key& key, int32_t epoch,
                                                        std::vector<PartitionId> added,
                                                        std::vector<PartitionId> forgotten) {
  if (epoch == kOpeningShareEpoch) {
    return Refuse(ErrorCode::kInvalidShareSessionEpoch,
                  "only ShareFetch can open a share session with epoch 0");
  }
  Session* session = Find(key);
  if (session == nullptr) {
    return Refuse(ErrorCode::kShareSessionNotFound,
                  "the member has no share session on this connection: open one with epoch 0");
  }
  if (epoch == kClosingShareEpoch) return session;
  if (epoch != session->next_epoch) {
    return Refuse(ErrorCode::kInvalidShareSessionEpoch, "the share session expects epoch " +
                                                            std::to_string(session->next_epoch) +
                                                            ", not " + std::to_string(epoch));
  }
  added = SortedDistinct(std::move(added));
  if (!forgotten.empty() || !std::ranges::includes(session->partitions, added)) {
    std::vector<PartitionId> all;
    std::ranges::set_union(session->partitions, added, std::back_inserter(all));
    std::vector<PartitionId> kept;
    std::ranges::set_difference(all, SortedDistinct(std::move(forgotten)),
                                std::back_inserter(kept));
    RETURN_IF_ERROR(SetPartitions(*session, std::move(kept)));
  }
  session->next_epoch = SessionEpochAfter(epoch);
  return session;
}

std::optional<ShareSessions::Session> ShareSessions::Close(const Key& key) {
  auto entry = sessions_.extract(key);
  if (!entry) return std::nullopt;
  bytes_ -= BytesOfSession(entry.key(), entry.mapped().partitions.size());
  return std::move(entry.mapped());
}

ShareSessions::Session* ShareSessions::Find(const Key& key) {
  const auto found = sessions_.find(key);
  return found == sessions_.end() ? nullptr : &found->second;
}

Answer<void> ShareSessions::CheckBounds(size_t partition_count, size_t bytes) const {
  if (partition_count > bounds_.partitions) {
    return Refuse(ErrorCode::kShareSessionLimitReached,
                  "a share session can have " + std::to_string(bounds_.partitions) +
                      " partitions, not " + std::to_string(partition_count));
  }
  if (bytes > bounds_.bytes) {
    return Refuse(ErrorCode::kShareSessionLimitReached,
                  "this broker's memory for share sessions is used up: close some share consumers, "
                  "or subscribe them to fewer partitions");
  }
  return {};
}

Answer<void> ShareSessions::SetPartitions(Session& session, std::vector<PartitionId> partitions) {
  const size_t bytes =
      bytes_ - BytesOfPartitions(session.partitions.size()) + BytesOfPartitions(partitions.size());
  RETURN_IF_ERROR(CheckBounds(partitions.size(), bytes));
  bytes_ = bytes;
  if (!std::ranges::includes(session.partitions, partitions)) session.has_new_partitions = true;
  partitions.shrink_to_fit();
  session.partitions = std::move(partitions);
  return {};
}

}  // namespace weir::kafka
