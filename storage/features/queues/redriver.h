// SPDX-License-Identifier: Apache-2.0
// Sends a queue's dead letters back to their topics. Its position in the dead-letter topic is
// stored as the committed offsets of a consumer group, and it runs on the first shard of that
// group's coordinator, so that two redrives of one queue do not overlap. One strand.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "proto/node/node_queues.pb.h"
#include "storage/coordinator/desk.h"
#include "storage/coordinator/redrive_group.h"
#include "storage/internal_client/internal_client.h"

namespace weir::queues {

// The consumer group that stores the position.
inline std::string RedriveGroupOf(const std::string& queue) {
  return std::string(coordinator::kRedriveGroupPrefix) + queue;
}

class Redriver {
 public:
  // The pointers outlive it.
  Redriver(storage::InternalClient client, coordinator::Peers* peers, coordinator::Desk* desk)
      : client_(std::move(client)), peers_(peers), desk_(desk) {}

  // A call that fails after it has made progress reports the progress, and the next one the error.
  host::Task<Answer<node::v1::NodeRedriveResponse>> Redrive(host::Caller caller,
                                                            node::v1::NodeRedriveRequest request);

 private:
  class Call;

  const storage::InternalClient client_;
  coordinator::Peers* const peers_;
  coordinator::Desk* const desk_;
  // The queues that are being redriven. A call may be destroyed after this object.
  const std::shared_ptr<std::set<std::string>> running_ = std::make_shared<std::set<std::string>>();
};

}  // namespace weir::queues
