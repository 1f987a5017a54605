// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/remote/remote_journal.h"

#include <glog/logging.h>

#include <cstdint>
#include <utility>

#include "common/host/homebound.h"
#include "storage/sharding/outbox.h"

namespace weir::journal {

struct RemoteJournal::State final : SessionEvents {
  // A partition that is attached, or of which the journal may hold records.
  struct Entry {
    StreamEvents* events = nullptr;
    Tail tail;
    Ticket newest;
  };
  using Calls = sharding::Outbox<JournalSession>;

  State(host::Strand& own, host::Strand& journals) : here(own), there(journals) {}

  void Send(Calls::Message call) {
    if (calls) calls->Send(std::move(call));
  }
  Ticket NextTicket(const PartitionId& partition) {
    return entries.at(partition).newest = ++progress.newest;
  }
  // Null if the stream was destroyed while the event was on its way.
  StreamEvents* EventsOf(const PartitionId& partition) const {
    const auto entry = entries.find(partition);
    return entry == entries.end() ? nullptr : entry->second.events;
  }
  void EraseIfUnusedSince(const PartitionId& partition, Ticket ticket) {
    const auto entry = entries.find(partition);
    if (entry == entries.end() || entry->second.events != nullptr) return;
    if (entry->second.newest <= ticket) entries.erase(entry);
  }

  void OnCommitted(const PartitionId& partition, Ticket last, size_t append_bytes_max) override {
    progress.append_bytes_max = append_bytes_max;
    if (StreamEvents* events = EventsOf(partition)) events->OnCommitted(last);
  }
  void OnSyncWanted(const PartitionId& partition) override {
    if (StreamEvents* events = EventsOf(partition)) events->OnSyncWanted();
  }
  void OnFailed(const PartitionId& partition, const Error& error) override {
    failure = error;
    if (StreamEvents* events = EventsOf(partition)) events->OnFailed(error);
  }

  host::Strand& here;
  host::Strand& there;
  // Null before Start, and after the journal is destroyed.
  std::unique_ptr<Calls> calls;
  std::map<PartitionId, Entry> entries;
  Progress progress;
  bool has_lost_records = false;
  bool is_first_start = false;
  std::optional<Error> failure;
  Lifetime lifetime;
};

class RemoteJournal::RemoteStream final : public Stream {
 public:
  RemoteStream(std::shared_ptr<State> state, const PartitionId& partition)
      : state_(std::move(state)), partition_(partition) {}
  ~RemoteStream() override {
    entry().events = nullptr;
    state_->Send([id = partition_](JournalSession& session) { session.Detach(id); });
  }
  RemoteStream(const RemoteStream&) = delete;
  RemoteStream& operator=(const RemoteStream&) = delete;

  std::optional<Ticket> Append(Offset base, Offset end, LeaderEpoch epoch,
                               Pieces batches) override {
    // The limit only grows, so the journal accepts whatever an outdated one allows.
    if (SizeOf(batches) > state_->progress.append_bytes_max) return std::nullopt;
    state_->Send([id = partition_, base, end, epoch,
                  batches = std::move(batches)](JournalSession& session) mutable {
      session.Append(id, base, end, epoch, std::move(batches));
    });
    return state_->NextTicket(partition_);
  }

  void AppendIdentifier(const Extent& batch) override {
    state_->Send(
        [id = partition_, batch](JournalSession& session) { session.AppendIdentifier(id, batch); });
    state_->NextTicket(partition_);
  }

  Ticket Forget() override {
    entry().tail = {};
    state_->Send([id = partition_](JournalSession& session) { session.ForgetAttached(id); });
    return state_->NextTicket(partition_);
  }

  size_t backlog_bytes_max() const override { return state_->progress.backlog_bytes_max; }
  Ticket newest() const override { return state_->progress.newest; }

  void Synced(Ticket mark) override {
    entry().tail = {};
    state_->Send([id = partition_, mark](JournalSession& session) { session.Synced(id, mark); });
  }

 private:
  State::Entry& entry() const { return state_->entries.at(partition_); }

