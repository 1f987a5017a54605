// SPDX-License-Identifier: Apache-2.0
// Raises the replication factor of __consumer_offsets and __transaction_state when the cluster
// grows. They are created with as many replicas as there are nodes, which may be a single one.
// Does nothing on a controller that is not active. One strand.
#pragma once

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "controller/service/metadata_driver.h"

namespace weir::service {

// It acts when a node becomes available, when the configured factor changes, and when this
// controller takes over. It does not undo a reassignment at once: whoever shrinks a cluster must be
// able to remove replicas first, and to drain the node next.
class InternalReplication : public machine::MachineObserver<metadata::Image> {
 public:
  explicit InternalReplication(host::Host host)
      : host_(host), timer_(host.strand, [this] { Step(); }) {}

  // Before the machine runs; it outlives this.
  void Serve(MetadataDriver* machine) { machine_ = machine; }

  void OnPublished(const metadata::Image& before, const metadata::Image& after,
                   machine::Position position, const Bytes& entry) override;
  void OnRestored(const metadata::Image&, const metadata::Image&, machine::Position) override {}
  void OnActive(int64_t) override { StepSoon(); }
  void OnInactive() override {}

 private:
  void StepSoon();
  void Step();

  host::Host host_;
  MetadataDriver* machine_ = nullptr;
  host::DeadlineTimer timer_;
  bool is_scheduled_ = false;
};

}  // namespace weir::service
