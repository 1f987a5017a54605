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

inline bool MayDescribeTopic(const Sources& sources, const host::Caller& caller,
                             const std::string& topic) {
  return sources.access->Allows(caller, security::Operation::kDescribe,
                                security::Resource::Topic(topic));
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
