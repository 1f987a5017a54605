// SPDX-License-Identifier: Apache-2.0
// Carries out what a partition's replica decides, and passes the controller's responses to it.
#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "proto/node/session.pb.h"
#include "storage/log/damage.h"
#include "storage/log/log.h"
#include "storage/partition/partition.h"
#include "storage/partition/proto_ids.h"
#include "storage/replica/effects.h"
#include "storage/replica/log_reporter.h"
#include "storage/replica/replica.h"

namespace weir::partition {

void Partition::AppendLost(const records::Marker& marker) {
  const auto appended =
      AppendNow(records::BatchOf(marker, replica_.host.clock.WallNow()), log::Origin::kCoordinator);
  LOG(WARNING) << id() << " lacks the marker of a transaction of producer " << marker.producer.id
               << " that the bucket has as " << (marker.commits ? "committed" : "aborted") << "; "
               << (appended ? "it is appended again" : appended.error().message);
}

void Partition::IsrRefused(PartitionEpoch partition_epoch, ErrorCode code) {
  if (!replica_.rules || replica_.is_closing || replica_.failure) return;
  replica_.rules->IsrRefused(partition_epoch, code, replica_.Now());
  Settle();
}

void Partition::HearVerdict(int64_t report_id, bool is_confirmed) {
  if (!replica_.stands()) return;
  const bool is_short = high_watermark_to_save() > log()->end();
  replica_.rules->HearVerdict(report_id, is_confirmed, replica_.Now());
  LOG_IF(ERROR, is_short && is_sure())
      << id() << " has lost committed records from offset " << log()->end()
      << " on, and no replica that responded has them";
  Settle();
}

void Partition::SessionRenewed() {
  if (!replica_.rules || replica_.is_closing || replica_.failure) return;
  replica_.rules->SessionRenewed();
  Settle();
}

void Partition::Settle() {
  ReviewLogs();
  // Effects may lead to more of them, each within its own Settle.
  for (const replica::Effect& effect : replica_.rules->TakeEffects()) {
    std::visit([this](const auto& e) { CarryOut(e); }, effect);
  }
  LeadershipMayHaveChanged();
  if (leads()) {
    for (const records::Marker& marker : std::exchange(missing_markers_, {})) AppendLost(marker);
  }
  if (replica_.stands() && is_sure() && log()->is_end_unverified()) replica_.log->ConfirmEnd();
  // A log that has lost its end goes on, so what was saved of the lost part is void.
  if (replica_.stands() && is_sure() && known_high_watermark_ > log()->end()) {
    known_high_watermark_ = high_watermark();
    replica_.host.strand.Post(lifetime_.Bind([this] { hooks_->HighWatermarkFell(id()); }));
  }
  appends_.AnswerSafe();
  handover_.Review();
  deletions_.AnswerDone();
  fetches_.Review();
  watches_.Review();
  ArmTimer(replica_.rules->NextDeadline());
}

void Partition::ReviewLogs() {
  if (!replica_.stands() || !replica_.rules->leads()) return;
  replica::LogFaults faults{.may_lack_end = log()->may_lack_end()};
  for (const log::Damage& damage : log()->damages()) faults.corrupt_starts.push_back(damage.from);
  replica_.rules->ReviewLogs(faults);
  if (!suspected_loss()) return;
  hooks_->SuspectsLoss(id());
  LOG_EVERY_T(WARNING, 10) << id()
                           << " waits for the controller to compare its log with another replica's";
}

void Partition::CarryOut(const replica::RaiseHighWatermark&) {
  feeds_.Tell();
  tell_raised_soon_.Ask();
}

void Partition::CarryOut(const replica::AskIsr& effect) {
  node::v1::ChangeIsr ask;
  PutId(id(), &ask);
  ask.set_leader_epoch(effect.leader_epoch.value());
  ask.set_partition_epoch(effect.partition_epoch.value());
  for (const auto& [node, epoch] : effect.isr) {
    auto* member = ask.add_isr();
    member->set_node_id(node.value());
    member->set_node_epoch(epoch.value());
  }
  for (const NodeId node : effect.stalled) ask.add_stalled_nodes(node.value());
  if (std::exchange(isr_ask_, std::move(ask))) return;
  replica_.host.strand.Post(lifetime_.Bind([this] {
    auto last = std::exchange(isr_ask_, std::nullopt);
    if (!replica_.is_closing) hooks_->AskIsr(*last);
  }));
}

void Partition::CarryOut(const replica::ReportLogs& effect) { hooks_->ReportLogs(id(), effect); }

void Partition::LeadershipMayHaveChanged() {
  std::optional<LeaderEpoch> leads;
  const replica::Replica& rules = *replica_.rules;
  if (rules.serves() && !replica_.failure && !replica_.is_closing) {
    leads = rules.assignment().leader_epoch;
  }
  if (leads == replica_.leading) return;
  const bool has_led = replica_.leading.has_value();
  replica_.leading = leads;
  last_led_ = leads.value_or(last_led_);
  if (has_led) {
    feeds_.Stop();
    RefuseAll(replica_.NotLeader());
  }
  replica_.host.strand.Post(
      lifetime_.Bind([this, leads] { hooks_->LeadershipChanged(id(), leads); }));
}

// One timer for all that is due; it may fire early, never late.
void Partition::ArmTimer(Instant at) {
  if (at >= timer_at_ || replica_.is_closing || replica_.failure) return;
  host::Strand& strand = replica_.host.strand;
  strand.Cancel(timer_);
  timer_at_ = at;
  timer_ = strand.RunAt(at, lifetime_.Bind([this] { OnTimer(); }));
}

void Partition::OnTimer() {
  timer_ = 0;
  timer_at_ = Instant::Never();
  if (replica_.is_closing || replica_.failure) return;
  const Instant now = replica_.Now();
  if (replica_.rules && !replica_.is_busy()) {
    replica_.rules->Tick(now);
    Settle();
  }
  following_.SendHeld();
  deletions_.Advance();
  const Instant appends = appends_.Expire(now);
  const Instant deletions = deletions_.Expire(now);
  ArmTimer(std::min({appends, deletions, fetches_.Expire(now)}));
}

}  // namespace weir::partition
