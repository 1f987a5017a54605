// SPDX-License-Identifier: Apache-2.0
// Measures this controller's disk when it is asked, and asks the other controllers for theirs. A
// disk or a controller that hangs delays the result by half a second at most. One strand.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "controller/quorum/quorum.h"
#include "proto/node/health.pb.h"

namespace weir::service {

class ControllerDisks {
 public:
  using Disk = node::v1::ControllerDisk;
  // It lacks the controllers that did not respond.
  using ById = std::map<ControllerId, Disk>;

  // `is_full` says whether the metadata log waits for free space.
  ControllerDisks(host::Host host, ControllerId self, std::function<bool()> is_full);

  void ReadOwn(Callback<void(Disk)> done);
  // The task may outlive this once it has started.
  host::Task<ById> Read(std::vector<quorum::Quorum::VoterDescription> members);

 private:
  void Respond(host::Space space);

  const host::Host host_;
  const ControllerId self_;
  const std::function<bool()> is_full_;
  // A file system that hangs is not asked again until it has responded.
  bool is_measuring_ = false;
  std::vector<Callback<void(Disk)>> waiting_;
  host::DeadlineTimer timeout_;
  Lifetime lifetime_;
};

}  // namespace weir::service
