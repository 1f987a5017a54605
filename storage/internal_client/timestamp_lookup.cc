// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/timestamp_lookup.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "storage/partition/proto_ids.h"

namespace weir::storage {
namespace {

using node::v1::FindTimestampsRequest;
using node::v1::FindTimestampsResponse;

constexpr size_t kCachedPositionsMax = 4096;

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
      by_leader[peers_->LeaderOf(position.partition)].push_back(position);
    }
  }
  std::vector<host::Task<Answer<FindTimestampsResponse>>> calls;
  calls.reserve(by_leader.size());
  for (const auto& [leader, led] : by_leader) {
    calls.push_back(peers_->Ask(leader, node::v1::NodeStatistics::kFindTimestamps, RequestFor(led),
                                coordinator::Peers::kPollPatience));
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

}  // namespace weir::storage
