// SPDX-License-Identifier: Apache-2.0
// Sends the commits of a shard's partitions to the active controller, many in one request and one
// request at a time. One strand.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/metadata/remote_log.h"

namespace weir::tier {

using CallController = std::function<void(std::string method, Bytes request, host::Reply)>;

class Committer {
 public:
  Committer(host::Host host, NodeId self, CallController call);

  // kInvalid: the controller has refused it. kUnavailable: the outcome is unknown, and the same
  // commit may be sent again. Never calls back within the call.
  void Commit(const PartitionId& id, LeaderEpoch epoch, metadata::RemoteLog log,
              Callback<void(Result<void>)> done);

 private:
  struct Queued {
    PartitionId id;
    LeaderEpoch epoch;
    metadata::RemoteLog log;
    Callback<void(Result<void>)> done;
  };

  void SendSoon();
  void Send();
  void Answered(const host::CallStatus& status, const Pieces& response);

  const host::Clock& clock_;
  const NodeId self_;
  const CallController call_;
  std::deque<Queued> queued_;
  std::vector<Callback<void(Result<void>)>> in_flight_;
  Instant next_send_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
