// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/writer.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"
#include "storage/journal/search.h"

namespace weir::journal {
namespace {

constexpr Duration kIdleTime = std::chrono::seconds(1);
// Until its identifier is durable, a corrupt batch that bypassed the journal looks like a torn one.
constexpr Duration kIdentifierDelay = std::chrono::milliseconds(50);

// A ring that is full must still take a frame without records, to say what is needed no more.
constexpr uint64_t kFreeingBlocks = 1;

// A frame that is written while the file grows waits for what the file grew by last: so it grows by
// little at a time.
constexpr uint64_t kGrownBlocks = 64;

}  // namespace

Writer::Writer(host::Host host, std::string path, JournalOptions options, Opened opened)
    : host_(host),
      path_(std::move(path)),
      options_(options),
      file_(std::move(opened.file)),
      id_(opened.id),
      has_lost_records_(opened.has_lost_records),
      is_first_start_(opened.is_first_start),
      ring_(opened.blocks),
      newest_(opened.newest),
      committed_(opened.newest),
      next_sequence_(opened.next_sequence),
      summary_(std::move(opened.summary)) {
  CHECK(!opened.frames.empty());
  needed_ = opened.frames.front().sequence;
  for (const Ring::Frame& frame : opened.frames) ring_.Add(frame);
  for (auto& [partition, found] : opened.tails) {
    unsynced_.Told(partition, found.first);
    unsynced_.Told(partition, found.last);
    seats_[partition] = {.tail = std::move(found.tail), .newest = found.last};
    vacant_.emplace(found.last, partition);
  }
}

void Writer::ScheduleClosingFrame() {
  needs_closing_frame_ = true;
  is_idle_ = false;
  idle_at_ = host_.clock.Now() + kIdleTime;
  SetIdleTimer();
}

// A busy journal only moves `idle_at_`, which is cheaper than a new timer for each frame.
void Writer::SetIdleTimer() {
  if (std::exchange(is_timer_set_, true)) return;
  host_.strand.RunAt(idle_at_, [weak = weak_from_this()] {
    if (auto self = weak.lock(); self && !self->abandoned_) self->OnIdleTimer();
  });
}

void Writer::OnIdleTimer() {
  is_timer_set_ = false;
  if (host_.clock.Now() < idle_at_) return SetIdleTimer();
  is_idle_ = true;
  Retry();
}

void Writer::Attach(const PartitionId& partition, StreamEvents* events) {
  auto [at, added] = seats_.try_emplace(partition);
  Seat& seat = at->second;
  CHECK(seat.events == nullptr) << partition << " is attached to the journal already";
  if (!added) vacant_.erase({seat.newest, partition});
  seat.events = events;
  if (!failed_) return;
  host_.strand.Post([self = shared_from_this(), partition, events] {
    auto held = self->seats_.find(partition);
    if (held != self->seats_.end() && held->second.events == events) {
      events->OnFailed(*self->failed_);
    }
  });
}

void Writer::Detach(const PartitionId& partition) {
  auto at = seats_.find(partition);
  CHECK(at != seats_.end());
  at->second.events = nullptr;
  const bool was_asked = std::exchange(at->second.is_asked, false);
  vacant_.emplace(at->second.newest, partition);
  if (was_asked) {
    --asked_;
    AskForSyncs();
  }
  ForgetVacant();
}

const Tail& Writer::TailOf(const PartitionId& partition) const { return seats_.at(partition).tail; }

// The ring always has a frame, so the answer comes after a read.
void Writer::Search(const PartitionId& partition, Callback<void(Result<Tail>)> done) {
  host::Spawn(SearchFrames(file_, id_, ring_.frames(), partition), std::move(done));
}

void Writer::Read(const Extent& extent, Callback<void(Result<Bytes>)> done) {
  file_->Read(extent.position, extent.length, std::move(done));
}

Progress Writer::progress() const {
  // A quarter of the ring is free at one place or another once nothing else is needed.
  const uint64_t frame_bytes = ring_.blocks() / 4 * kBlockBytes;
  constexpr uint64_t kHeadBytes = FrameHead::SummaryBytes(1) + FrameHead::SummaryBytes(0);
  return {newest_, freed_, frame_bytes - std::min(frame_bytes, kHeadBytes),
          options_.backlog_bytes_max};
}

Ticket Writer::Tell(RecordHead head, Pieces batches) {
  Ticket ticket = ++newest_;
  Seat& seat = seats_[head.partition];
  if (seat.events == nullptr) {
    vacant_.erase({seat.newest, head.partition});
    vacant_.emplace(ticket, head.partition);
  }
  seat.newest = ticket;
  unsynced_.Told(head.partition, ticket);
  if (head.kind == RecordKind::kForget) {
    unsynced_.Synced(head.partition, ticket);
    seat.tail = {};
    if (std::exchange(seat.is_asked, false)) --asked_;
    is_short_ = false;
  }
  if (head.kind != RecordKind::kIdentifier) {
    due_ = ticket;
  } else if (!std::exchange(awaits_identifiers_, true)) {
    host_.strand.RunAt(host_.clock.Now() + kIdentifierDelay, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self || self->abandoned_) return;
      self->awaits_identifiers_ = false;
      self->due_ = self->newest_;
      self->Retry();
    });
  }
  if (!failed_ && !abandoned_) told_.push_back({head, ticket, std::move(batches)});
  Start();
  return ticket;
}

