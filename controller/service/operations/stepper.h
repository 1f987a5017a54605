// SPDX-License-Identifier: Apache-2.0
// Keeps operations going on the active controller: has their next step decided after the metadata
// has changed, and when a node has been away for too long. Sleeps otherwise. One strand.
#pragma once

#include <map>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "controller/service/metadata_driver.h"

namespace weir::service {

class Stepper : public machine::MachineObserver<metadata::Image> {
 public:
  explicit Stepper(host::Host host) : host_(host), timer_(host.strand, [this] { Step(); }) {}

  // Before the machine runs; it outlives this.
  void Serve(MetadataDriver* machine) { machine_ = machine; }

  void OnPublished(const metadata::Image& before, const metadata::Image& after,
                   machine::Position position, const Bytes& entry) override;
  void OnRestored(const metadata::Image&, const metadata::Image&, machine::Position) override {}
  void OnActive(int64_t epoch) override;
  void OnInactive() override;

 private:
  void WatchNodes(const metadata::Image& before, const metadata::Image& after);
  void StepSoon();
  void Step();

  host::Host host_;
  MetadataDriver* machine_ = nullptr;
  // Of nodes that are away: until when they are waited for.
  std::map<NodeId, Instant> awaited_;
  bool is_step_due_ = false;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::service
