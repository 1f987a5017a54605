// SPDX-License-Identifier: Apache-2.0
// Gathers what the active controller knows, and has it examined (findings.h). One strand.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/host.h"
#include "controller/quorum/quorum.h"
#include "controller/service/controller_disks.h"
#include "controller/service/feature.h"
#include "controller/service/findings.h"
#include "controller/service/node_reports.h"
#include "controller/service/sessions.h"
#include "controller/service/upkeep.h"

namespace weir::service {

// Up to which entry all was committed a while ago: who lacks less is only a little behind.
class SettledIndex {
 public:
  void Committed(LogIndex index, Instant now);
  void Forget() { samples_.clear(); }
  LogIndex At(Instant now) const;

 private:
  // Invariant: ascending, a second apart.
  std::deque<std::pair<Instant, LogIndex>> samples_;
};

class Health : public machine::MachineObserver<metadata::Image> {
 public:
  // All outlive this.
  Health(host::Host host, const Sessions* sessions, const Upkeep* upkeep, Features features,
         ControllerDisks* controller_disks)
      : host_(host),
        sessions_(sessions),
        upkeep_(upkeep),
        features_(features),
        controller_disks_(controller_disks) {}

  // weir.node.v1.HealthReports. This outlives them.
  host::Methods Methods();

  // Of a cluster that is now as `image` says; this controller leads `quorum`.
  void Find(const metadata::Image& image, const quorum::Quorum& quorum,
            Callback<void(Findings)> found);
  Upkeep::Replicas CorruptReplicas();
  decide::Clocks::Comparison CompareClocks() const { return sessions_->clocks().Compare(); }
  ControllerDisks& controller_disks() const { return *controller_disks_; }
  // As the node says it; null: it does not.
  const node::v1::Disk* DiskOf(NodeId node, const DirectoryId& directory) const;

  void OnPublished(const metadata::Image& before, const metadata::Image& after,
                   machine::Position position, const Bytes& entry) override;
  void OnRestored(const metadata::Image&, const metadata::Image&, machine::Position) override {}
  void OnActive(int64_t) override {}
  void OnInactive() override;

 private:
  Answer<node::v1::ReportResponse> Receive(const host::Caller& from, node::v1::HealthReport report);
  Answer<node::v1::ReportResponse> Receive(const host::Caller& from,
                                           node::v1::SecurityReport report);

  host::Host host_;
  const Sessions* const sessions_;
  const Upkeep* const upkeep_;
  const Features features_;
  ControllerDisks* const controller_disks_;
  SettledIndex settled_;
  NodeReports reports_;
  std::vector<metadata::Voter> voters_;
  Lifetime lifetime_;
};

}  // namespace weir::service
