// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/memory/read_room.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::broker {
namespace {

// One partition's readers may hold a third of all: then a half of what is free.
constexpr int64_t kPartOfFree = 2;
// Of what is left for its partition, one fetch takes an eighth.
constexpr int64_t kPartOfLeft = 8;
// What was let go comes back soon. If it does not, the next one is to go.
constexpr Duration kNextAfter = std::chrono::milliseconds(100);

}  // namespace

ReadRoom::Part::Part(std::weak_ptr<ReadRoom> room, PartitionId partition, size_t wanted,
                     Callback<void()> let_go, bool only_what_fits)
    : room_(std::move(room)),
      partition_(partition),
      wanted_(static_cast<int64_t>(wanted)),
      only_what_fits_(only_what_fits),
      let_go_(std::move(let_go)) {}

ReadRoom::Part::~Part() {
  if (auto room = room_.lock()) room->Leave(*this);
}

std::optional<size_t> ReadRoom::Part::Ask(size_t least, Callback<void(size_t)> granted) {
  auto room = room_.lock();
  if (!room) return std::max(least, static_cast<size_t>(wanted_));
  return room->Ask(*this, static_cast<int64_t>(least), std::move(granted));
}

void ReadRoom::Part::Release() {
  if (auto room = room_.lock()) room->GiveBack(*this, taken_);
}

ReadRoom::ReadRoom(host::Host host, int64_t bytes)
    : host_(host),
      room_(host.strand, bytes, kPartOfFree, [this] { WatchAnswers(); }),
      overdue_(host.strand, [this] { EndOldestAnswer(); }) {}

std::shared_ptr<ReadRoom::Part> ReadRoom::Enter(const PartitionId& partition, size_t wanted,
                                                Callback<void()> let_go, bool only_what_fits) {
  return std::make_shared<Part>(weak_from_this(), partition, wanted, std::move(let_go),
                                only_what_fits);
}

std::optional<size_t> ReadRoom::Ask(Part& part, int64_t least, Callback<void(size_t)> granted) {
  CHECK(!part.ticket_ && !part.answer_) << "one thing at a time";
  if (part.only_what_fits_ && least > part.wanted_) return std::nullopt;
  GiveBack(part, part.taken_);
  const int64_t needed = std::max({least, std::min(part.wanted_, kLeast), int64_t{1}});
  const int64_t offered = std::clamp(room_.LeftFor(part.partition_) / kPartOfLeft, needed,
                                     std::max(needed, part.wanted_));
  for (int64_t bytes : {offered, needed}) {
    if (!room_.Take(part.partition_, bytes)) continue;
    part.taken_ = bytes;
    return static_cast<size_t>(bytes);
  }
  if (part.only_what_fits_) return std::nullopt;
  // Its fetch has a deadline of its own.
  auto called = [&part, needed, granted = std::move(granted)](bool) mutable {
    part.ticket_.reset();
    part.taken_ = needed;
    granted(static_cast<size_t>(needed));
  };
  part.ticket_ = room_.Wait(part.partition_, needed, Instant::Never(), std::move(called));
  WatchAnswers();
  return std::nullopt;
}

Pieces ReadRoom::Keep(std::shared_ptr<Part> part, Pieces records) {
  if (records.empty()) return records;
  const auto size = static_cast<int64_t>(SizeOf(records));
  CHECK_LE(size, part->taken_);
  GiveBack(*part, part->taken_ - size);
  part->answered_at_ = host_.clock.Now();
  part->answer_ = ++last_answer_;
  answers_.emplace(*part->answer_, part.get());
  WatchAnswers();
  struct Held {
    Pieces records;
    std::shared_ptr<const void> part;
  };
  // The last to let go of it may be the network, in a thread of its own.
  auto leave = [&strand = host_.strand, part = std::move(part)](const void*) mutable {
    strand.Post([part = std::move(part)] {});
  };
  auto held = std::make_shared<const Held>(
      Held{std::move(records), std::shared_ptr<const void>(nullptr, std::move(leave))});
  Pieces kept;
  for (const Bytes& piece : held->records) kept.emplace_back(held, piece.view());
  return kept;
}

void ReadRoom::Leave(Part& part) {
  if (part.ticket_) room_.Leave(*part.ticket_);
  if (part.answer_) answers_.erase(*part.answer_);
  GiveBack(part, part.taken_);
}

void ReadRoom::GiveBack(Part& part, int64_t bytes) {
  if (bytes == 0) return;
  room_.GiveBack(part.partition_, bytes);
  part.taken_ -= bytes;
}

void ReadRoom::WatchAnswers() {
  const bool is_needed = room_.has_line() && !answers_.empty();
  overdue_.Set(is_needed ? answers_.begin()->second->answered_at_ + kTakenWithin
                         : Instant::Never());
}

void ReadRoom::EndOldestAnswer() {
  if (!room_.has_line() || answers_.empty()) return;
  Part& oldest = *answers_.begin()->second;
  if (host_.clock.Now() < oldest.answered_at_ + kTakenWithin) return WatchAnswers();
  LOG(WARNING) << "a client has not taken the records of " << oldest.partition_ << " for "
               << std::chrono::duration_cast<std::chrono::seconds>(kTakenWithin).count()
               << " s, and others wait for the " << oldest.taken_ << " bytes that they hold";
  answers_.erase(answers_.begin());
  oldest.answer_.reset();
  overdue_.Set(host_.clock.Now() + kNextAfter);
  if (oldest.let_go_) return std::exchange(oldest.let_go_, nullptr)();
  GiveBack(oldest, oldest.taken_);
}

}  // namespace weir::broker
