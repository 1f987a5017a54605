// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/checkpoint_client.h"

#include <glog/logging.h>

#include <utility>

#include "storage/features/routes/methods.h"
#include "storage/partition/proto_ids.h"

namespace weir::route {

CheckpointClient::CheckpointClient(const Assignment& assignment)
    : assignment_(assignment), timer_(assignment.shard.host.strand, [this] { Attempt(); }) {
  request_.set_route(assignment.route);
  request_.set_route_created_in(assignment.route_created_in.value());
  partition::PutId(assignment.source, &request_);
}

void CheckpointClient::Swap(Versioned proposed, Callback<void(Versioned)> done) {
  CHECK(!is_busy());
  *request_.mutable_proposed() = std::move(proposed);
  done_ = std::move(done);
  Attempt();
}

void CheckpointClient::Attempt() {
  assignment_.shard.internal_topics->Ensure(metadata::kOffsetsTopic,
                                            lifetime_.Bind([this](const Answer<void>& exists) {
                                              if (!exists)
                                                return RetryLater(exists.error().message);
                                              Send();
                                            }));
}

void CheckpointClient::Send() {
  coordinator::Peers& peers = *assignment_.shard.peers;
  const auto stored_in =
      CheckpointPartition(peers.image(), assignment_.route, assignment_.source.index);
  peers.Ask(peers.LeaderOf(stored_in.value_or(PartitionId())), node::v1::Routing::kSwapCheckpoint,
            request_, lifetime_.Bind([this](Answer<Versioned> stored) {
              if (!stored) return RetryLater(stored.error().message);
              retries_.Succeed();
              std::exchange(done_, nullptr)(std::move(*stored));
            }));
}

void CheckpointClient::RetryLater(const std::string& why) {
  retries_.Fail("the coordinator that stores its checkpoint is not available: " + why,
                assignment_.Now());
  timer_.Set(retries_.next());
}

}  // namespace weir::route
