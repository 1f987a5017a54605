// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/deletions.h"

#include <utility>

#include "common/base/planted_bug.h"
#include "storage/partition/words.h"

namespace weir::partition {

void Deletions::Delete(std::optional<Offset> before, Duration timeout, Done done) {
  const auto refuse = [&](Refusal refusal) {
    AnswerLater<Answer<Offset>>(replica_.host.strand, std::move(done),
                                std::unexpected(std::move(refusal)));
  };
  if (!replica_.leading) return refuse(replica_.NotLeader());
  const Offset high_watermark = replica_.rules->high_watermark();
  const Offset start = before.value_or(high_watermark);
  if (start < Offset(0) || start > high_watermark) {
    return refuse({ErrorCode::kOffsetOutOfRange,
                   Text("cannot delete up to offset ", start, ": what is committed of ",
                        replica_.id, " ends at ", high_watermark)});
  }
  const Instant deadline = replica_.Now() + timeout;
  replica_.log->DeleteBefore(
      start,
      lifetime_.Bind([this, start, deadline, done = std::move(done)](Result<void> deleted) mutable {
        if (!replica_.leading) return done(std::unexpected(replica_.NotLeader()));
        if (!deleted) return done(Refuse(ErrorCode::kKafkaStorageError, deleted.error().message));
        waits_.Add(start, deadline, std::move(done));
        replica_.look_at(deadline);
        replica_.settle();
      }));
}

void Deletions::AnswerDone() {
  if (!replica_.leading || waits_.empty()) return;
  Offset low = replica_.rules->LowWatermark();
  if (PLANTED_BUG("partition: deleted before others know")) low = replica_.log->start();
  while (auto done = waits_.TakeFirst(low)) (*done)(low);
}

void Deletions::RefuseAll(const Refusal& refusal) {
  for (Done& done : waits_.TakeAll()) done(std::unexpected(refusal));
}

Instant Deletions::Expire(Instant now) {
  Instant next = Instant::Never();
  for (Done& done : waits_.TakeDue(now, &next)) {
    done(Refuse(ErrorCode::kRequestTimedOut,
                "the leader has deleted the records, but not all in-sync replicas did so in time"));
  }
  return next;
}

}  // namespace weir::partition
