// SPDX-License-Identifier: Apache-2.0
#include "controller/service/health.h"

#include <algorithm>
#include <memory>

#include "common/metadata/features.h"
#include "common/security/identity.h"
#include "controller/service/controller_features.h"

namespace weir::service {
namespace {

constexpr Duration kSettles = std::chrono::seconds(10);
constexpr Duration kApart = std::chrono::seconds(1);

// The others that are worth a question: the dead would make everybody wait.
std::vector<metadata::Voter> Answering(const metadata::Image& image,
                                       const quorum::Quorum::Description& quorum) {
  std::vector<metadata::Voter> answering;
  for (const metadata::Voter& voter : image.voters) {
    auto known = std::ranges::find(quorum.voters, voter.id, [](const auto& described) {
      return described.voter.id.controller;
    });
    const bool leads = quorum.leader && quorum.leader->id == voter.id;
    if (leads || known == quorum.voters.end() || known->silence >= kAway) continue;
    answering.push_back(voter);
  }
  return answering;
}

// Beside the strand, for it goes through all partitions, and every scrape asks.
host::Task<Findings> Examined(host::Host host, HealthFacts facts, Features features,
                              ControllerDisks* disks) {
  // The silent ones are asked too, because a response shows that their processes run.
  facts.controller_disks = co_await disks->Read(facts.quorum.voters);
  facts.others = co_await AskFeatures(host, Answering(facts.image, facts.quorum));
  co_return co_await host::Computed(host.work, [facts = std::move(facts), features] {
    return Examine(facts, FindersOf(features));
  });
}

bool MayReportAs(const host::Caller& caller, security::ProcessRole role, int32_t id) {
  return !caller.identity || !caller.identity->process ||
         caller.identity->process->MayActAs(role, id);
}

}  // namespace

void SettledIndex::Committed(LogIndex index, Instant now) {
  if (!samples_.empty() && now < samples_.back().first + kApart) {
    samples_.back().second = index;
  } else {
    samples_.emplace_back(now, index);
  }
  while (samples_.size() > 1 && samples_[1].first + kSettles <= now) samples_.pop_front();
}

LogIndex SettledIndex::At(Instant now) const {
  LogIndex settled(0);
  for (const auto& [at, index] : samples_) {
    if (at + kSettles <= now) settled = index;
  }
  return settled;
}

void Health::OnPublished(const metadata::Image&, const metadata::Image& after, machine::Position,
                         const Bytes&) {
  settled_.Committed(after.index, host_.clock.Now());
  if (voters_ != after.voters) voters_ = after.voters;
}

Upkeep::Replicas Health::CorruptReplicas() {
  Upkeep::Replicas corrupt;
  for (const node::v1::HealthReport& report : reports_.Current(host_.clock.Now())) {
    for (const auto& replica : report.damaged_replicas()) {
      const PartitionId id{TopicId::FromBytes(replica.topic_id()).value_or(TopicId()),
                           PartitionIndex(replica.partition())};
      corrupt.emplace(id, NodeId(report.node_id()));
    }
  }
  return corrupt;
}

void Health::OnInactive() {
  settled_.Forget();
  reports_ = {};
}

host::Methods Health::Methods() {
  auto report = [this](const host::Caller& caller, auto request, auto respond) {
    edge::RespondWith(respond, Receive(caller, std::move(request)));
  };
  auto read_disk = [this](const host::Caller&, const auto&, auto respond) {
    controller_disks_->ReadOwn([respond = std::move(respond)](ControllerDisks::Disk disk) mutable {
      respond(host::CallStatus::Ok(), std::move(disk));
    });
  };
  return {{node::v1::HealthReports::kGetControllerDisk,
           edge::Unary<node::v1::GetControllerDiskRequest, ControllerDisks::Disk>(read_disk)},
          {node::v1::HealthReports::kReport,
           edge::Unary<node::v1::HealthReport, node::v1::ReportResponse>(report)},
          {node::v1::HealthReports::kReportSecurity,
           edge::Unary<node::v1::SecurityReport, node::v1::ReportResponse>(report)}};
}

Answer<node::v1::ReportResponse> Health::Receive(const host::Caller& from,
                                                 node::v1::SecurityReport report) {
  using security::ProcessRole;
  const ProcessRole role = report.is_controller() ? ProcessRole::kController : ProcessRole::kNode;
  const bool is_member =
      report.is_controller()
          ? std::ranges::count(voters_, ControllerId(report.id()), &metadata::Voter::id) > 0
          : sessions_->DisksOf(NodeId(report.id())) != nullptr;
  if (!is_member || !MayReportAs(from, role, report.id())) {
    return Refuse(ErrorCode::kBrokerIdNotRegistered,
                  "a member of the cluster reports to the active controller, under its own id");
  }
  const auto kept = reports_.Put(std::move(report), host_.clock.Now());
  if (!kept) return std::unexpected(kept.error());
  return node::v1::ReportResponse();
}

Answer<node::v1::ReportResponse> Health::Receive(const host::Caller& from,
                                                 node::v1::HealthReport report) {
  if (sessions_->DisksOf(NodeId(report.node_id())) == nullptr ||
      !MayReportAs(from, security::ProcessRole::kNode, report.node_id())) {
    return Refuse(ErrorCode::kBrokerIdNotRegistered,
                  "a node reports to the controller with which it has a session");
  }
  const auto kept = reports_.Put(std::move(report), host_.clock.Now());
  if (!kept) return std::unexpected(kept.error());
  return node::v1::ReportResponse();
}

void Health::Find(const metadata::Image& image, const quorum::Quorum& quorum,
                  Callback<void(Findings)> found) {
  HealthFacts facts{.image = image,
                    .quorum = quorum.Describe(),
                    .settled = settled_.At(host_.clock.Now()),
                    .disks = {},
                    .draining = upkeep_->last_step(),
                    .clocks = CompareClocks(),
                    .features = metadata::SupportedFeatures(),
                    .others = {},
                    .reports = reports_.Current(host_.clock.Now()),
                    .security = reports_.CurrentSecurity(host_.clock.Now()),
                    .now = host_.clock.WallNow(),
                    .diagnoses = sessions_->degradation().diagnoses(),
                    .unrecorded_losses = sessions_->unrecorded_losses()};
  for (const auto& [id, node] : image.nodes) {
    if (const auto* disks = sessions_->DisksOf(id)) facts.disks.emplace(id, *disks);
    if (sessions_->HasOutdatedControllers(id)) facts.with_outdated_controllers.push_back(id);
    if (sessions_->IsRegistering(id)) facts.registering.insert(id);
  }
  host::Spawn<Findings>(Examined(host_, std::move(facts), features_, controller_disks_),
                        lifetime_.Bind(std::move(found)));
}

const node::v1::Disk* Health::DiskOf(NodeId node, const DirectoryId& directory) const {
  const auto* disks = sessions_->DisksOf(node);
  if (disks == nullptr) return nullptr;
  auto said = std::ranges::find(*disks, directory.ToBytes(), &node::v1::Disk::directory_id);
  return said == disks->end() ? nullptr : &*said;
}

}  // namespace weir::service
