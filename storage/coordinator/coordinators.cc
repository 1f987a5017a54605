// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/coordinators.h"

#include <chrono>
#include <utility>

#include "common/host/homebound.h"

namespace weir::coordinator {
namespace {

template <class Map>
auto* Find(Map& map, const PartitionId& id) {
  const auto found = map.find(id);
  return found == map.end() ? nullptr : &found->second;
}

bool DiffersOnlyInRemoteLogs(const metadata::Image& before, metadata::Image after) {
  after.index = before.index;
  after.remote_logs = before.remote_logs;
  after.backups = before.backups;
  return after == before;
}

// A consumer that began before its offsets are back would reset them.
bool NeedsRestoredOffsets(const group::Command& command) {
  return std::holds_alternative<group::Join>(command) ||
         std::holds_alternative<group::Heartbeat>(command) ||
         std::holds_alternative<group::ConsumerHeartbeat>(command) ||
         std::holds_alternative<group::FetchOffsets>(command) ||
         std::holds_alternative<share::Heartbeat>(command) ||
         std::holds_alternative<share::LoadState>(command) ||
         std::holds_alternative<streams::Heartbeat>(command);
}

}  // namespace

Coordinators::Coordinators(host::Host host, const host::AgreedClock& clock, NodeId self,
                           const broker::Catalog& catalog, const broker::Partitions& partitions,
                           KeeperOf keeper_of)
    : host_(host),
      clock_(clock),
      partitions_(partitions),
      keeper_of_(std::move(keeper_of)),
      peers_(host, self, catalog),
      gate_(peers_, partitions) {}

Coordinators::~Coordinators() = default;

void Coordinators::Opened(const PartitionId& id) {
  const metadata::Topic* topic = image().topics.Find(id.topic);
  partition::Partition* here = partitions_.Find(id);
  if (topic == nullptr || here == nullptr) return;
  auto around = [this] { return Around(); };
  if (topic->name == metadata::kOffsetsTopic) {
    groups_.try_emplace(id, host_, here, BatchMachine<group::State>{group::Apply}, around);
  } else if (topic->name == metadata::kTransactionsTopic) {
    transactions_.try_emplace(id, host_, here, BatchMachine<txn::State>{txn::Apply}, around);
    deliveries_.try_emplace(id, peers_, id, transactions_.at(id));
  }
}

void Coordinators::HighWatermarkRaised(const PartitionId& id) {
  if (auto* groups = Find(groups_, id)) groups->Review();
  if (auto* transactions = Find(transactions_, id)) transactions->Review();
}

// What was folded is in the log no more.
void Coordinators::HighWatermarkFell(const PartitionId& id) {
  if (!groups_.contains(id) && !transactions_.contains(id)) return;
  Closing(id);
  Opened(id);
}

void Coordinators::LeadershipChanged(const PartitionId& id) {
  gate_.Review(id);
  HighWatermarkRaised(id);
}

void Coordinators::Closing(const PartitionId& id) {
  gate_.Review(id);
  if (auto delivery = deliveries_.extract(id)) delivery.mapped().Stop();
  if (auto groups = groups_.extract(id)) groups.mapped().Stop();
  if (auto transactions = transactions_.extract(id)) transactions.mapped().Stop();
}

const Coordinator<group::Groups>* Coordinators::FindGroups(const PartitionId& id) const {
  return Find(groups_, id);
}

const Coordinator<txn::Transactions>* Coordinators::FindTransactions(const PartitionId& id) const {
  return Find(transactions_, id);
}

Surroundings Coordinators::Around() {
  if (!config_) {
    config_ = metadata::CoordinatorConfigOf(image());
    if (!DiffersOnlyInRemoteLogs(decision_image_, image())) decision_image_ = image();
  }
  return {.image = decision_image_,
          .config = *config_,
          .now = clock_.Now(),
          .wall = clock_.WallNow(),
          .is_wall_agreed = clock_.AgreedNow().has_value(),
          .chance = host_.random.NextUuid(),
          .authorizer = authorizer_};
}

Refusal Coordinators::WhyNotActive(const PartitionId& home) const {
  if (peers_.LeaderOf(home) != peers_.self()) {
    return {ErrorCode::kNotCoordinator, "this node is not the coordinator: find it anew"};
  }
  return {ErrorCode::kCoordinatorLoadInProgress,
          "the coordinator reads its log, or waits for replicas to commit it; try again"};
}

template <class Done, class Call>
void Coordinators::AtKeeper(const PartitionId& id, Done done, Call call) {
  Coordinators& keeper = keeper_of_(id);
  host::CallOn(keeper.host_.strand, host_.strand, keeper,
               [call = std::move(call), done = host::Homebound(host_.strand, std::move(done))](
                   Coordinators& there) mutable { call(there, std::move(done)); });
}

template <class Core>
void Coordinators::SubmitHere(ByHome<Core>& all, const PartitionId& home, const std::string& key,
                              const typename Core::Command& command,
                              Told<typename Core::Outcome> told) {
  Coordinator<Core>* found = Find(all, home);
  if (found && found->is_active()) return found->Submit(key, command, std::move(told));
  auto answer = found ? found->AnswerIfStalled(key, command) : std::nullopt;
  told(std::move(answer).value_or(std::unexpected(WhyNotActive(home))), {});
}

Answer<group::State> Coordinators::CommittedGroups(const PartitionId& id) const {
  const Coordinator<group::Groups>* groups = FindGroups(id);
  if (groups != nullptr && groups->is_active()) return groups->committed();
  return std::unexpected(WhyNotActive(id));
}

void Coordinators::ReadGroups(const PartitionId& id, Callback<void(Answer<group::State>)> done) {
  AtKeeper(id, std::move(done),
           [id](Coordinators& there, auto back) { back(there.CommittedGroups(id)); });
}

void Coordinators::ReadGroupsSnapshot(const PartitionId& id, uint64_t snapshot, bool is_first,
                                      Callback<void(Answer<group::State>)> done) {
  AtKeeper(id, std::move(done),
           [key = std::pair(id, snapshot), is_first](Coordinators& there, auto back) {
             if (const auto kept = there.snapshots_.find(key); kept != there.snapshots_.end()) {
               return back(kept->second);
             }
             if (!is_first)
               return back(Refuse(ErrorCode::kNotCoordinator, "its snapshot has expired"));
             Answer<group::State> state = there.CommittedGroups(key.first);
             if (state) {
               there.snapshots_.emplace(key, *state);
               there.host_.strand.RunAt(
                   there.host_.clock.Now() + std::chrono::minutes(1),
                   there.lifetime_.Bind([&there, key] { there.snapshots_.erase(key); }));
             }
             back(std::move(state));
           });
}

void Coordinators::PauseCommits(const PartitionId& id, PauseRequest request, PauseCallback done) {
  AtKeeper(id, std::move(done), [=](Coordinators& there, auto back) {
    MarkerDelivery* delivery = Find(there.deliveries_, id);
    if (delivery == nullptr) return back(std::unexpected(there.WhyNotActive(id)));
    delivery->Pause(request, std::move(back));
  });
}

void Coordinators::ResumeCommits(const PartitionId& id, uint64_t pause,
                                 Callback<void(Answer<void>)> done) {
  AtKeeper(id, std::move(done), [=](Coordinators& there, auto back) {
    MarkerDelivery* delivery = Find(there.deliveries_, id);
    if (delivery != nullptr && delivery->Resume(pause)) return back({});
    back(Refuse(ErrorCode::kRequestTimedOut, "its commits went on before the backup was ready"));
  });
}

void Coordinators::Submit(const PartitionId& home, std::string key, group::Command command,
                          Told<group::Outcome> told) {
  if (image().bucket.is_restoring && NeedsRestoredOffsets(command)) {
    return host::Homebound(host_.strand, std::move(told))(
        Refuse(ErrorCode::kCoordinatorLoadInProgress, "the cluster is being restored; try again"),
        machine::Position{});
  }
  auto submit = [home, key = std::move(key), command = std::move(command)](Coordinators& there,
                                                                           auto back) {
    there.SubmitHere(there.groups_, home, key, command, std::move(back));
  };
  AtKeeper(home, std::move(told), std::move(submit));
}

void Coordinators::Submit(const PartitionId& home, std::string key, txn::Command command,
                          Told<txn::Outcome> told) {
  auto submit = [home, key = std::move(key), command = std::move(command)](Coordinators& there,
                                                                           auto back) {
    Told<txn::Outcome> respond = std::move(back);
    if (std::holds_alternative<txn::End>(command)) {
      respond = there.HeldDuringPause(home, key, std::move(respond));
    }
    there.SubmitHere(there.transactions_, home, key, command, std::move(respond));
  };
  AtKeeper(home, std::move(told), std::move(submit));
}

Told<txn::Outcome> Coordinators::HeldDuringPause(const PartitionId& home, std::string id,
                                                 Told<txn::Outcome> told) {
  return lifetime_.Bind([this, home, id = std::move(id), told = std::move(told)](
                            Answer<txn::Outcome> answer, machine::Position position) mutable {
    MarkerDelivery* delivery = Find(deliveries_, home);
    if (delivery == nullptr) return told(std::move(answer), position);
    delivery->AfterPause(id, [told = std::move(told), answer = std::move(answer),
                              position]() mutable { told(std::move(answer), position); });
  });
}

void Coordinators::CommitWithin(broker::TransactionalWrite transaction, std::string group,
                                group::Commit commit,
                                Callback<void(Answer<group::Verdicts>)> done) {
  const PartitionId home = HomeOf<group::Commit>(group);
  commit.producer = transaction.producer;
  auto admit = [home, transaction = std::move(transaction), group = std::move(group),
                commit = std::move(commit)](Coordinators& there,
                                            Told<group::Outcome> back) mutable {
    auto write = [&there, home, group = std::move(group), commit = std::move(commit),
                  back = std::move(back)](const Answer<void>& may) mutable {
      if (may) return there.SubmitHere(there.groups_, home, group, commit, std::move(back));
      const partition::Partition* here = there.partitions_.Find(home);
      back(std::unexpected(here && here->leads() ? may.error() : there.WhyNotActive(home)), {});
    };
    there.gate_.Admit(home, std::move(transaction), std::move(write));
  };
  AtKeeper(home, Narrowed<group::Outcome>(std::move(done)), std::move(admit));
}

void Coordinators::WriteMarker(MarkerWrite wish, Callback<void(Answer<void>)> done) {
  AtKeeper(wish.partition, std::move(done), [wish](Coordinators& there, auto back) {
    there.gate_.Admit(wish, [&](Answer<partition::Partition*> where) {
      if (!where) return back(std::unexpected(std::move(where.error())));
      if (*where == nullptr) return back({});
      there.WriteMarkerHere(**where, wish.marker, std::move(back));
    });
  });
}

void Coordinators::WriteMarkerHere(partition::Partition& partition, const records::Marker& marker,
                                   Callback<void(Answer<void>)> done) {
  auto written = [done = std::move(done)](const auto& answer, auto...) mutable {
    done(answer ? Answer<void>() : std::unexpected<Refusal>(answer.error()));
  };
  if (groups_.contains(partition.id())) {
    return SubmitHere(groups_, partition.id(), "", group::EndTransaction{marker},
                      std::move(written));
  }
  partition.Append(records::BatchOf(marker, clock_.WallNow()), -1, Peers::kPatience,
                   std::move(written), log::Origin::kCoordinator);
}

}  // namespace weir::coordinator
