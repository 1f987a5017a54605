// SPDX-License-Identifier: Apache-2.0
#include "controller/controller.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "common/access/grpc/change_audit.h"
#include "common/access/grpc/envelope.h"
#include "common/access/grpc/guard.h"
#include "common/access/security_services.h"
#include "common/metadata/records.h"
#include "controller/decide/levels.h"
#include "controller/features/features.h"
#include "proto/node/forwarding.pb.h"

namespace weir::controller {
namespace {

// In years nobody writes as often.
constexpr int64_t kMoreThanAnybodyKnows = int64_t{1} << 40;

}  // namespace

Controller::Controller(host::Host host, quorum::QuorumLog& log, ControllerConfig config,
                       Callback<void(Error)> failed)
    : beacon_(host, {.name = config.advertised,
                     .address = config.advertised_direct,
                     .seeds = config.seeds,
                     .members = [this] { return MemberNames(); }}),
      host_(beacon_.routed_host()),
      log_(log, host.clock, host.strand,
           [this](bool waits) {
             if (waits) StepBack();
           }),
      config_(std::move(config)),
      failed_(std::move(failed)),
      security_(std::make_unique<access::SecurityServices>(host, config_.security)),
      guard_(std::make_unique<access::Guard>(
          host, *security_, [this]() -> const metadata::Image& { return image(); })),
      stop_calls_(host_) {
  active_.known = [this]() -> std::optional<service::ActiveController::Known> {
    if (!quorum_) return std::nullopt;
    auto leader = quorum_->leader();
    if (!leader) return std::nullopt;
    return service::ActiveController::Known{leader->id, beacon_.WayTo(leader->endpoint)};
  };
  sessions_ = std::make_unique<service::Sessions>(host_, &active_);
  upkeep_ = std::make_unique<service::Upkeep>(host_);
  stepper_ = std::make_unique<service::Stepper>(host_);
  internal_replication_ = std::make_unique<service::InternalReplication>(host_);
  disks_ = std::make_unique<service::ControllerDisks>(host_, config_.id,
                                                      [this] { return log_.lacks_space(); });
  health_ = std::make_unique<service::Health>(host_, sessions_.get(), upkeep_.get(),
                                              service::AllFeatures(), disks_.get());
  observers_.list = {sessions_.get(), upkeep_.get(), stepper_.get(), internal_replication_.get(),
                     health_.get()};
  observers_.image_changed =
      [this, logged = metadata::Image().features](const metadata::Image& image) mutable {
        security_->Publish(image);
        if (logged == image.features) return;
        logged = image.features;
        for (const auto& [name, level] : logged)
          LOG(INFO) << "feature " << name << " is at level " << level;
        CheckLevels(image);
      };
  observers_.active_in = [this](Term term) {
    beacon_.SetActiveTerm(term);
    stop_calls_.SetActive(term > Term(0));
  };
  machine_ = std::make_unique<service::MetadataDriver>(
      decide::MetadataMachine(config_.id, service::MigrationsOf(service::AllFeatures())), late_log_,
      observers_, [strand = &host_.strand](Task0 task) { strand->Post(std::move(task)); });
  sessions_->Serve(machine_.get());
  upkeep_->Serve(machine_.get(), sessions_.get(), [this] { return health_->CorruptReplicas(); });
  stepper_->Serve(machine_.get());
  internal_replication_->Serve(machine_.get());
  admin_ = std::make_unique<service::Admin>(
      host_, machine_.get(), &active_, [this]() -> quorum::Quorum* { return quorum_.get(); },
      health_.get(), security_.get());
}

Controller::~Controller() { peers_.Serve(nullptr); }

void Controller::Start(Callback<void(Result<host::Endpoint>)> started) {
  host::Spawn<Result<host::Endpoint>>(Open(), lifetime_.Bind(std::move(started)));
}

host::Task<Result<host::Endpoint>> Controller::Open() {
  auto folder =
      co_await identity::OpenDataFolder(host_.disk, host_.random, "controller", config_.id.value());
  if (!folder) co_return std::unexpected(folder.error());
  folder_ = *folder;
  LOG(INFO) << "the data folder is directory " << folder_.directory;
  raft::VoterId self{config_.id, folder_.directory};
  std::vector<metadata::v1::FeatureRange> features;
  for (const auto& range : config_.features) {
    features.push_back(metadata::ToProto(range));
  }
  birth_ = std::make_unique<quorum::Birth>(
      log_, quorum::Birth::Self{self, config_.advertised, config_.version, std::move(features)},
      lifetime_.Bind([this](quorum::Birth::Found found) { Founded(std::move(found)); }));

  peers_.AwaitInvitation(
      self, [this](ClusterId cluster) { return birth_->Join(cluster) ? quorum_.get() : nullptr; });
  host_.network.InterceptBuiltInMethods(guard_->BuiltInMethods());
  auto bound = host_.network.Listen(config_.listen, GuardedMethods());
  if (!bound) co_return std::unexpected(bound.error());
  auto loaded =
      co_await host::Await<Result<void>>([&](auto done) { birth_->Start(std::move(done)); });
  if (!loaded) co_return std::unexpected(loaded.error());
  beacon_.Announce();
  co_return *bound;
}

host::Methods Controller::GuardedMethods() {
  host::Methods methods = birth_->Methods();
  methods.merge(peers_.Methods());
  methods.merge(health_->Methods());
  methods.merge(stop_calls_.Methods());
  methods[raft::v1::Whereabouts::kWatch] = beacon_.Method();
  methods.insert(config_.methods.begin(), config_.methods.end());
  methods[node::v1::Sessions::kOpen] = sessions_->Method();
  host::Methods guarded = GuardedAdminMethods();
  guarded.merge(guard_->Protect(Audited(std::move(methods)), access::Port::kController));
  return guarded;
}

host::Methods Controller::GuardedAdminMethods() {
  host::Methods methods = Audited(admin_->Methods(service::AllFeatures()));
  host::UnaryMethod envelopes = guard_->ServeEnvelopes(methods);
  methods[node::v1::Forwarding::kForward] = std::move(envelopes);
  methods = guard_->Protect(std::move(methods), access::Port::kController);
  if (!guard_->is_secured()) return methods;
  // A standby's users and ACLs may be out of date, so it redirects before it checks them.
  for (auto& [name, method] : methods) {
    auto& unary = std::get<host::UnaryMethod>(method);
    unary = [this, guarded = std::move(unary)](const host::Caller& caller, Bytes request,
                                               host::Reply reply) {
      if (!machine_->is_active()) return reply(active_.Redirect(), {});
      guarded(caller, std::move(request), std::move(reply));
    };
  }
  return methods;
}

host::Methods Controller::Audited(host::Methods methods) {
  if (config_.security.audit_sink == nullptr) return methods;
  return access::WithChangeAudit(std::move(methods), security_->audit);
}

host::Endpoint Controller::active_controller() const {
  const auto known = active_.known();
  return known ? known->endpoint : host::Endpoint();
}

void Controller::Founded(quorum::Birth::Found found) {
  if (!config_.trusts_older_copy) return Begin(std::move(found));
  LOG(WARNING) << "this data folder is trusted though it may be an older copy: what was committed "
                  "since may be lost. Start without --trust_older_copy from now on";
  log_.Save({.skipped_writes = kMoreThanAnybodyKnows},
            lifetime_.Bind([this, found = std::move(found)](Result<void> saved) mutable {
              if (!saved) return Fail(saved.error().While("trusting this data folder"));
              found.remembered.writes += kMoreThanAnybodyKnows;
              Begin(std::move(found));
            }));
}

void Controller::Begin(quorum::Birth::Found found) {
  LOG(INFO) << "controller " << config_.id << " of cluster " << found.cluster;
  quorum::QuorumConfig config;
  config.cluster = found.cluster;
  config.self = {config_.id, folder_.directory};
  config.compaction = config_.compaction;
  config.moved = config_.moved;
  config.caught_up = [this](const quorum::Voter& learner) { Promote(learner); };
  quorum_ = std::make_unique<quorum::Quorum>(
      host_, log_, std::move(config), *machine_,
      lifetime_.Bind([this](Error error) { Fail(std::move(error)); }));
  late_log_.quorum = quorum_.get();
  peers_.Serve(quorum_.get());
  stop_calls_.Serve(quorum_.get(), folder_.directory);
  beacon_.Begin(found.cluster);
  quorum_->Start(std::move(found.remembered), std::move(found.snapshot));
  host_.network.SetServing(true);
  CompareAddress();
}

// As a leader it would write metadata without what its level does not know.
void Controller::CheckLevels(const metadata::Image& image) {
  // It reads all earlier levels, which the active controller raises.
  std::vector<metadata::FeatureRange> readable = config_.features;
  for (metadata::FeatureRange& range : readable) range.min_level = 1;
  const auto fits = decide::CheckLevels(image, readable, "this controller");
  if (!fits) Fail({Error::Kind::kInvalid, fits.error().message});
}

// Others look for this controller where the quorum's log says, whatever it was started with.
void Controller::CompareAddress() const {
  for (const auto& known : quorum_->Describe().voters) {
    const quorum::Voter& member = known.voter;
    bool is_self = member.id == raft::VoterId{config_.id, folder_.directory};
    if (!is_self || member.endpoint == config_.advertised || config_.advertised.empty()) continue;
    LOG(WARNING) << "the other controllers look for this one at " << member.endpoint
                 << ", and it says that it is reached at " << config_.advertised
                 << ": 'weir quorum add " << config_.advertised
                 << "' tells them. That needs a leader: where there is none, start this one with "
                    "--advertise="
                 << member.endpoint << " first";
  }
}

std::vector<host::Endpoint> Controller::MemberNames() const {
  std::vector<host::Endpoint> names;
  for (const auto& known : quorum_->Describe().voters) names.push_back(known.voter.endpoint);
  return names;
}

bool Controller::TakesPart() const {
  if (!quorum_ || stopping_) return false;
  const auto leader = quorum_->leader();
  const metadata::Image& known = machine_->committed();
  // Its first entry says who leads.
  if (leader && known.opened_term == leader->term) has_caught_up_ = true;
  return has_caught_up_ && std::ranges::any_of(known.voters, [this](const metadata::Voter& voter) {
           return voter.id == config_.id && voter.directory == folder_.directory &&
                  !voter.is_learner;
         });
}

void Controller::FindHealth(Callback<void(service::Findings)> found) const {
  if (machine_->is_active()) return health_->Find(image(), *quorum_, std::move(found));
  host_.strand.Post([found = std::move(found)]() mutable { found({}); });
}

// A learner that has the whole log is made a voter. If that is refused now, it is asked again.
void Controller::Promote(const quorum::Voter& learner) {
  if (!machine_->is_active()) return;
  machine_->Submit(decide::PromoteLearner{learner.id.controller, learner.id.directory},
                   {host_.clock.Now(), host_.clock.WallNow()},
                   [id = learner.id.controller](service::MetadataDriver::Told told) {
                     if (told.answer) {
                       LOG(INFO) << "controller " << id << " has caught up, and votes from now on";
                     }
                   });
}

void Controller::Stop(Callback<void()> stopped) {
  stopping_ = true;
  stopped = [this, stopped = std::move(stopped)]() mutable {
    security_->audit.Flush();
    stopped();
  };
  host_.network.SetServing(false);
  if (!quorum_) {
    host_.strand.Post(std::move(stopped));
    return;
  }
  if (config_.stop_wait == Duration(0)) return HandOver(std::move(stopped));
  stop_calls_.AwaitLeave(config_.stop_wait, [this, stopped = std::move(stopped)]() mutable {
    HandOver(std::move(stopped));
  });
}

void Controller::HandOver(Callback<void()> stopped) {
  quorum_->TransferLeadership(
      lifetime_.Bind([stopped = std::move(stopped)](bool) mutable { stopped(); }));
}

// A leader that saves nothing holds up what it promises to save; one that follows harms nobody.
void Controller::StepBack() {
  if (quorum_) quorum_->TransferLeadership([](bool) {});
}

void Controller::Fail(Error error) {
  if (failed_) std::exchange(failed_, {})(std::move(error));
}

}  // namespace weir::controller