  const std::shared_ptr<State> state_;
  const PartitionId partition_;
};

RemoteJournal::RemoteJournal(host::Strand& here, host::Strand& there)
    : state_(std::make_shared<State>(here, there)) {}

RemoteJournal::~RemoteJournal() {
  state_->calls.reset();
  // An event may destroy its own stream or another one, so the events are collected first.
  std::vector<PartitionId> attached;
  for (const auto& [partition, entry] : state_->entries) {
    if (entry.events != nullptr) attached.push_back(partition);
  }
  for (const PartitionId& partition : attached) {
    StreamEvents* events = std::exchange(state_->entries[partition].events, nullptr);
    if (events != nullptr) events->OnAbandoned();
  }
}

std::weak_ptr<SessionEvents> RemoteJournal::events() const { return state_; }

void RemoteJournal::Start(Handover handover) {
  state_->progress = handover.progress;
  state_->has_lost_records = handover.has_lost_records;
  state_->is_first_start = handover.is_first_start;
  for (auto& [partition, tail] : handover.tails) state_->entries[partition].tail = std::move(tail);
  state_->calls =
      std::make_unique<State::Calls>(state_->here, state_->there, std::move(handover.session));
}

std::unique_ptr<Stream> RemoteJournal::Attach(const PartitionId& partition, StreamEvents* events) {
  State::Entry& entry = state_->entries[partition];
  CHECK(entry.events == nullptr) << partition << " is attached to the journal already";
  entry.events = events;
  state_->Send([partition](JournalSession& session) { session.Attach(partition); });
  return std::make_unique<RemoteStream>(state_, partition);
}

bool RemoteJournal::Knows(const PartitionId& partition) const {
  return state_->entries.contains(partition);
}

Tail RemoteJournal::TailOf(const PartitionId& partition) const {
  return Knows(partition) ? state_->entries.at(partition).tail : Tail();
}

void RemoteJournal::Search(const PartitionId& partition, Callback<void(Result<Tail>)> done) {
  state_->Send([partition, done = host::Homebound(state_->here, std::move(done))](
                   JournalSession& session) mutable {
    session.journal().Search(partition, std::move(done));
  });
}

void RemoteJournal::Read(const Extent& extent, Callback<void(Result<Bytes>)> done) {
  state_->Send(
      [extent, done = host::Homebound(state_->here, std::move(done))](
          JournalSession& session) mutable { session.journal().Read(extent, std::move(done)); });
}

bool RemoteJournal::has_lost_records() const { return state_->has_lost_records; }

bool RemoteJournal::is_first_start() const { return state_->is_first_start; }

std::vector<PartitionId> RemoteJournal::Unclaimed() const {
  std::vector<PartitionId> unclaimed;
  for (const auto& [partition, entry] : state_->entries) {
    if (entry.events == nullptr && !entry.tail.empty()) unclaimed.push_back(partition);
  }
  return unclaimed;
}

void RemoteJournal::Forget(const PartitionId& partition, Callback<void(Result<void>)> done) {
  if (Knows(partition)) state_->entries.at(partition).tail = {};
  Callback<void(Result<void>)> forgotten =
      state_->lifetime.Bind([state = state_.get(), partition, newest = state_->progress.newest,
                             done = std::move(done)](Result<void> result) mutable {
        if (result && state->calls) state->EraseIfUnusedSince(partition, newest);
        done(std::move(result));
      });
  state_->Send([partition, forgotten = host::Homebound(state_->here, std::move(forgotten))](
                   JournalSession& session) mutable {
    session.journal().Forget(partition, std::move(forgotten));
  });
}

void RemoteJournal::Close(Callback<void(Result<void>)> done) {
  state_->Send([done = host::Homebound(state_->here, std::move(done))](
                   JournalSession& /*session*/) mutable { done({}); });
}

const std::optional<Error>& RemoteJournal::failure() const { return state_->failure; }

Progress RemoteJournal::progress() const { return state_->progress; }

}  // namespace weir::journal
