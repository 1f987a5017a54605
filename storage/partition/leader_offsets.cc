// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/leader_offsets.h"

#include <utility>

#include "storage/partition/readable.h"
#include "storage/partition/words.h"

namespace weir::partition {

Answer<OffsetsOutcome> LeaderOffsets::All() const {
  if (!replica_.leading) return std::unexpected(replica_.NotLeader());
  if (!replica_.rules->KnowsHighWatermark()) {
    return Refuse(ErrorCode::kOffsetNotAvailable,
                  Text("the leader of ", replica_.id, " does not yet know how far it can be read: ",
                       "not all in sync have told it what they have"));
  }
  const log::Log& log = *replica_.log;
  return OffsetsOutcome{log.start(),   replica_.rules->high_watermark(),
                        log.end(),     *replica_.leading,
                        log.damages(), Readable(replica_).end(Isolation::kCommitted)};
}

Answer<std::optional<log::LeaderEpochs::EpochEnd>> LeaderOffsets::EndOf(LeaderEpoch epoch) const {
  using EpochEnd = log::LeaderEpochs::EpochEnd;
  if (!replica_.leading) return std::unexpected(replica_.NotLeader());
  if (epoch < LeaderEpoch(0) || epoch > *replica_.leading) return std::nullopt;
  const log::Log& log = *replica_.log;
  if (epoch == *replica_.leading) return EpochEnd{epoch, log.end()};
  return log.epochs().EndOf(epoch, log.end()).value_or(EpochEnd{epoch, log.start()});
}

void LeaderOffsets::ForTime(WallTime at,
                            Callback<void(Answer<std::optional<log::TimedOffset>>)> done) {
  using Found = std::optional<log::TimedOffset>;
  // Until the high watermark is known, a record that was shown may not be found.
  if (auto all = All(); !all && (at != log::kEarliest || !replica_.leading)) {
    return AnswerLater<Answer<Found>>(replica_.host.strand, std::move(done),
                                      std::unexpected(all.error()));
  }
  replica_.log->OffsetForTime(
      at, replica_.rules->high_watermark(),
      lifetime_.Bind([this, done = std::move(done)](Result<Found> found) mutable {
        if (!replica_.leading) return done(std::unexpected(replica_.NotLeader()));
        // The first record of an empty log will have this leader's epoch.
        if (found && *found && (*found)->epoch == kNoLeaderEpoch &&
            (*found)->offset == replica_.log->end()) {
          (*found)->epoch = *replica_.leading;
        }
        if (found) return done(*found);
        done(Refuse(ErrorCode::kKafkaStorageError,
                    Text("looking for a time in ", replica_.id, ": ", found.error())));
      }));
}

}  // namespace weir::partition
