// SPDX-License-Identifier: Apache-2.0
// Reads a data directory's disk for the heartbeats, and probes it when its syncs have been slow for
// a while (docs/design/failover.md). It has no timer: it acts when it is read. One strand.
#pragma once

#include <chrono>
#include <optional>

#include "common/base/callback.h"
#include "common/host/clock.h"
#include "common/host/disk.h"
#include "common/metadata/image.h"
#include "proto/node/session.pb.h"

namespace weir::failover {

struct DiskReading {
  host::DiskActivity activity;
  // The latest probe's result, for as long as the syncs stay slow.
  std::optional<Duration> probe;
  bool is_probe_old = false;

  bool operator==(const DiskReading&) const = default;
  void AddTo(node::v1::Disk& disk) const;
};

class DiskMonitor {
 public:
  static constexpr Duration kProbeAfter = std::chrono::milliseconds(700);
  // Probing a slow disk makes producers wait, so the pause between such probes doubles.
  static constexpr Duration kProbePauseMin = std::chrono::seconds(2);
  static constexpr Duration kProbePauseMax = std::chrono::seconds(16);

  // Both outlive it.
  DiskMonitor(const host::Clock& clock, host::DiskSensor& sensor)
      : clock_(clock), sensor_(sensor) {}

  DiskReading Read(const metadata::Image& image);

 private:
  // A period in which every reading was slow.
  struct Episode {
    Instant probe_at;
    Duration pause = kProbePauseMin;
    std::optional<Duration> probe = {};
    Instant probed_at = {};
    bool has_hung = false;
  };

  void Probed(const Result<Duration>& took, Duration slow);

  const host::Clock& clock_;
  host::DiskSensor& sensor_;
  std::optional<Episode> episode_;
  bool is_probing_ = false;
  Term controller_term_;
  Lifetime lifetime_;
};

}  // namespace weir::failover
