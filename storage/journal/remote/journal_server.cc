// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/remote/journal_server.h"

#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/homebound.h"
#include "storage/journal/remote/journal_session.h"
#include "storage/journal/remote/remote_journal.h"

namespace weir::journal {
namespace {

Handover HandoverFor(const Journal& journal, sharding::ShardSlot shard) {
  Handover handover{.progress = journal.progress(),
                    .has_lost_records = journal.has_lost_records(),
                    .is_first_start = journal.is_first_start()};
  if (PLANTED_BUG("shards: the journal's tails are not handed over")) return handover;
  for (const PartitionId& partition : journal.Unclaimed()) {
    if (shard.Owns(partition)) handover.tails.emplace(partition, journal.TailOf(partition));
  }
  return handover;
}

}  // namespace

void JournalServer::Connect(host::Strand& remote, sharding::ShardSlot shard,
                            Callback<void(std::unique_ptr<Journal>)> done) {
  auto client = std::make_unique<RemoteJournal>(remote, strand_);
  const std::weak_ptr<SessionEvents> events = client->events();
  Callback<void(Handover)> start = [client = std::move(client),
                                    done = std::move(done)](Handover handover) mutable {
    client->Start(std::move(handover));
    done(std::move(client));
  };
  strand_.Post([this, &remote, shard, events,
                start = host::Homebound(remote, std::move(start))]() mutable {
    Handover handover = HandoverFor(journal_, shard);
    handover.session =
        sessions_.emplace_back(std::make_shared<JournalSession>(journal_, strand_, remote, events));
    start(std::move(handover));
  });
}

}  // namespace weir::journal
