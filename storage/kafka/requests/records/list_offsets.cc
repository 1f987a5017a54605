// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/list_offsets.h"

#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/gathering.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using log::TimedOffset;
using Out = ListOffsetsResponse::Partition;
using Found = Answer<std::optional<TimedOffset>>;

// What may be asked for instead of a time, and the first version that knows it.
constexpr int64_t kLatest = -1;

int FirstVersionWith(int64_t timestamp) {
  switch (timestamp) {
    case kLatest:
    case log::kEarliest.ms:
      return 1;
    case log::kLargestTime.ms:
      return 7;
    case partition::kEarliestLocal.ms:
      return 8;
    case partition::kLatestTiered.ms:
      return 9;
    case partition::kEarliestPendingUpload.ms:
      return 11;
    default:
      return timestamp < 0 ? std::numeric_limits<int>::max() : 1;
  }
}

// The replica_id of whoever is none.
constexpr int32_t kClient = -1;
// From this version on clients know OFFSET_NOT_AVAILABLE.
constexpr int kKnowsNotAvailable = 5;

void Put(const Found& found, int version, Out* out) {
  if (!found) {
    const ErrorCode code = found.error().code;
    const bool is_unheard = code == ErrorCode::kOffsetNotAvailable && version < kKnowsNotAvailable;
    out->error_code = static_cast<int16_t>(is_unheard ? ErrorCode::kLeaderNotAvailable : code);
  } else if (*found) {
    out->timestamp = (*found)->timestamp.ms;
    out->offset = (*found)->offset.value();
    out->leader_epoch = (*found)->epoch.value();
  }
}

void Find(Broker& broker, const host::Caller& caller, const PartitionId& id, int64_t timestamp,
          Callback<void(Found)> done) {
  if (timestamp == kLatest) {
    return broker.records->Offsets(
        caller, id, [done = std::move(done)](Answer<partition::OffsetsOutcome> offsets) mutable {
          if (!offsets) return done(std::unexpected(offsets.error()));
          done(TimedOffset{offsets->high_watermark, WallTime{-1}, offsets->leader_epoch});
        });
  }
  broker.records->OffsetForTime(caller, id, WallTime{timestamp}, std::move(done));
}

// The same for a reader of what is committed, whose log ends at the last stable offset.
void FindStable(Broker& broker, const host::Caller& caller, const PartitionId& id,
                int64_t timestamp, Callback<void(Found)> done) {
  if (timestamp < kLatest && timestamp != log::kLargestTime.ms) {
    return Find(broker, caller, id, timestamp, std::move(done));
  }
  auto search = [&broker, caller, id, timestamp,
                 done = std::move(done)](Answer<partition::OffsetsOutcome> offsets) mutable {
    if (!offsets) return done(std::unexpected(offsets.error()));
    const Offset end = offsets->stable_end;
    if (timestamp == kLatest) return done(TimedOffset{end, WallTime{-1}, offsets->leader_epoch});
    Find(broker, caller, id, timestamp, [end, done = std::move(done)](Found found) mutable {
      if (found && *found && (*found)->offset >= end) found->reset();
      done(std::move(found));
    });
  };
  broker.records->Offsets(caller, id, std::move(search));
}

// The same for a request with a replica id, whose log ends at the log end offset. Debugging tools
// send -2, and some clients leave the field at 0.
void FindAsReplica(Broker& broker, const host::Caller& caller, const PartitionId& id,
                   int64_t timestamp, Callback<void(Found)> done) {
  if (timestamp != kLatest) return Find(broker, caller, id, timestamp, std::move(done));
  broker.records->Offsets(
      caller, id, [done = std::move(done)](Answer<partition::OffsetsOutcome> offsets) mutable {
        if (!offsets) return done(std::unexpected(offsets.error()));
        done(TimedOffset{offsets->log_end, WallTime{-1}, offsets->leader_epoch});
      });
}

// What can be known before the log is asked.
Answer<PartitionId> Judge(const metadata::Image& image, const Call<ListOffsetsApi>& call,
                          std::string_view topic, const ListOffsetsRequest::Partition& asked) {
  auto id = FindPartition(image, topic, asked.partition_index, asked.current_leader_epoch);
  if (!id) return id;
  if (call.version() < FirstVersionWith(asked.timestamp)) {
    return Refuse(ErrorCode::kUnsupportedVersion,
                  "this version of ListOffsets does not know the timestamp " +
                      std::to_string(asked.timestamp));
  }
  return id;
}

void Serve(Broker& broker, const std::shared_ptr<Gathering<ListOffsetsApi>>& all) {
  const Call<ListOffsetsApi>& call = all->call();
  const auto twice = NamedTwice(
      PartitionsIn(call.request().topics, &ListOffsetsRequest::Topic::partitions),
      [](const auto& each) { return std::pair(each.topic.name, each.partition.partition_index); });
  all->ForEachPartition([&](std::string_view topic, const auto& asked, Out* out) {
    out->partition_index = asked.partition_index;
    auto found = [all, out](const Found& answer) {
      Put(answer, all->call().version(), out);
      all->Came();
    };
    const auto allowed = RequestAccess(broker, call).Topic(AclOperation::kDescribe, topic);
    if (!allowed) return found(std::unexpected(allowed.error()));
    if (twice.contains({topic, asked.partition_index})) return found(RefuseTwice());
    auto id = Judge(broker.catalog->image(), call, topic, asked);
    if (!id) return found(std::unexpected(id.error()));
    auto find = call.request().isolation_level == 0 ? Find : FindStable;
    if (call.request().replica_id != kClient) find = FindAsReplica;
    find(broker, call.caller(), *id, asked.timestamp, std::move(found));
  });
}

}  // namespace

// Before its first image a node knows nothing, not even that a topic is missing.
void ListOffsetsApi::Serve(Broker& broker, std::shared_ptr<Call<ListOffsetsApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    kafka::Serve(broker, std::make_shared<Gathering<ListOffsetsApi>>(call));
  });
}

}  // namespace weir::kafka
