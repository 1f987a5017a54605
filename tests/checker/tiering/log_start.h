// SPDX-License-Identifier: Apache-2.0
// Where the log of a tiered partition may start. Only retention, DeleteRecords and turning tiering
// off with deletion give up records, and what DeleteRecords has confirmed never comes back. Pure.
#pragma once

#include <algorithm>

#include "common/metadata/remote_log.h"
#include "common/metadata/topic_config.h"
#include "tests/checker/findings.h"
#include "tests/checker/tiering/committed_log.h"

namespace weir::checker {

class LogStart {
 public:
  // Both outlive this.
  LogStart(const CommittedLog& log, Findings& findings) : log_(log), findings_(findings) {}

  void Configured(const metadata::TopicConfig& config);
  void Committed(const metadata::RemoteLog& remote, WallTime now);

  void DeletionRequested(Offset before) { given_up_ = std::max(given_up_, before); }
  void DeletionConfirmed(Offset before) { confirmed_ = std::max(confirmed_, before); }

  // The current leader has served `offset`, or named it as the log's start. `confirmed` is what
  // confirmed() returned when the request was sent.
  void CheckReadable(Offset offset, Offset confirmed);
  // The current leader has said that it has nothing at `offset`, which is committed.
  void CheckUnreadable(Offset offset, WallTime now);

  // Any record below it may be gone. Those that survive turning tiering off can have gaps, because
  // replicas start at different offsets.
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
  // Since it was last turned on, an operator has agreed to the loss of what is in the bucket.
  bool may_delete_bucket_ = false;
  Offset given_up_;
  Offset confirmed_;
};

}  // namespace weir::checker
