// SPDX-License-Identifier: Apache-2.0
// Where the Statistics service gets its figures: this node's shards, and the other nodes. All calls
// are made on the first shard's strand.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/access/authorization/access_control.h"
#include "common/edge/methods.h"
#include "common/host/homebound.h"
#include "common/host/task.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/records.h"
#include "storage/coordinator/coordinators.h"

namespace weir::statistics {

// Shorter than a dashboard's polling interval, so that calls to a frozen node do not pile up.
inline constexpr Duration kNodeTimeout = std::chrono::seconds(2);

// What it points to is read only on `strand`.
struct ShardSources {
  host::Strand* strand = nullptr;
  std::function<const traffic::Traffic&()> traffic;
  const std::vector<std::unique_ptr<broker::Directory>>* directories = nullptr;
  const coordinator::Coordinators* coordinators = nullptr;
};

// Everything that it names outlives the service.
struct Sources {
  host::Host host;
  coordinator::Peers* peers = nullptr;
  access::AccessControl* access = nullptr;
  const broker::Records* records = nullptr;
  std::vector<ShardSources> shards;

  const metadata::Image& image() const { return peers->image(); }
};

// Until its first image a node must not claim that there are no topics or groups.
Answer<void> CheckHasMetadata(const metadata::Image& image);
Answer<metadata::Topic> FindTopic(const metadata::Image& image, const std::string& name);

inline bool MayDescribeTopic(const Sources& sources, const host::Caller& caller,
                             const std::string& topic) {
  return sources.access->Allows(caller, security::Operation::kDescribe,
                                security::Resource::Topic(topic));
}

// The leader of each partition of __consumer_offsets.
std::map<PartitionId, NodeId> CoordinatorsIn(const metadata::Image& image);

// The nodes that are worth calling: this one, and those that are not fenced.
bool IsReachable(const Sources& sources, NodeId node);

// Returns the serialized response, which a caller may prefer to parse on a work thread.
host::Task<Answer<Bytes>> CallNodeRaw(coordinator::Peers* peers, NodeId node, std::string method,
                                      Pieces request, Duration timeout = kNodeTimeout);

template <class Response>
host::Task<Answer<Response>> CallNode(coordinator::Peers* peers, NodeId node, std::string method,
                                      Pieces request, Duration timeout = kNodeTimeout) {
  const Answer<Bytes> bytes =
      co_await CallNodeRaw(peers, node, std::move(method), std::move(request), timeout);
  if (!bytes) co_return std::unexpected(bytes.error());
  Response response;
  if (edge::Decode(*bytes, &response)) co_return response;
  co_return Refuse(ErrorCode::kUnknownServerError, "a node's response is invalid");
}

// Asks the group's coordinator for its members, offsets and lag in all topics.
host::Task<Answer<admin::v1::Group>> DescribeGroup(coordinator::Peers* peers, std::string id,
                                                   Duration timeout);

// Runs `read(shard)` on the shard's strand.
template <class Shard, class Read, class T = std::invoke_result_t<Read, const Shard&>>
host::Task<T> ReadShard(host::Strand* here, const Shard* shard, Read read) {
  co_return co_await host::Await<T>([&](auto done) {
    shard->strand->Post(
        [shard, read, done = host::Homebound(*here, Callback<void(T)>(std::move(done)))]() mutable {
          done(read(*shard));
        });
  });
}

}  // namespace weir::statistics