void Writer::Synced(const PartitionId& partition, Ticket mark) {
  Seat& seat = seats_.at(partition);
  if (std::exchange(seat.is_asked, false)) --asked_;
  seat.tail = {};
  unsynced_.Synced(partition, mark);
  AskForSyncs();
  Retry();
}

std::vector<PartitionId> Writer::Unclaimed() const {
  std::vector<PartitionId> unclaimed;
  for (const auto& [partition, seat] : seats_) {
    if (seat.events == nullptr && !seat.tail.empty()) unclaimed.push_back(partition);
  }
  return unclaimed;
}

void Writer::Forget(const PartitionId& partition, Callback<void(Result<void>)> done) {
  Ticket ticket = newest_;
  if (auto seat = seats_.find(partition); seat != seats_.end()) {
    CHECK(seat->second.events == nullptr) << partition << " is forgotten and attached";
    seat->second.tail = {};
    ticket = Tell({.partition = partition, .kind = RecordKind::kForget}, {});
  }
  due_ = ticket;
  Start();
  waiting_.push_back({ticket, std::move(done)});
  host_.strand.Post([self = shared_from_this()] { self->AnswerWaiting(); });
}

void Writer::Close(Callback<void(Result<void>)> done) {
  CHECK(!closed_) << "closed twice";
  closed_ = std::move(done);
  due_ = newest_;
  if (!committing_) host::Spawn(CommitLoop(shared_from_this()));
}

void Writer::Abandon() {
  abandoned_ = true;
  told_.clear();
  auto dropped = std::exchange(waiting_, {});
  auto closed = std::exchange(closed_, nullptr);
  std::vector<StreamEvents*> attached;
  for (auto& [partition, seat] : seats_) {
    if (seat.events != nullptr) attached.push_back(std::exchange(seat.events, nullptr));
  }
  for (StreamEvents* events : attached) events->OnAbandoned();
}

void Writer::Start() {
  if (committing_ || is_short_ || failed_ || abandoned_) return;
  if (HasDueRecords() || IsClosingFrameDue()) host::Spawn(CommitLoop(shared_from_this()));
}

void Writer::Retry() {
  is_short_ = false;
  Start();
}

host::Task<void> Writer::CommitLoop(std::shared_ptr<Writer> self) {
  self->committing_ = true;
  // A host that ends destroys this coroutine. Whoever waits for the journal may also own it.
  const auto abandon = [](Writer* writer) { writer->Abandon(); };
  std::unique_ptr<Writer, decltype(abandon)> unfinished(self.get());
  // What else this turn of the strand brings goes along.
  co_await host::Yield(self->host_.strand);
  while (!self->failed_ && !self->abandoned_) {
    auto frame = self->NextFrame();
    if (!frame) break;
    uint64_t at = BytesAt(frame->built.head.position);
    Pieces pieces = std::exchange(frame->built.pieces, {});
    self->written_bytes_ += SizeOf(pieces);
    const Instant began = self->host_.clock.Now();
    Result<void> wrote;
    if (PLANTED_BUG("journal: committed before the sync")) {
      wrote = co_await log::WriteFile(self->file_, at, std::move(pieces));
    } else {
      wrote = co_await log::WriteFileSynced(self->file_, at, std::move(pieces));
    }
    if (self->abandoned_) break;
    self->writes_.Observe(self->host_.clock.Now() - began);
    if (wrote) {
      self->Committed(std::move(*frame));
    } else {
      self->Fail(wrote.error().While("writing " + self->path_));
    }
  }
  std::ignore = unfinished.release();
  self->committing_ = false;
  self->Ended();
}

std::optional<Writer::Written> Writer::NextFrame() {
  is_short_ = false;
  if (HasDueRecords()) {
    if (auto room = FindRoom()) return Fill(*room);
    is_short_ = true;
    AskForSyncs();
    GrowWhereNeeded();
  }
  // A frame without records says what is needed no more, and so makes room. It also repeats the
  // frame before it, which is all that a closing frame is for.
  const bool is_freeing = (is_short_ || closed_) && WouldFree();
  if (is_freeing || IsClosingFrameDue()) {
    const uint64_t blocks = BlocksOf(FrameHead::SummaryBytes(0) + summary_.size());
    if (auto at = ring_.Place(blocks, is_freeing ? 0 : kFreeingBlocks)) return Fill({0, *at});
  }
  return std::nullopt;
}

