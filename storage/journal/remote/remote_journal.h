// SPDX-License-Identifier: Apache-2.0
// A journal that another shard runs. Calls are posted to a JournalSession there, and never wait for
// it: this side numbers its own tickets, and answers questions about its partitions from its own
// state. Lives on one strand.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "storage/journal/journal.h"
#include "storage/journal/remote/journal_session.h"

namespace weir::journal {

// What the journal's shard passes to a shard that connects.
struct Handover {
  Progress progress;
  bool has_lost_records = false;
  bool is_first_start = false;
  std::map<PartitionId, Tail> tails;
  std::weak_ptr<JournalSession> session;
};

class RemoteJournal final : public Journal {
 public:
  // Both strands outlive it and its streams.
  RemoteJournal(host::Strand& here, host::Strand& there);
  ~RemoteJournal() override;
  RemoteJournal(const RemoteJournal&) = delete;
  RemoteJournal& operator=(const RemoteJournal&) = delete;

  std::weak_ptr<SessionEvents> events() const;
  // Must precede every call of Journal.
  void Start(Handover handover);

  std::unique_ptr<Stream> Attach(const PartitionId& partition, StreamEvents* events) override;
  // Stays true until Forget completes, even if the journal has overwritten the records.
  bool Knows(const PartitionId& partition) const override;
  Tail TailOf(const PartitionId& partition) const override;
  void Search(const PartitionId& partition, Callback<void(Result<Tail>)> done) override;
  void Read(const Extent& extent, Callback<void(Result<Bytes>)> done) override;
  bool has_lost_records() const override;
  bool is_first_start() const override;
  std::vector<PartitionId> Unclaimed() const override;
  void Forget(const PartitionId& partition, Callback<void(Result<void>)> done) override;
  void Close(Callback<void(Result<void>)> done) override;
  const std::optional<Error>& failure() const override;
  Progress progress() const override;
  // The journal's own shard reports these.
  uint64_t frames() const override { return 0; }
  Usage usage() const override { return {}; }

 private:
  struct State;
  class RemoteStream;

  // Shared with the streams, which may outlive the journal.
  const std::shared_ptr<State> state_;
};

}  // namespace weir::journal
