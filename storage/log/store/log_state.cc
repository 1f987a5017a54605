// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/log_state.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::log {
namespace {

// If a segment went on behind lost offsets, a read would take them for a gap.
bool HasActiveSegment(const Recovered& recovered) {
  if (recovered.segments.empty()) return false;
  const Segment& last = *recovered.segments.back();
  return last.bytes() > 0 && recovered.damages.Find(last.end(), recovered.end) == nullptr;
}

}  // namespace

LogState::LogState(host::Host its_host, std::string its_folder, LogOptions its_options,
                   LogEvents* its_events, const Recovered& recovered)
    : host(its_host),
      folder(std::move(its_folder)),
      options(std::move(its_options)),
      events(its_events),
      segments(recovered.segments, HasActiveSegment(recovered)),
      damages(recovered.damages),
      folds{recovered.epochs, recovered.writers.producers, recovered.writers.transactions},
      transaction_indexes(recovered.transaction_indexes),
      may_have_gaps(recovered.may_have_gaps),
      has_lost_start(recovered.has_lost_start),
      end_doubt(recovered.end_doubt),
      unconfirmed_from(end_doubt == EndDoubt::kNone ? Offset::Max() : recovered.unconfirmed_from) {
  ends.start = recovered.start;
  ends.EndAt(recovered.end);
  for (const SegmentPointer& segment : segments.all()) {
    if (segment->file.written_at.ms > 0) continue;
    segment->file.written_at = segment->created = host.clock.WallNow();
  }
}

void LogState::Fail(const Error& error) {
  if (turns.failed()) return;
  Error failure = error;
  if (error.kind == Error::Kind::kFull) {
    failure.message = "no space is left on the disk of " + folder + " (" + error.message +
                      "); the replica is opened again by itself, and goes on when there is some";
  }
  turns.Fail(std::move(failure));
  give_up();
  if (events != nullptr) events->OnFailed(*turns.failed());
}

std::unexpected<Error> LogState::Over() const {
  if (turns.failed()) return std::unexpected(*turns.failed());
  return weir::Fail(Error::Kind::kUnavailable, "the log in " + folder + " is closed");
}

std::unexpected<Error> LogState::Changed() const {
  return weir::Fail(Error::Kind::kUnavailable, "the log in " + folder + " has changed meanwhile");
}

bool LogState::Report(Damage damage) {
  damage.from = std::max(damage.from, ends.start);
  if (!damages.Add(damage)) return false;
  LOG(ERROR) << ErrorOf(damage).message;
  if (events != nullptr) events->OnDamaged(damage);
  return true;
}

host::Task<bool> LogState::IsUnchangedSince(Segments::Seen before) {
  co_await turns.BeforeArranging();
  co_return segments.seen() == before && !turns.is_closed() && !turns.is_abandoned();
}

}  // namespace weir::log
