// SPDX-License-Identifier: Apache-2.0
// What a partition needs from tiered storage, which storage/features/tiering implements once for
// each shard. Everything runs on the shard's strand, and no callback comes within a call.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/metadata/remote_log.h"
#include "common/records/marker.h"
#include "storage/log/log.h"

namespace weir::partition {

struct RemoteBatches {
  // Without records, `end` is the end of the remote log, which has nothing from the offset on.
  log::Batches batches;
  // Includes every aborted transaction that has records in `batches`.
  std::vector<log::AbortedTransaction> aborted = {};
};

// The state of a partition at the end of the objects that its recovered metadata does not know.
struct LaterUploads {
  Offset end;
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  log::Producers producers = {};
  // As from RemoteTier::LoadMarkers.
  std::vector<records::Marker> markers = {};
  // Of the last batch that could be read. After a lost object, `last_epoch` is only an upper bound.
  LeaderEpoch intact_epoch = kNoLeaderEpoch;
};

// Reads one partition's remote log. Destroying it drops the callbacks that are pending.
class RemoteReader {
 public:
  // Nothing: the epoch is older than the remote log.
  using EpochEndResult = Result<std::optional<log::LeaderEpochs::EpochEnd>>;

  virtual ~RemoteReader() = default;

  // The root that is current from now on.
  virtual void SetRemoteLog(std::shared_ptr<const metadata::RemoteLog> remote) = 0;

  // Whether Read can answer now, with records or an error. If not, a download is under way.
  virtual bool Prepare(Offset from) = 0;
  // Whole batches from the one that holds `from`, or the first above it, none that begins at or
  // after `limit`, up to `max_bytes` but at least one. Prepare(from) has just returned true.
  virtual Result<RemoteBatches> Read(Offset from, Offset limit, size_t max_bytes) = 0;

  // The first record from the log start offset on with a timestamp of `at` or later, or the first
  // with the largest timestamp for log::kLargestTime.
  virtual void OffsetForTime(WallTime at,
                             Callback<void(Result<std::optional<log::TimedOffset>>)> done) = 0;
  // As in log::Log, up to the end of the remote log.
  virtual void SkipByTime(WallTime at, Offset from, Callback<void(Result<Offset>)> done) = 0;
  // The leader epoch at the log start offset.
  virtual void FindFirstEpoch(Callback<void(Result<LeaderEpoch>)> done) = 0;
  // As LeaderEpochs::EndOf, for an epoch below RemoteLog::last_epoch.
  virtual void FindEndOf(LeaderEpoch epoch, Callback<void(EpochEndResult)> done) = 0;
  // What FindEndOf has found lately. Otherwise nothing, and the search is under way.
  virtual std::optional<EpochEndResult> KnownEndOf(LeaderEpoch epoch) = 0;
};

class RemoteTier {
 public:
  virtual ~RemoteTier() = default;

  // `downloaded` is called whenever Prepare may have become true for some offset.
  virtual std::unique_ptr<RemoteReader> OpenReader(const PartitionId& partition,
                                                   std::function<void()> downloaded) = 0;

  // The producer state at `remote.end`, for a replica that restarts its log there.
  virtual void LoadProducers(const PartitionId& partition, const metadata::RemoteLog& remote,
                             Callback<void(Result<log::Producers>)> done) = 0;

  // The markers beyond `remote.end` of the transactions that begin below it, for a leader that
  // lacks them. The remote log is not empty.
  virtual void LoadMarkers(const PartitionId& partition, const metadata::RemoteLog& remote,
                           Callback<void(Result<std::vector<records::Marker>>)> done) = 0;

  // For a remote log from before a quorum recovery. The end is 0 if nothing lies beyond it.
  virtual void FindLaterUploads(const PartitionId& partition, const metadata::RemoteLog& remote,
                                Callback<void(Result<LaterUploads>)> done) = 0;

  // For the leader of `epoch`: commits a log start offset of `start` or later. The partition's
  // state may show it before or after `done`. After a refusal it may still take effect.
  virtual void CommitStart(const PartitionId& partition, LeaderEpoch epoch, Offset start,
                           Callback<void(Answer<void>)> done) = 0;
};

}  // namespace weir::partition
