// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/opening.h"

#include <glog/logging.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/base/return_if_error.h"
#include "storage/journal/chain.h"
#include "storage/journal/legacy_frame.h"

namespace weir::journal {
namespace {

constexpr uint64_t kReadBytes = 1 << 20;

host::Task<Result<void>> WriteZeros(log::FilePointer file, uint64_t from, uint64_t to) {
  for (uint64_t at = from; at < to; at += kReadBytes) {
    Pieces zeros = {Bytes::FromString(std::string(std::min(kReadBytes, to - at), '\0'))};
    CO_RETURN_IF_ERROR(co_await log::WriteFile(file, at, std::move(zeros)));
  }
  co_return Result<void>();
}

host::Task<Result<void>> WriteSynced(log::FilePointer file, uint64_t at, std::string bytes) {
  Pieces pieces = {Bytes::FromString(std::move(bytes))};
  co_return co_await log::WriteFileSynced(file, at, std::move(pieces));
}

// One file's opening; lives in the frame of OpenFrames.
class Opening {
 public:
  Opening(host::Host host, std::string path, JournalOptions options)
      : host_(host), path_(std::move(path)), options_(options) {}

  host::Task<Result<Opened>> Run();

 private:
  // Returns whether an earlier opening has marked a loss.
  host::Task<bool> MarkLoss(bool has_lost);
  host::Task<Result<void>> Make();
  host::Task<Result<void>> FillNew(log::FilePointer file);
  host::Task<Result<void>> SyncName();
  host::Task<Result<std::vector<FileHead>>> ReadFileHeads();
  // Leaves `frames_` empty if the file has no frame, or nothing knows its id.
  host::Task<Result<void>> FindFrames();
  host::Task<Result<void>> FollowChain(FileHead head);
  void ReportCorruption() const;
  void Fold();
  host::Task<Result<void>> SecureNewest();
  host::Task<Result<void>> WriteFileHeads();
  host::Task<Result<void>> WriteCopy(std::string bytes);

  std::string copy_path() const { return path_ + kHeadCopySuffix; }
  bool is_short() const { return size_ < BytesAt(opened_.blocks); }
  bool is_head_intact() const { return head_ && head_->id == opened_.id; }

