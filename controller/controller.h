// SPDX-License-Identifier: Apache-2.0
// A controller, whole, above the host: what main() runs, and the simulation too. It waits until a
// cluster is founded on its disk, and is one voter of that cluster's quorum from then on.
//
// One strand. Destroying it at any moment is a crash; Stop hands leadership over first.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/access/security_config.h"
#include "common/host/host.h"
#include "common/identity/data_folder.h"
#include "common/metadata/features.h"
#include "common/whereabouts/beacon.h"
#include "controller/quorum/birth.h"
#include "controller/quorum/patient_log.h"
#include "controller/quorum/peer_service.h"
#include "controller/quorum/quorum.h"
#include "controller/service/active.h"
#include "controller/service/admin.h"
#include "controller/service/health.h"
#include "controller/service/internal_replication.h"
#include "controller/service/metadata_driver.h"
#include "controller/service/operations/stepper.h"
#include "controller/service/sessions.h"
#include "controller/service/upkeep.h"
#include "controller/stops/stop_calls.h"

namespace weir::access {
class Guard;
struct SecurityServices;
}  // namespace weir::access

namespace weir::controller {

struct ControllerConfig {
  ControllerId id;
  // To bind, and to be told to others; an empty advertised one is the one that was bound.
  host::Endpoint listen;
  host::Endpoint advertised;
  std::string version;
  std::vector<metadata::FeatureRange> features = metadata::SupportedFeatures();
  quorum::Compaction compaction;
  // Begin though others know that this data folder is an older copy: an operator has said so.
  bool trusts_older_copy = false;
  // Controllers that are elsewhere than the quorum's log says, this one too.
  quorum::MovedEndpoints moved;
  // Where it is reached without DNS, in this life; empty: by its name alone.
  host::Endpoint advertised_direct;
  // Addresses that stay, and lead to any of the controllers.
  std::vector<host::Endpoint> seeds;
  // How long a stop waits while the quorum would have no majority without this controller.
  Duration stop_wait{};
  // Served at its port, beside its own.
  host::Methods methods;
  access::SecurityConfig security;
};

class Controller {
 public:
  // `log` outlives this. `failed` is told once, if the process should end with these words.
  Controller(host::Host host, quorum::QuorumLog& log, ControllerConfig config,
             Callback<void(Error)> failed);
  ~Controller();

  // Opens the data folder, listens and loads the log. Whether there is a cluster already is not
  // waited for.
  void Start(Callback<void(Result<host::Endpoint>)> started);
  void Stop(Callback<void()> stopped);

  // Whether it votes, and at some time since its start knew a leader and all that was committed
  // before that one led. What becomes of the others then changes nothing. To be asked again and
  // again.
  bool TakesPart() const;

  ControllerId id() const { return config_.id; }
  // Null until a cluster was founded here.
  const quorum::Quorum* quorum() const { return quorum_.get(); }
  const service::MetadataDriver& machine() const { return *machine_; }
  service::MetadataDriver& machine() { return *machine_; }
  // What is committed, as far as it is applied here.
  const metadata::Image& image() const { return machine_->committed(); }
  // Empty while it knows of none.
  host::Endpoint active_controller() const;
  access::SecurityServices& security() const { return *security_; }
  size_t session_count() const { return sessions_->size(); }
  // What GetHealth would answer; nothing where this controller is not the active one.
  void FindHealth(Callback<void(service::Findings)> found) const;
  service::ControllerDisks& disks() const { return *disks_; }

 private:
  // The quorum exists only once there is a cluster, and the machine before it.
  class LateLog : public machine::MachineLog {
   public:
    std::optional<int64_t> Append(int64_t epoch, Bytes entry) override {
      return quorum ? quorum->Append(epoch, std::move(entry)) : std::nullopt;
    }
    bool hands_over() const override { return quorum && quorum->hands_over(); }
    quorum::Quorum* quorum = nullptr;
  };

  // Who hears of what commits, in this order.
  class Observers : public service::MetadataDriver::Observer {
   public:
    void OnPublished(const metadata::Image& before, const metadata::Image& after,
                     machine::Position position, const Bytes& entry) override {
      image_changed(after);
      for (auto* each : list) each->OnPublished(before, after, position, entry);
    }
    void OnRestored(const metadata::Image& before, const metadata::Image& after,
                    machine::Position position) override {
      image_changed(after);
      for (auto* each : list) each->OnRestored(before, after, position);
    }
    void OnActive(int64_t epoch) override {
      for (auto* each : list) each->OnActive(epoch);
      active_in(Term(epoch));
    }
    void OnInactive() override {
      for (auto* each : list) each->OnInactive();
      active_in(Term(0));
    }
    std::function<void(const metadata::Image&)> image_changed;
    std::vector<service::MetadataDriver::Observer*> list;
    // 0: in none.
    std::function<void(Term)> active_in;
  };

  host::Task<Result<host::Endpoint>> Open();
  host::Methods GuardedMethods();
  host::Methods GuardedAdminMethods();
  host::Methods Audited(host::Methods methods);
  void Founded(quorum::Birth::Found found);
  void Begin(quorum::Birth::Found found);
  void CheckLevels(const metadata::Image& image);
  void CompareAddress() const;
  void Promote(const quorum::Voter& learner);
  void Fail(Error error);
  void StepBack();
  void HandOver(Callback<void()> stopped);
  std::vector<host::Endpoint> MemberNames() const;

  whereabouts::Beacon beacon_;
  // Its network is the beacon's.
  host::Host host_;
  quorum::PatientLog log_;
  const ControllerConfig config_;
  Callback<void(Error)> failed_;
  identity::DataFolder folder_;

  const std::unique_ptr<access::SecurityServices> security_;
  const std::unique_ptr<access::Guard> guard_;
  LateLog late_log_;
  service::ActiveController active_;
  Observers observers_;
  std::unique_ptr<service::MetadataDriver> machine_;
  std::unique_ptr<service::Sessions> sessions_;
  std::unique_ptr<service::Upkeep> upkeep_;
  std::unique_ptr<service::Stepper> stepper_;
  std::unique_ptr<service::InternalReplication> internal_replication_;
  std::unique_ptr<service::ControllerDisks> disks_;
  std::unique_ptr<service::Health> health_;
  std::unique_ptr<service::Admin> admin_;
  quorum::PeerService peers_;
  std::unique_ptr<quorum::Birth> birth_;
  std::unique_ptr<quorum::Quorum> quorum_;
  stops::StopCalls stop_calls_;
  mutable bool has_caught_up_ = false;
  bool stopping_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::controller