bool Writer::WouldFree() const {
  const auto& frames = ring_.frames();
  bool is_last_word = frames.size() == 1 && frames.back().is_empty;
  return !is_last_word &&
         frames.front().sequence < ring_.NeededFrom(unsynced_.oldest(), next_sequence_);
}

std::optional<Writer::Room> Writer::FindRoom() const {
  const uint64_t bytes_max =
      std::min<uint64_t>(options_.frame_bytes_max, ring_.blocks() / 4 * kBlockBytes);
  size_t records = 0;
  uint64_t batch_bytes = 0;
  for (const Told& told : told_) {
    // The summary counts twice, because the next frame repeats it.
    const uint64_t bytes = batch_bytes + told.head.body_bytes();
    if (records > 0 && 2 * FrameHead::SummaryBytes(records + 1) + bytes > bytes_max) break;
    batch_bytes = bytes;
    ++records;
  }
  while (records > 0) {
    const uint64_t summary_bytes = FrameHead::SummaryBytes(records);
    const uint64_t closing_blocks = BlocksOf(FrameHead::SummaryBytes(0) + summary_bytes);
    auto at = ring_.Place(BlocksOf(summary_bytes + summary_.size() + batch_bytes),
                          closing_blocks + kFreeingBlocks);
    if (at) return Room{records, *at};
    for (size_t kept = records / 2; records > kept;) {
      batch_bytes -= told_[--records].head.body_bytes();
    }
  }
  return std::nullopt;
}

Writer::Written Writer::Fill(Room room) {
  Written frame{.last = ring_.frames().back().last};
  FrameHead head{.sequence = next_sequence_++,
                 .previous = ring_.frames().back().sequence,
                 .position = room.position,
                 .ring_blocks = ring_.blocks()};
  head.needed = ring_.NeededFrom(unsynced_.oldest(), head.sequence);
  FrameBuilder builder(room.records);
  for (size_t i = 0; i < room.records; ++i) {
    Told& told = told_.front();
    builder.Add(told.head, std::move(told.batch));
    frame.last = frame.partitions[told.head.partition] = told.ticket;
    frame.is_awaited |= told.head.kind != RecordKind::kIdentifier;
    told_.pop_front();
  }
  if (PLANTED_BUG("journal: a frame does not repeat the one before")) summary_.clear();
  frame.built = std::move(builder).Finish(head, summary_, id_);
  return frame;
}

void Writer::Committed(Written frame) {
  ++frames_;
  const FrameHead& head = frame.built.head;
  ring_.Add({head.sequence, head.position, head.blocks(), frame.last, frame.partitions.empty()});
  summary_ = std::move(frame.built.summary);
  needs_closing_frame_ = false;
  if (frame.is_awaited) ScheduleClosingFrame();
  CHECK_GE(head.needed, needed_);
  needed_ = head.needed;
  freed_ = std::max(freed_, ring_.Free(needed_));
  ForgetVacant();
  CHECK_LE(committed_, frame.last);
  committed_ = frame.last;
  for (const auto& [partition, ticket] : frame.partitions) {
    auto seat = seats_.find(partition);
    if (seat != seats_.end() && seat->second.events != nullptr) {
      seat->second.events->OnCommitted(ticket);
    }
    if (abandoned_) return;
  }
  AnswerWaiting();
  AskForSyncs();
  GrowWhereNeeded();
}

// Whoever has no record in a frame any more, and nobody who attached it, need not be known.
void Writer::ForgetVacant() {
  while (!vacant_.empty() && vacant_.begin()->first <= freed_) {
    PartitionId partition = vacant_.begin()->second;
    CHECK(!unsynced_.Needs(partition));
    vacant_.erase(vacant_.begin());
    seats_.erase(partition);
  }
}

void Writer::AskForSyncs() {
  if (failed_ || abandoned_) return;
  uint64_t half = (may_grow_ && has_room_ ? blocks_max() : ring_.blocks()) / 2;
  if (ring_.held_blocks() <= half && !is_short_) return;
  // Frames may hold much less than lies between them, and the oldest of them is always in the way.
  Ticket old = std::max(ring_.LastBefore(std::min(half, ring_.frame_blocks() / 2)),
                        ring_.frames().front().last);
  if (PLANTED_BUG("journal: room is made before the segments are synced")) {
    for (const PartitionId& partition : unsynced_.OldestUpTo(old, 64))
      unsynced_.Synced(partition, old);
    return;
  }
  if (asked_ >= options_.syncs_max) return;
  for (const PartitionId& partition : unsynced_.OldestUpTo(old, 4 * options_.syncs_max)) {
    Seat& seat = seats_.at(partition);
    if (seat.events == nullptr || seat.is_asked) continue;
    seat.is_asked = true;
    ++asked_;
    host_.strand.Post([self = shared_from_this(), partition] {
      auto held = self->seats_.find(partition);
      if (held == self->seats_.end() || !held->second.is_asked) return;
      if (held->second.events != nullptr) held->second.events->OnSyncWanted();
    });
    if (asked_ >= options_.syncs_max) return;
  }
}

