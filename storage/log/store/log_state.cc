// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/log_state.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::log {
namespace {

// What is damaged is not written behind.
bool HasActive(const Recovered& recovered) {
  const std::vector<SegmentPointer>& segments = recovered.segments;
  return !segments.empty() && segments.back()->bytes() > 0 && !recovered.last_is_closed &&
         std::ranges::none_of(recovered.damages, [&](const Damage& damage) {
           return damage.to > segments.back()->base();
         });
}

}  // namespace

LogState::LogState(host::Host its_host, std::string its_folder, LogOptions its_options,
                   LogEvents* its_events, const Recovered& recovered)
    : host(its_host),
      folder(std::move(its_folder)),
      options(std::move(its_options)),
      events(its_events),
      segments(recovered.segments, HasActive(recovered)),
      damages(recovered.damages),
      folds{recovered.epochs, recovered.writers.producers, recovered.writers.transactions},
      transaction_indexes(recovered.transaction_indexes),
      tail_index(its_host.disk, folder),
      gaps(recovered.gaps) {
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

void LogState::Report(const Damage& damage) {
  if (!damages.Add(damage)) return;
  LOG(ERROR) << damage.file << " is damaged at position " << damage.position << ", offsets "
             << damage.from << " to " << damage.to << ": " << damage.what;
  if (events != nullptr) events->OnDamaged(damage);
}

}  // namespace weir::log