  host::Host host_;
  const std::string path_;
  const JournalOptions options_;
  Opened opened_;
  uint64_t size_ = 0;
  // As they were found.
  std::optional<FileHead> head_;
  std::optional<FileHead> copied_;
  bool is_copy_corrupt_ = false;
  std::deque<Frame> frames_;
  size_t corrupt_frames_ = 0;
};

host::Task<Result<Opened>> Opening::Run() {
  auto file = co_await log::OpenFile(host_.disk, path_, host::OpenMode::kWrite);
  if (!file && file.error().kind != Error::Kind::kNotFound) co_return std::unexpected(file.error());
  const bool exists = file.has_value();
  auto copy = co_await log::ReadWholeFile(host_.disk, copy_path());
  if (!copy && copy.error().kind != Error::Kind::kNotFound) co_return std::unexpected(copy.error());
  const bool has_copy = copy.has_value();
  copied_ = copy ? FileHead::Decode(copy->view()) : std::nullopt;
  is_copy_corrupt_ = has_copy && !copied_;
  if (exists) {
    opened_.file = std::move(*file);
    auto found = co_await FindFrames();
    if (!found) co_return std::unexpected(found.error().While("reading " + path_));
  }
  const bool is_first_start = head_ ? head_->format == FileHead::kLegacyFormat : !has_copy;
  bool has_lost = frames_.empty() ? exists || has_copy : opened_.has_lost_records;
  if (frames_.empty() && !has_lost && options_.later_folder != nullptr) {
    CO_ASSIGN_OR_RETURN(const auto names,
                        co_await host::Await<Result<std::vector<std::string>>>(
                            [&](auto done) { host_.disk.List("", std::move(done)); }));
    has_lost = std::ranges::count(names, options_.later_folder) > 0;
  }
  const bool is_marked = co_await MarkLoss(has_lost);
  if (frames_.empty()) {
    if (has_lost) {
      LOG(ERROR) << path_ << " is missing or unusable, and is replaced by an empty journal; "
                 << "batches that only it had must come from other replicas";
    }
    // The new file may need the space.
    if (exists)
      CO_RETURN_IF_ERROR(co_await log::TruncateFile(std::exchange(opened_.file, nullptr), 0));
    CO_RETURN_IF_ERROR(co_await Make());
    opened_.has_lost_records = has_lost;
  } else {
    ReportCorruption();
  }
  opened_.is_first_start = is_first_start;
  Fold();
  opened_.has_lost_records |= is_marked;
  auto secured = co_await SecureNewest();
  if (secured) secured = co_await WriteFileHeads();
  if (!secured) co_return std::unexpected(secured.error().While("syncing " + path_));
  co_return std::move(opened_);
}

// It precedes the writes that erase the evidence. On a full disk the journal must open without it.
host::Task<bool> Opening::MarkLoss(bool has_lost) {
  if (options_.loss_marker == nullptr) co_return false;
  const auto mode = has_lost ? host::OpenMode::kCreate : host::OpenMode::kRead;
  const auto marker = co_await log::OpenFile(host_.disk, options_.loss_marker, mode);
  if (marker && has_lost) std::ignore = co_await SyncName();
  co_return marker.has_value();
}

// The name appears when all that belongs to a new file is on stable storage.
host::Task<Result<void>> Opening::Make() {
  std::string fresh = path_ + ".new";
  auto file = co_await log::OpenFile(host_.disk, fresh, host::OpenMode::kCreateInPlace);
  if (!file) co_return std::unexpected(file.error());
  auto made = co_await FillNew(*file);
  if (!made) co_return std::unexpected(made.error().While("making " + fresh));
  CO_RETURN_IF_ERROR(co_await log::RenamePath(host_.disk, fresh, path_));
  CO_RETURN_IF_ERROR(co_await SyncName());
  CO_ASSIGN_OR_RETURN(opened_.file,
                      co_await log::OpenFile(host_.disk, path_, host::OpenMode::kWrite));
  co_return Result<void>();
}

host::Task<Result<void>> Opening::FillNew(log::FilePointer file) {
  size_ = std::min(options_.step_bytes, options_.bytes) / kBlockBytes * kBlockBytes;
  opened_ = {.id = host_.random.NextUuid(),
             .blocks = size_ / kBlockBytes - 1,
             .next_sequence = NextGeneration(0)};
  head_ = FileHead{opened_.id};
  FrameBuilder::Built first = FrameBuilder(0).Finish(
      {.sequence = 1, .needed = 1, .ring_blocks = opened_.blocks}, "", opened_.id);
  frames_.push_back(Frame::Decode(first.head, first.summary, "", opened_.id));
  first.pieces.insert(first.pieces.begin(), Bytes::FromString(head_->Encode()));
  CO_RETURN_IF_ERROR(co_await log::TruncateFile(file, 0));
  CO_RETURN_IF_ERROR(co_await log::WriteFile(file, 0, std::move(first.pieces)));
  CO_RETURN_IF_ERROR(co_await WriteZeros(file, BytesAt(1), size_));
  co_return co_await log::SyncFile(file);
}

host::Task<Result<void>> Opening::SyncName() {
  size_t slash = path_.rfind('/');
  std::string folder = slash == std::string::npos ? "" : path_.substr(0, slash);
  co_return co_await log::SyncFolderNames(host_.disk, folder);
}

// The ids to try, each from a place that never holds a client's bytes.
host::Task<Result<std::vector<FileHead>>> Opening::ReadFileHeads() {
  CO_ASSIGN_OR_RETURN(const Bytes front, co_await log::ReadFile(opened_.file, 0, BytesAt(1)));
  head_ = FileHead::Decode(front.view());
  if (head_ && head_->format > FileHead::kFormat) {
    co_return Fail(Error::Kind::kCorrupt, "a newer version of Weir wrote it; run that version");
  }
  std::vector<FileHead> heads;
  // A copy beside a legacy file may be from before that file was restored.
  const bool is_legacy = head_ && head_->format == FileHead::kLegacyFormat;
  if (copied_ && !is_legacy && !PLANTED_BUG("journal: the head's copy is not read")) {
    heads.push_back(*copied_);
  }
  if (head_) heads.push_back(*head_);
  if (heads.size() == 2 && heads[0].id == heads[1].id) {
    heads = {std::ranges::max(heads, {}, &FileHead::sequence)};
  }
  // The ring's first block always begins with a frame, which is all the copy that format 1 has.
  const auto id = FileIdOfLegacyFrame(front.view().substr(std::min(kBlockBytes, front.size())));
  if (id) heads.push_back({.id = *id});
  co_return heads;
}

host::Task<Result<void>> Opening::FindFrames() {
  CO_ASSIGN_OR_RETURN(size_, co_await log::SizeOfFile(opened_.file));
  CO_ASSIGN_OR_RETURN(const std::vector<FileHead> heads, co_await ReadFileHeads());
  for (size_t i = 0; i < heads.size() && frames_.empty(); ++i) {
    CO_RETURN_IF_ERROR(co_await FollowChain(heads[i]));
  }
  co_return Result<void>();
}

host::Task<Result<void>> Opening::FollowChain(FileHead head) {
  Chain chain(head);
  for (uint64_t first = 0; BytesAt(first) < size_; first += kReadBytes / kBlockBytes) {
    CO_ASSIGN_OR_RETURN(const Bytes window,
                        co_await log::ReadFile(opened_.file, BytesAt(first), kReadBytes));
    for (uint64_t at = 0; at < window.size(); at += kBlockBytes) {
      chain.Scan(first + at / kBlockBytes, window.view().substr(at, kBlockBytes));
    }
  }
  while (const std::optional<FrameHead> next = chain.Next()) {
    CO_ASSIGN_OR_RETURN(const Bytes bytes,
                        co_await log::ReadFile(opened_.file, BytesAt(next->position), next->bytes));
    chain.Add(*next, bytes.view());
  }
  opened_.id = head.id;
  opened_.blocks = std::max(std::max(size_, kBytesMin) / kBlockBytes - 1, chain.ring_blocks());
  opened_.next_sequence = chain.next_sequence();
  frames_ = chain.Take(opened_.blocks);
  corrupt_frames_ = chain.corrupt_frames();
  // The newest frames may have been in the part that a short file lacks.
  opened_.has_lost_records = chain.has_lost_records() ||
                             (is_short() && !PLANTED_BUG("journal: a short file goes unnoticed"));
  co_return Result<void>();
}

void Opening::ReportCorruption() const {
  std::string found;
  if (!is_head_intact()) found += "its header is bad; ";
  if (is_copy_corrupt_) found += "the copy of its header is bad; ";
  if (is_short()) found += "the file is too short; ";
  if (corrupt_frames_ > 0) found += "bad frames: " + std::to_string(corrupt_frames_) + "; ";
  if (found.empty() && !opened_.has_lost_records) return;
  LOG(WARNING) << path_ << " is corrupt: " << found
               << (opened_.has_lost_records ? "some records may be missing"
                                            : "all its records are still known")
               << ", and recovery continues with what is intact";
}

void Opening::Fold() {
  TailFold fold;
  for (const Frame& frame : frames_) {
    const Ticket before = opened_.newest;
    for (size_t i = 0; frame.records && i < frame.records->size(); ++i) {
      const Frame::Record& record = (*frame.records)[i];
      fold.Apply(record.head, record.position, ++opened_.newest);
    }
    // After a loss, even a frame without records has to be replaced: it refers to what is lost.
    const bool is_empty = opened_.newest == before && !opened_.has_lost_records;
    opened_.frames.push_back(
        {frame.head.sequence, frame.head.position, frame.head.blocks(), opened_.newest, is_empty});
  }
  opened_.tails = fold.Take();
  opened_.summary = frames_.back().summary;
}

// What was found may be in the page cache alone, where a sync that failed once leaves it for good:
// so the newest frame is written again. It also gets its summary back, because the torn frame that
// had the only copy is about to be overwritten.
host::Task<Result<void>> Opening::SecureNewest() {
  CO_RETURN_IF_ERROR(co_await WriteZeros(opened_.file, size_, BytesAt(opened_.blocks)));
  if (PLANTED_BUG("journal: what is found counts as synced")) co_return Result<void>();
  const Frame& newest = frames_.back();
  const uint64_t at = BytesAt(newest.head.position);
  CO_ASSIGN_OR_RETURN(const Bytes found,
                      co_await log::ReadFile(opened_.file, at, newest.head.blocks() * kBlockBytes));
  std::string bytes = found.ToString();
  bytes.replace(0, newest.summary.size(), newest.summary);
  CO_RETURN_IF_ERROR(co_await WriteSynced(opened_.file, at, std::move(bytes)));
  co_return co_await log::SyncFile(opened_.file);
}

// One at a time and a bad one first, so that a crash always leaves an intact one. This also turns
// a legacy file into one that older versions refuse, before it gets a frame that they would miss.
host::Task<Result<void>> Opening::WriteFileHeads() {
  const std::string bytes =
      FileHead{opened_.id, opened_.next_sequence, frames_.back().head.sequence}.Encode();
  const bool is_copy_first = is_head_intact();
  if (!is_copy_first) CO_RETURN_IF_ERROR(co_await WriteSynced(opened_.file, 0, bytes));
  if (auto copied = co_await WriteCopy(bytes); !copied) {
    if (copied.error().kind != Error::Kind::kFull) co_return copied;
    LOG(WARNING) << path_ << " has no copy of its header until the next start: " << copied.error();
  }
  if (is_copy_first) CO_RETURN_IF_ERROR(co_await WriteSynced(opened_.file, 0, bytes));
  co_return Result<void>();
}

host::Task<Result<void>> Opening::WriteCopy(std::string bytes) {
  CO_ASSIGN_OR_RETURN(
      const log::FilePointer file,
      co_await log::OpenFile(host_.disk, copy_path(), host::OpenMode::kCreateInPlace));
  CO_RETURN_IF_ERROR(co_await WriteSynced(file, 0, std::move(bytes)));
  co_return co_await SyncName();
}

}  // namespace

host::Task<Result<Opened>> OpenFrames(host::Host host, std::string path, JournalOptions options) {
  Opening opening(host, std::move(path), options);
  co_return co_await opening.Run();
}

}  // namespace weir::journal
