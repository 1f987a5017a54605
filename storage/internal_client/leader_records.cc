// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/leader_records.h"

#include <optional>
#include <utility>

#include "common/host/homebound.h"
#include "storage/broker/replicas/partitions.h"

namespace weir::storage {

admin::v1::PartitionError PartitionErrorOf(int32_t partition, const Refusal& refusal) {
  admin::v1::PartitionError error;
  error.set_partition(partition);
  error.set_reason(std::string(NameOf(refusal.code)));
  error.set_message(refusal.message);
  return error;
}

PartitionId PartitionIdOf(const std::string& topic_id, int32_t partition) {
  return {TopicId::FromBytes(topic_id).value_or(TopicId()), PartitionIndex(partition)};
}

// broker::Records may call back within the call, which a coroutine must not see.
template <class T, class Start>
auto LeaderRecords::Await(Start start) const {
  return host::Await<T>([strand = strand_, start = std::move(start)](auto done) mutable {
    start(host::Homebound(*strand, Callback<void(T)>(std::move(done))));
  });
}

host::Task<Answer<partition::OffsetsOutcome>> LeaderRecords::Offsets(PartitionId id) const {
  co_return co_await Await<Answer<partition::OffsetsOutcome>>(
      [&](auto done) { records_->Offsets({}, id, std::move(done)); });
}

host::Task<Answer<Offset>> LeaderRecords::OffsetForTime(PartitionId id, WallTime time,
                                                        Offset if_none) const {
  const auto found = co_await Await<Answer<std::optional<log::TimedOffset>>>(
      [&](auto done) { records_->CommittedOffsetForTime(id, time, std::move(done)); });
  if (!found) co_return std::unexpected(found.error());
  co_return found->has_value() ? (*found)->offset : if_none;
}

host::Task<Answer<Offset>> LeaderRecords::SkipByTime(PartitionId id, WallTime time,
                                                     Offset from) const {
  co_return co_await Await<Answer<Offset>>(
      [&](auto done) { records_->SkipByTime(id, time, from, std::move(done)); });
}

host::Task<std::optional<Offset>> LeaderRecords::StartUnder(PartitionId id,
                                                            log::RetentionRules rules, Offset limit,
                                                            WallTime now) const {
  const broker::Keeper keeper = records_->KeeperFor(id);
  co_return co_await Await<std::optional<Offset>>([&](auto done) {
    keeper.strand->Post([=, done = std::move(done)]() mutable {
      const partition::Partition* held = keeper.records->partitions().Find(id);
      if (held == nullptr || !held->is_open()) return done(std::nullopt);
      const metadata::RemoteLog* remote = held->remote_log();
      if (remote == nullptr || remote->is_empty()) {
        return done(held->log()->StartUnder(rules, limit, now));
      }
      const uint64_t bytes =
          static_cast<uint64_t>(remote->bytes) + held->log()->SuffixFrom(remote->end).bytes;
      done(!rules.ms && bytes <= rules.bytes ? std::optional(held->log_start()) : std::nullopt);
    });
  });
}

host::Task<Answer<partition::FetchOutcome>> LeaderRecords::Fetch(
    broker::FetchCommand command) const {
  co_return co_await Await<Answer<partition::FetchOutcome>>(
      [&](auto done) { records_->Fetch({}, command, std::move(done)); });
}

host::Task<Answer<partition::FetchOutcome>> LeaderRecords::FetchUncounted(
    broker::FetchCommand command) const {
  const broker::Keeper keeper = records_->KeeperFor(command.partition);
  co_return co_await Await<Answer<partition::FetchOutcome>>([&](auto done) {
    keeper.strand->Post([keeper, command, done = std::move(done)]() mutable {
      keeper.records->Fetch(command, std::move(done), /*let_go=*/nullptr);
    });
  });
}

host::Task<partition::AppendAnswer> LeaderRecords::Append(broker::AppendCommand command) const {
  co_return co_await Await<partition::AppendAnswer>(
      [&](auto done) { records_->Append({}, std::move(command), std::move(done)); });
}

host::Task<Answer<Offset>> LeaderRecords::DeleteBefore(PartitionId id, Offset before) const {
  co_return co_await Await<Answer<Offset>>(
      [&](auto done) { records_->DeleteRecords({}, id, before, kLeaderTimeout, std::move(done)); });
}

}  // namespace weir::storage