void Writer::Fail(const Error& error) {
  if (failed_) return;
  failed_ = error;
  // Its room was there before anything was told: whatever it is, it does not pass.
  failed_->kind = Error::Kind::kIo;
  LOG(ERROR) << "the journal takes nothing more: " << error;
  told_.clear();
  std::vector<PartitionId> attached;
  for (const auto& [partition, seat] : seats_) {
    if (seat.events != nullptr) attached.push_back(partition);
  }
  for (const PartitionId& partition : attached) {
    auto seat = seats_.find(partition);
    if (seat != seats_.end() && seat->second.events != nullptr) {
      seat->second.events->OnFailed(*failed_);
    }
    if (abandoned_) return;
  }
  AnswerWaiting();
}

void Writer::AnswerWaiting() {
  std::vector<Waiting> due;
  std::erase_if(waiting_, [&](Waiting& waiting) {
    if (!failed_ && waiting.ticket > committed_) return false;
    due.push_back(std::move(waiting));
    return true;
  });
  for (Waiting& waiting : due) {
    Result<void> result;
    if (failed_ && waiting.ticket > committed_) result = std::unexpected(*failed_);
    waiting.done(std::move(result));
  }
}

// What was asked for at the end is done, as far as it can be.
void Writer::Ended() {
  if (abandoned_ || !closed_) return;
  Result<void> result;
  if (failed_) {
    result = std::unexpected(*failed_);
  } else if (!told_.empty()) {
    result = weir::Fail(Error::Kind::kUnavailable,
                        path_ + " has no room for what it was told: segments are not synced");
  }
  std::exchange(closed_, nullptr)(std::move(result));
}

uint64_t Writer::blocks_max() const {
  return std::max(ring_.blocks(), options_.bytes / kBlockBytes - 1);
}

void Writer::GrowWhereNeeded() {
  uint64_t step = options_.step_bytes / kBlockBytes;
  bool is_near = ring_.blocks() - ring_.head() < step / 2;
  if (failed_ || growing_ || !may_grow_ || ring_.blocks() >= blocks_max()) return;
  if (!is_near && !is_short_) return;
  const uint64_t end = std::min(ring_.blocks() + std::max<uint64_t>(step, 1), blocks_max());
  if (MayGrowTowards(end)) host::Spawn(Grow(shared_from_this(), end));
}

uint64_t Writer::PieceTowards(uint64_t end) const {
  return std::min(kGrownBlocks, end - ring_.blocks());
}

// Each piece is asked for when all before it is in the file: whoever measures the disk sees what it
// has allowed.
bool Writer::MayGrowTowards(uint64_t end) {
  has_room_ = !options_.may_grow || options_.may_grow(PieceTowards(end) * kBlockBytes);
  return has_room_;
}

host::Task<void> Writer::Grow(std::shared_ptr<Writer> self, uint64_t end) {
  self->growing_ = true;
  co_await host::Yield(self->host_.strand);
  bool may_go_on = true;
  while (may_go_on && self->may_grow_ && !self->failed_ && !self->abandoned_) {
    co_await GrowPiece(self, self->PieceTowards(end));
    may_go_on = self->ring_.blocks() < end && self->MayGrowTowards(end);
  }
  self->growing_ = false;
  if (!self->abandoned_) {
    self->AskForSyncs();
    self->Retry();
  }
}

host::Task<void> Writer::GrowPiece(std::shared_ptr<Writer> self, uint64_t blocks) {
  const uint64_t at = (1 + self->ring_.blocks()) * kBlockBytes;
  Pieces zeros = {Bytes::FromString(std::string(blocks * kBlockBytes, '\0'))};
  auto grown = co_await log::WriteFile(self->file_, at, std::move(zeros));
  if (!grown) {
    // A smaller ring does as well.
    LOG(WARNING) << self->path_ << " stays at " << self->ring_.blocks()
                 << " blocks: " << grown.error();
    self->may_grow_ = false;
    co_return;
  }
  if (self->abandoned_) co_return;
  grown = co_await log::SyncFile(self->file_);
  if (self->abandoned_) co_return;
  if (!grown) {
    self->Fail(grown.error().While("making room in " + self->path_));
  } else {
    self->ring_.Grow(self->ring_.blocks() + blocks);
  }
}

}  // namespace weir::journal
