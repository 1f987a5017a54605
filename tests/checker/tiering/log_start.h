// SPDX-License-Identifier: Apache-2.0
// Where the log of a tiered partition may start. Only retention, DeleteRecords and turning tiering
// off with deletion give up records, and what DeleteRecords has confirmed never comes back. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>

#include "common/metadata/remote_log.h"
#include "common/metadata/topic_config.h"
#include "tests/checker/findings.h"
#include "tests/checker/tiering/committed_log.h"

namespace weir::checker {

class LogStart {
 public:
  // Both outlive this.
  LogStart(const CommittedLog& log, Findings& findings) : log_(log), findings_(findings) {}

  // `epoch` is the partition's leader epoch at that moment.
  void Configured(const metadata::TopicConfig& config, LeaderEpoch epoch = LeaderEpoch(0));
  // The local log of the leader of `epoch` begins at `start`.
  void LeaderStartsAt(LeaderEpoch epoch, Offset start);
  void Committed(const metadata::RemoteLog& remote, WallTime now);

  void DeletionRequested(Offset before) { given_up_ = std::max(given_up_, before); }
  void DeletionConfirmed(Offset before) { confirmed_ = std::max(confirmed_, before); }

  // The current leader has served `offset`, or named it as the log's start. `confirmed` is what
  // confirmed() returned when the request was sent.
  void CheckReadable(Offset offset, Offset confirmed);
  // The current leader has said that it has nothing at `offset`, which is committed.
  void CheckUnreadable(Offset offset, WallTime now);

  // Any record below it may be gone.
  Offset given_up() const { return given_up_; }
  Offset confirmed() const { return confirmed_; }
  const metadata::RemoteLog& remote() const { return remote_; }
  const metadata::TopicConfig& config() const { return config_; }

 private:
  bool IsBeyondRetention(Offset start, WallTime now) const;

  const CommittedLog& log_;
  Findings& findings_;
  metadata::TopicConfig config_;
  metadata::RemoteLog remote_;
  // The latest local start of each leader, and the one that an operator has allowed to give up
  // what it has only in the bucket.
  std::map<LeaderEpoch, Offset> local_starts_;
  std::optional<LeaderEpoch> deleting_leader_;
  Offset given_up_;
  Offset confirmed_;
};

}  // namespace weir::checker
