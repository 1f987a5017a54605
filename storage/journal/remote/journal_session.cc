// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/remote/journal_session.h"

#include <glog/logging.h>

#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::journal {

// Stands in for a log of the remote shard.
class JournalSession::Attachment final : public StreamEvents {
 public:
  Attachment(JournalSession& session, const PartitionId& partition)
      : session_(session),
        partition_(partition),
        stream_(session.journal_.Attach(partition, this)) {}

  Stream& stream() { return *stream_; }

  void OnCommitted(Ticket last) override { session_.Committed(partition_, last); }
  void OnSyncWanted() override {
    session_.events_.Send([id = partition_](SessionEvents& events) { events.OnSyncWanted(id); });
  }
  void OnFailed(const Error& error) override {
    session_.events_.Send(
        [id = partition_, error](SessionEvents& events) { events.OnFailed(id, error); });
  }

 private:
  JournalSession& session_;
  const PartitionId partition_;
  const std::unique_ptr<Stream> stream_;
};

JournalSession::JournalSession(Journal& journal, host::Strand& here, host::Strand& remote,
                               std::weak_ptr<SessionEvents> events)
    : journal_(journal),
      tickets_(journal.progress().newest),
      events_(here, remote, std::move(events)) {}

JournalSession::~JournalSession() = default;

void JournalSession::Attach(const PartitionId& partition) {
  attachments_.emplace(partition, std::make_unique<Attachment>(*this, partition));
}

void JournalSession::Detach(const PartitionId& partition) { attachments_.erase(partition); }

void JournalSession::Append(const PartitionId& partition, Offset base, Offset end,
                            LeaderEpoch epoch, Pieces batches) {
  const std::optional<Ticket> ticket =
      StreamOf(partition).Append(base, end, epoch, std::move(batches));
  if (!ticket) LOG(FATAL) << "the journal's size limit for an append fell";
  AddTicket(*ticket);
  if (PLANTED_BUG("shards: a record counts as committed when the journal receives it")) {
    Committed(partition, *ticket);
  }
}

void JournalSession::AppendIdentifier(const PartitionId& partition, const Extent& batch) {
  Stream& stream = StreamOf(partition);
  stream.AppendIdentifier(batch);
  AddTicket(stream.newest());
}

void JournalSession::ForgetAttached(const PartitionId& partition) {
  AddTicket(StreamOf(partition).Forget());
}

void JournalSession::Synced(const PartitionId& partition, Ticket mark) {
  StreamOf(partition).Synced(tickets_.ToJournal(mark));
}

Stream& JournalSession::StreamOf(const PartitionId& partition) {
  return attachments_.at(partition)->stream();
}

void JournalSession::AddTicket(Ticket ticket) {
  tickets_.Add(ticket);
  tickets_.Release(journal_.progress().released);
}

void JournalSession::Committed(const PartitionId& partition, Ticket last) {
  events_.Send([partition, remote = tickets_.ToRemote(last),
                bytes_max = journal_.progress().append_bytes_max](SessionEvents& events) {
    events.OnCommitted(partition, remote, bytes_max);
  });
}

}  // namespace weir::journal
