// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/shared_log.h"

#include <algorithm>
#include <utility>

#include "storage/partition/words.h"

namespace weir::partition {

std::vector<NodeId> SharedLog::HoldersOf(Offset offset) const {
  if (!epoch()) return {};
  if (replica_.rules->leads()) return replica_.rules->HoldersOf(offset, offset + 1);
  return {replica_.rules->assignment().leader};
}

bool SharedLog::IsOnlyHolderOf(Offset offset) const {
  return epoch() && replica_.rules->IsFollowedByAll() && HoldersOf(offset).empty();
}

std::optional<Offset> SharedLog::UploadedEndOf(const log::Damage& damage) const {
  const metadata::RemoteLog* remote = replica_.remote_log();
  if (remote == nullptr || !epoch()) return std::nullopt;
  const log::Log& log = *replica_.log;
  const Offset end = std::min(damage.to, remote->end);
  // A log that has all of the remote log may have been counted, to turn tiering off.
  const bool can_download =
      log.start() > remote->start || replica_.wanted.assignment.replicas.size() == 1;
  const bool is_kept =
      replica_.is_draining() ? !can_download || replica_.HoldsDamaged() : end > replica_.KeptFrom();
  if (is_kept || end <= std::max(log.start(), damage.from) || end > log.written()) {
    return std::nullopt;
  }
  return end;
}

std::optional<Refusal> SharedLog::WhyNotCopied(LeaderEpoch in, Offset from, Offset to) const {
  const auto shared = epoch();
  if (!shared) {
    return Refusal{ErrorCode::kNotLeaderOrFollower,
                   "this log is not known to be the leader's, or the front of it"};
  }
  if (*shared != in) {
    return Refusal{in < *shared ? ErrorCode::kFencedLeaderEpoch : ErrorCode::kUnknownLeaderEpoch,
                   "the leader epoch here is " + std::to_string(shared->value())};
  }
  const log::Log& log = *replica_.log;
  if (from >= log.start() && from < std::min(to, log.written())) return std::nullopt;
  return Refusal{ErrorCode::kOffsetOutOfRange,
                 Text("offsets ", from, " to ", to, " are not here: the log has ", log.start(),
                      " to ", log.written())};
}

void SharedLog::CopyFor(LeaderEpoch in, Offset from, Offset to, size_t max_bytes,
                        Callback<void(Answer<Bytes>)> done) {
  if (auto refusal = WhyNotCopied(in, from, to)) {
    return AnswerLater<Answer<Bytes>>(replica_.host.strand, std::move(done),
                                      std::unexpected(std::move(*refusal)));
  }
  // A leader's corrupt range can reach beyond what was committed, and so beyond this log.
  const bool has_all = to <= replica_.log->written();
  replica_.log->Read(
      from, std::min(to, replica_.log->written()), max_bytes,
      lifetime_.Bind([this, in, has_all, done = std::move(done)](Result<Bytes> read) mutable {
        if (!read) return done(Refuse(ErrorCode::kKafkaStorageError, read.error().message));
        if (epoch() != in) {
          return done(Refuse(ErrorCode::kNotLeaderOrFollower, "another leads meanwhile"));
        }
        // No batches would mean that compaction has removed the whole range.
        if (read->empty() && !has_all) {
          return done(Refuse(ErrorCode::kOffsetOutOfRange, "the log ends within the range"));
        }
        done(std::move(*read));
      }));
}

}  // namespace weir::partition
