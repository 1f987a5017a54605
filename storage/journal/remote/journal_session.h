// SPDX-License-Identifier: Apache-2.0
// Applies one remote shard's calls to the journal, and sends the journal's events back to it. Lives
// on the journal's strand. All tickets in its interface are the remote shard's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include "storage/journal/journal.h"
#include "storage/journal/remote/ticket_map.h"
#include "storage/sharding/outbox.h"

namespace weir::journal {

// What a session tells the remote shard, on that shard's strand.
class SessionEvents {
 public:
  virtual ~SessionEvents() = default;
  virtual void OnCommitted(const PartitionId& partition, Ticket last, size_t append_bytes_max) = 0;
  virtual void OnSyncWanted(const PartitionId& partition) = 0;
  virtual void OnFailed(const PartitionId& partition, const Error& error) = 0;
};

class JournalSession {
 public:
  // The journal and both strands outlive it.
  JournalSession(Journal& journal, host::Strand& here, host::Strand& remote,
                 std::weak_ptr<SessionEvents> events);
  ~JournalSession();
  JournalSession(const JournalSession&) = delete;
  JournalSession& operator=(const JournalSession&) = delete;

  // For the calls that have no ticket.
  Journal& journal() { return journal_; }

  // These are the calls of Journal and Stream.
  void Attach(const PartitionId& partition);
  void Detach(const PartitionId& partition);
  void Append(const PartitionId& partition, Offset base, Offset end, LeaderEpoch epoch,
              Pieces batches);
  void AppendIdentifier(const PartitionId& partition, const Extent& batch);
  void ForgetAttached(const PartitionId& partition);
  void Synced(const PartitionId& partition, Ticket mark);

 private:
  class Attachment;

  Stream& StreamOf(const PartitionId& partition);
  void AddTicket(Ticket ticket);
  void Committed(const PartitionId& partition, Ticket last);

  Journal& journal_;
  TicketMap tickets_;
  sharding::Outbox<SessionEvents> events_;
  std::map<PartitionId, std::unique_ptr<Attachment>> attachments_;
};

}  // namespace weir::journal
