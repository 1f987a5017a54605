// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/timestamp_lookup.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "common/records/batch.h"
#include "storage/features/statistics/core/group_table.h"
#include "storage/partition/proto_ids.h"

namespace weir::statistics {
namespace {

using node::v1::FindTimestampsRequest;
using node::v1::FindTimestampsResponse;

// Enough to read past some transaction markers. A larger first batch is still read whole.
constexpr size_t kReadBytes = 4096;
constexpr size_t kCachedPositionsMax = 4096;
// A slow bucket must not make a scrape time out. The next lookup finds the record in the cache.
constexpr Duration kDownloadWait = std::chrono::milliseconds(200);

WallTime FirstTimestampIn(const partition::FetchOutcome& fetched) {
  records::BatchRun batches(Join(fetched.records), records::BatchRun::Check::kHeaders);
  while (const auto batch = batches.Next().value_or(std::nullopt)) {
    const records::BatchHeader& header = batch->header;
    if (header.is_control() || header.count == 0) continue;
    // In these two cases the base timestamp is not that of a record.
    const bool has_first = !header.has_append_time() && !header.has_delete_horizon();
    return std::max(has_first ? header.base_timestamp : header.max_timestamp,
                    TimestampLookup::kUnknown);
  }
  return fetched.next >= fetched.high_watermark ? TimestampLookup::kNoRecord
                                                : TimestampLookup::kUnknown;
}

host::Task<WallTime> ReadTimestamp(host::Strand* here, broker::Keeper keeper,
                                   TimestampLookup::Position position) {
  const broker::FetchCommand command{.partition = position.partition,
                                     .offset = position.offset,
                                     .max_bytes = kReadBytes,
                                     .download_wait = kDownloadWait};
  co_return co_await host::Await<WallTime>([&](auto done) {
    auto fetched = [done = host::Homebound(*here, Callback<void(WallTime)>(std::move(done)))](
                       const Answer<partition::FetchOutcome>& outcome) mutable {
      done(outcome ? FirstTimestampIn(*outcome) : TimestampLookup::kUnknown);
    };
    keeper.strand->Post([keeper, command, fetched = std::move(fetched)]() mutable {
      keeper.records->Fetch(command, std::move(fetched), /*let_go=*/nullptr);
    });
  });
}

FindTimestampsRequest RequestFor(const std::vector<TimestampLookup::Position>& positions) {
  FindTimestampsRequest request;
  for (const auto& [id, offset] : positions) {
    FindTimestampsRequest::Position* out = request.add_positions();
    partition::PutId(id, out);
    out->set_offset(offset.value());
  }
  return request;
}

}  // namespace

host::Task<std::map<TimestampLookup::Position, WallTime>> TimestampLookup::Find(
    std::vector<Position> positions) {
  std::map<Position, WallTime> found;
  std::map<NodeId, std::vector<Position>> by_leader;
  for (const Position& position : positions) {
    if (const auto cached = cache_.find(position); cached != cache_.end()) {
      found.insert(*cached);
    } else {
      by_leader[sources_.peers->LeaderOf(position.partition)].push_back(position);
    }
  }
  std::vector<host::Task<Answer<FindTimestampsResponse>>> calls;
  calls.reserve(by_leader.size());
  for (const auto& [leader, led] : by_leader) {
    calls.push_back(sources_.peers->Ask(leader, node::v1::NodeStatistics::kFindTimestamps,
                                        RequestFor(led), coordinator::Peers::kPollPatience));
  }
  const auto responses = co_await host::All(std::move(calls));
  if (cache_.size() > kCachedPositionsMax) cache_.clear();
  size_t next = 0;
  for (const auto& [leader, led] : by_leader) {
    const auto& response = responses[next++];
    if (!response || response->timestamps_ms_size() != std::ssize(led)) continue;
    for (size_t i = 0; i < led.size(); ++i) {
      const WallTime at{response->timestamps_ms(static_cast<int>(i))};
      if (at != kUnknown) found[led[i]] = at;
      if (at > kUnknown) cache_[led[i]] = at;
    }
  }
  co_return found;
}

host::Task<Answer<FindTimestampsResponse>> TimestampLookup::FindTimestamps(
    host::Caller /*caller*/, FindTimestampsRequest request) {
  if (request.positions_size() > kLagPageSizeMax) {
    co_return Refuse(ErrorCode::kInvalidRequest,
                     "a request has at most " + std::to_string(kLagPageSizeMax) + " positions");
  }
  std::vector<host::Task<WallTime>> reads;
  for (const FindTimestampsRequest::Position& each : request.positions()) {
    const auto id = partition::IdOf(each);
    if (!id || each.offset() < 0) {
      co_return Refuse(ErrorCode::kInvalidRequest,
                       "a position needs a topic_id of 16 bytes and an offset of 0 or more");
    }
    reads.push_back(ReadTimestamp(&sources_.host.strand, sources_.records->KeeperFor(*id),
                                  {*id, Offset(each.offset())}));
  }
  const std::vector<WallTime> timestamps = co_await host::All(std::move(reads));
  FindTimestampsResponse response;
  for (const WallTime at : timestamps) response.add_timestamps_ms(at.ms);
  co_return response;
}

}  // namespace weir::statistics
