// SPDX-License-Identifier: Apache-2.0
// Opens, reopens, cuts and closes a partition's log, and hears its events.
#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/log/damage.h"
#include "storage/log/log.h"
#include "storage/log/producers.h"
#include "storage/partition/home.h"
#include "storage/partition/partition.h"
#include "storage/partition/words.h"
#include "storage/replica/assignment.h"
#include "storage/replica/effects.h"
#include "storage/replica/positions.h"

namespace weir::partition {
namespace {

// The healer has such a log reopened, so that its clients need not wait for the next upkeep.
bool AwaitsRebuild(const log::Log& log) {
  return log.transactions().has_missed() && log.damages().empty();
}

}  // namespace

void Partition::Reopen() {
  replica_.is_opening = true;
  if (!is_open()) return OpenLog();
  replica::Assignment nobody = replica_.rules->assignment();
  nobody.leader = kNoNode;
  replica_.rules->Apply(nobody, replica_.Now());
  Settle();
  replica_.log->Close(lifetime_.Bind([this](Result<void> closed) {
    if (!closed) return Fail(closed.error().While("closing the log to change its options"));
    replica_.fingerprints.Clear();
    replica_.log.reset();
    OpenLog();
  }));
}

void Partition::OpenLog() {
  options_ = WantedOptions();
  const Home& home = replica_.home;
  log::OpenLog(replica_.host, folder_, options_, this,
               {home.journal, id(), home.recoveries, home.recent, home.index_budget, !is_sure(),
                home.has_page_cache},
               lifetime_.Bind([this](Result<std::unique_ptr<log::Log>> opened) {
                 Opened(std::move(opened));
               }));
}

void Partition::Opened(Result<std::unique_ptr<log::Log>> opened) {
  replica_.is_opening = false;
  if (!opened) {
    Fail(opened.error().While("opening the log"));
  } else {
    replica_.log = std::move(*opened);
    if (!replica_.rules) {
      // The saved high watermark holds only for the confirmed batches, so the others come second.
      replica::Positions confirmed = replica_.positions();
      confirmed.end = confirmed.written = confirmed.durable = replica_.unconfirmed_from();
      replica_.rules.emplace(replica_.self, config_, confirmed, replica_.Now(),
                             known_high_watermark_, log()->is_end_unverified());
    }
    replica_.LocalMoved();
  }
  if (close_done_) return CloseLog();
  ApplyWanted();
  if (is_open()) hooks_->Opened(id());
  if (is_open() && !log()->damages().empty()) OnDamaged(log()->damages().front());
  if (is_open() && AwaitsRebuild(*log())) OnDamaged({});
}

log::LogOptions Partition::WantedOptions() const {
  log::LogOptions options = state().log;
  options.flush = state().assignment.flush;
  options.is_background = !state().assignment.isr.contains(replica_.self);
  options.has_other_replicas = state().assignment.replicas.size() > 1;
  options.topic = id().topic;
  options.retention.end = retention_limit();
  if (remote_log()) {
    // A follower only removes the files below the start that its leader has chosen. Its records may
    // differ from the bucket's, and nobody could tell once they are deleted.
    const bool is_leader =
        state().assignment.leader == replica_.self && is_open() && !remote_restart_.IsNeeded();
    options.retention = state().local_retention;
    options.retention.is_local = true;
    options.retention.end =
        is_leader ? std::min(remote_log()->end, replica_.KeptFrom()) : Offset(0);
  }
  return options;
}

void Partition::OnWritten(Offset end) {
  following_.Release(end);
  Moved();
}

void Partition::OnDurable(Offset) { Moved(); }

void Partition::OnFailed(const Error& error) { Fail(error); }

void Partition::OnStartMoved(Offset) {
  Moved();
  following_.AckAnew();
  if (is_open() && AwaitsRebuild(*log())) OnDamaged({});
}

void Partition::OnDamaged(const log::Damage&) {
  replica_.host.strand.Post(lifetime_.Bind([this] {
    if (!replica_.is_closing) hooks_->Damaged(id());
    if (!replica_.stands()) return;
    following_.ReportCorruption();
    replica_.rules->Tick(replica_.Now());
    Settle();
  }));
}

void Partition::Moved() {
  // While a cut is under way the positions are told by its end.
  if (!replica_.stands()) return;
  replica_.LocalMoved();
  Settle();
  feeds_.Tell();
}

void Partition::CarryOut(const replica::TruncateTo& effect) {
  LOG(INFO) << id() << " cuts its log from " << log()->end() << " to " << effect.end
            << (state().truncate_to ? ", for its mirror" : ", where it parts from the leader's");
  // Committed records are lost, and compaction may have removed earlier ones in their favour. The
  // leader still has those. After an unclean election, the bucket may have another replica's
  // records, so only the last good copy of a damaged object is a reason to keep the rest.
  const bool keeps_rest = state().truncate_to ? !replica_.may_be_compacted_beyond_bucket()
                                              : state().damaged_start < state().damaged_end;
  const bool copies_all = options_.compacted && !keeps_rest && effect.end < high_watermark();
  LOG_IF(WARNING, copies_all) << id() << " is compacted, so it copies its whole log again";
  replica_.is_cut_under_way = true;
  replica_.log->Truncate(copies_all ? log()->start() : effect.end,
                         lifetime_.Bind([this](Result<void> cut) { CutDone(std::move(cut)); }));
}

void Partition::CarryOut(const replica::RestartAt& effect) {
  LOG(INFO) << id() << " restarts its log at offset " << effect.start << "; it ended at "
            << log()->end();
  replica_.is_cut_under_way = true;
  const bool is_follower = replica_.rules->assignment().leader != kNoNode;
  log::Producers producers;
  if (is_follower) {
    producers = following_.TakeInherited(effect.start);
  } else if (state().truncate_to != effect.start) {
    producers = remote_restart_.TakeProducers();
  }
  replica_.log->Restart(effect.start, std::move(producers),
                        lifetime_.Bind([this](Result<void> cut) { CutDone(std::move(cut)); }));
}

void Partition::CutDone(Result<void> cut) {
  replica_.is_cut_under_way = false;
  if (!cut) Fail(cut.error().While("cutting the log"));
  if (replica_.failure && close_done_) return CloseLog();
  if (replica_.failure) return;
  // What was not written before the cut never will be.
  following_.Release(Offset::Max());
  following_.WasCut();
  replica_.fingerprints.Clear();
  // What follows there is other records.
  replica_.clean_end = std::min(replica_.clean_end, log()->end());
  replica_.clean_everywhere = std::min(replica_.clean_everywhere, log()->end());
  const Offset before = high_watermark();
  replica_.rules->Cut(replica_.positions(), replica_.Now());
  if (high_watermark() < before) {
    replica_.host.strand.Post(lifetime_.Bind([this] { hooks_->HighWatermarkFell(id()); }));
  }
  if (close_done_) return CloseLog();
  Settle();
  ApplyWanted();
}

void Partition::CloseLog() {
  auto done = std::exchange(close_done_, nullptr);
  if (is_open() && !replica_.failure) return replica_.log->Close(std::move(done));
  Result<void> closed;
  if (replica_.failure) closed = std::unexpected(*replica_.failure);
  AnswerLater<Result<void>>(replica_.host.strand, std::move(done), std::move(closed));
}

}  // namespace weir::partition
