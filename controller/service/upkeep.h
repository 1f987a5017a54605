// SPDX-License-Identifier: Apache-2.0
// What the active controller does of its own accord, a little at a time: it hands leadership back
// to preferred replicas, empties nodes that drain and disks that stay away, and removes expired
// delegation tokens. It wakes by deadlines, and sleeps while there is nothing to do. Does nothing
// on a controller that is not active. One strand.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/metadata/diff.h"
#include "controller/decide/failed_directories.h"
#include "controller/decide/imbalance.h"
#include "controller/service/metadata_driver.h"
#include "controller/service/sessions.h"

namespace weir::service {

class Upkeep : public machine::MachineObserver<metadata::Image> {
 public:
  explicit Upkeep(host::Host host) : host_(host), timer_(host.strand, [this] { TimeReached(); }) {}

  using Replicas = std::set<std::pair<PartitionId, NodeId>>;

  // Before the machine runs; both outlive this.
  void Serve(MetadataDriver* machine, const Sessions* sessions,
             std::function<Replicas()> corrupt_replicas) {
    corrupt_replicas_ = std::move(corrupt_replicas);
    machine_ = machine;
    sessions_ = sessions;
  }

  void OnPublished(const metadata::Image& before, const metadata::Image& after,
                   machine::Position position, const Bytes& entry) override;
  void OnRestored(const metadata::Image&, const metadata::Image&, machine::Position) override {}
  void OnActive(int64_t epoch) override;
  void OnInactive() override;

  // How far the emptying of nodes and failed directories is, by its last step.
  const decide::DrainStepped& last_step() const { return last_step_; }

 private:
  void SetTimer();
  void TimeReached();
  void Balance();
  void AwaitLastLeaders(const metadata::Image& image);
  void GiveUpLastLeaders();
  // When the next directory that has failed is waited for no more.
  Instant GraceEnds() const;
  void GiveUp();
  void DrainMore();
  void Drain();
  void Drained(const decide::DrainStepped& step);
  void ScheduleTokenSweep(const metadata::Image& image);
  void SweepTokens();

  host::Host host_;
  MetadataDriver* machine_ = nullptr;
  const Sessions* sessions_ = nullptr;
  std::function<Replicas()> corrupt_replicas_;
  bool active_ = false;
  decide::Imbalance imbalance_;
  decide::FailedDirectories failed_directories_;
  // The next step of draining; never while one is being decided, or there is nothing to empty.
  Instant drain_at_ = Instant::Never();
  // There is more to empty than when the last step was asked for.
  bool drain_again_ = false;
  decide::DrainStepped last_step_;
  // Never while no partition waits for its last leader.
  Instant last_leaders_awaited_until_ = Instant::Never();
  // Never while there are no delegation tokens.
  Instant token_sweep_at_ = Instant::Never();
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::service
