// SPDX-License-Identifier: Apache-2.0
// Marks half-failed nodes in the metadata by their heartbeats, and clears the marks when they have
// recovered. One strand.
#pragma once

#include <set>
#include <vector>

#include "common/base/callback.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "controller/decide/degradation.h"
#include "controller/service/metadata_driver.h"
#include "proto/node/session.pb.h"

namespace weir::service {

class DegradationWatch {
 public:
  explicit DegradationWatch(host::Host host)
      : host_(host), timer_(host.strand, [this] { Review(); }) {}

  // Before the machine runs; it outlives this.
  void Serve(MetadataDriver* machine) { machine_ = machine; }
  // This controller becomes the active one, or stops being it.
  void Begin();
  void Stop();

  void Heard(NodeId node, const node::v1::Heartbeat& heartbeat,
             const std::vector<node::v1::Disk>& disks);
  // Clears at once the marks of the slow replicas that must take its place.
  void WantsToStop(NodeId node);
  void Gone(NodeId node) { reports_.erase(node); }

  // As of the latest review.
  const std::vector<decide::Diagnosis>& diagnoses() const { return diagnoses_; }
  std::vector<DirectoryId> HungDirectories() const;

 private:
  void Review();
  void Mark(const metadata::Node& node);

  host::Host host_;
  MetadataDriver* machine_ = nullptr;
  decide::Degradation degradation_;
  decide::NodeSymptoms reports_;
  std::vector<decide::Diagnosis> diagnoses_;
  // The nodes about which a decision is under way.
  std::set<NodeId> deciding_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::service
