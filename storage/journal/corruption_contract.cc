// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/corruption_contract.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/journal/frame.h"
#include "storage/journal/journal.h"
#include "storage/journal/journal_fixture.h"
#include "storage/journal/ring.h"
#include "storage/journal/tail.h"

namespace weir::journal {
namespace {

constexpr int kPartitions = 3;
constexpr size_t kSectorBytes = 512;
constexpr size_t kNever = std::numeric_limits<size_t>::max();

std::string RandomText(std::mt19937_64& random, size_t size) {
  std::string text(size, '\0');
  for (char& each : text) each = static_cast<char>(random());
  return text;
}

// What a journal was told, and which write committed it.
struct History {
  struct Record {
    int partition = 0;
    Ticket ticket;
    // The epoch is the record's index. A Forget has no length.
    Extent extent;
    std::string batch;
    size_t write = kNever;
    bool is_released = false;
  };
  struct Write {
    size_t at = 0;
    std::string before;
    std::string after;
  };

  std::vector<Record> records;
  std::vector<Write> writes;
  std::string file;
  std::string head_copy;
};

class Workload final : public StreamEvents {
 public:
  explicit Workload(uint64_t seed) : random_(seed), t_(seed), releases_(seed % 2 == 0) {}

  History Run() {
    t_.Open();
    history_.file = t_.file();
    for (int i = 0; i < kPartitions; ++i) streams_[i] = t_.journal->Attach(PartitionOf(i), this);
    for (uint64_t rounds = 6 + random_() % 25; rounds > 0; --rounds) {
      for (uint64_t calls = 1 + random_() % 4; calls > 0; --calls) CallOne();
      Settle();
    }
    if (random_() % 2 == 0) t_.world.Advance(kIdle);
    Settle();
    history_.head_copy = t_.head_copy();
    streams_ = {};
    return std::move(history_);
  }

  void OnCommitted(Ticket last) override { committed_ = std::max(committed_, last); }
  void OnSyncWanted() override {
    if (!releases_) return;
    for (int i = 0; i < kPartitions; ++i) Release(i);
  }
  void OnFailed(const Error& error) override { LOG(FATAL) << error; }

 private:
  void CallOne() {
    const int partition = static_cast<int>(random_() % kPartitions);
    Stream& stream = *streams_[partition];
    Offset& end = ends_[partition];
    const uint64_t choice = random_() % 10;
    const LeaderEpoch epoch(static_cast<int32_t>(history_.records.size()));
    const auto length = static_cast<uint32_t>(16 + random_() % (choice == 9 ? 6000 : 700));
    History::Record record{.partition = partition, .extent = {0, length, end, end + 1, epoch}};
    if (choice == 0 || (choice == 2 && partition == 0)) {
      record.extent.length = 0;
      // A log syncs its segments before it forgets.
      Release(partition);
      stream.Forget();
      end = Offset(end.value() / 2);
    } else if (choice == 1) {
      record.extent.checksum = ~length;
      stream.AppendIdentifier(record.extent);
      ++end;
    } else {
      record.batch = RandomText(random_, length);
      CHECK(stream.Append(end, end + 1, epoch, {Bytes::FromString(record.batch)}));
      ++end;
    }
    record.ticket = stream.newest();
    history_.records.push_back(std::move(record));
  }

  void Release(int partition) {
    streams_[partition]->Synced(streams_[partition]->newest());
    for (History::Record& record : history_.records) {
      if (record.partition == partition) record.is_released = true;
    }
  }

  void Settle() {
    while (t_.world.RunOne()) {
      if (t_.journal->frames() > history_.writes.size()) NoteWrite();
    }
  }

  void NoteWrite() {
    const std::string& file = t_.file();
    const size_t differs = std::ranges::mismatch(file, history_.file).in1 - file.begin();
    const size_t at = differs / kBlockBytes * kBlockBytes;
    const auto head = FrameHead::Decode(file.substr(at), FileHead::Decode(file).value().id);
    const size_t size = head.value().blocks() * kBlockBytes;
    for (History::Record& record : history_.records) {
      if (record.write == kNever && record.ticket <= committed_) {
        record.write = history_.writes.size();
      }
    }
    history_.writes.push_back({at, history_.file.substr(at, size), file.substr(at, size)});
    history_.file = file;
  }

  std::mt19937_64 random_;
  JournalFixture t_;
  // Otherwise the ring fills up.
  const bool releases_;
  std::array<std::unique_ptr<Stream>, kPartitions> streams_;
  std::array<Offset, kPartitions> ends_;
  Ticket committed_;
  History history_;
};

// One opening of a corrupt copy of the file.
class Trial final : public StreamEvents {
 public:
  Trial(const History& history, std::string file) : history_(history), file_(std::move(file)) {}

  std::string Fault() {
    t_.Put(kPath, file_);
    t_.Put(kHeadCopyPath, history_.head_copy);
    if (auto opened = t_.TryOpen(); !opened) return opened.error().message;
    std::string fault = FaultOfTails();
    if (fault.empty()) fault = t_.journal->has_lost_records() ? FaultOfLoss() : FaultOfNoLoss();
    return fault.empty() ? FaultOfLaterWrites() : fault;
  }

  void OnCommitted(Ticket /*last*/) override {}
  void OnSyncWanted() override {}
  void OnFailed(const Error& error) override { LOG(FATAL) << error; }

 private:
  // Every extent is a committed record, and has a copy exactly if the file still has its batch.
  std::string FaultOfTails() {
    for (int partition = 0; partition < kPartitions; ++partition) {
      Offset end;
      for (const Extent& extent : t_.journal->TailOf(PartitionOf(partition))) {
        const auto index = static_cast<size_t>(extent.epoch.value());
        const History::Record& record = history_.records.at(index);
        Extent told = record.extent;
        told.position = extent.position;
        told.has_copy = HasCopy(record);
        if (record.partition != partition || record.write == kNever || extent != told) {
          return Concat("record ", index, " is not as it was committed");
        }
        if (extent.has_copy && t_.Read(extent) != record.batch) return "a copy is wrong";
        if (extent.base < std::exchange(end, extent.end)) return "extents overlap";
        found_[index] = extent;
      }
    }
    return "";
  }

  // A loss needs a cause, and spares the frames that are intact.
  std::string FaultOfLoss() const {
    bool has_cause = is_short();
    for (size_t i = 1; i < history_.writes.size(); ++i) has_cause |= IsHit(i - 1) && IsHit(i);
    if (!has_cause) return "records are lost although every frame has an intact summary";
    for (size_t i = 0; i < history_.records.size(); ++i) {
      const size_t write = history_.records[i].write;
      if (IsNeeded(i, kNever) && write != kNever && !IsHit(write) && !found_.contains(i)) {
        return Concat("record ", i, " is missing although its frame is intact");
      }
    }
    return "";
  }

  // Only corrupt writes at the very end may be taken for torn, and the last one must be.
  std::string FaultOfNoLoss() const {
    if (is_short()) return "a short file reports no loss";
    size_t writes = history_.writes.size();
    const bool is_torn = std::ranges::any_of(history_.records, [&](const auto& record) {
      return record.write == writes - 1 && !record.batch.empty() && !HasCopy(record);
    });
    if (is_torn) --writes;
    while (!IsStateAfter(writes)) {
      if (writes == 0 || !IsHit(--writes)) return "the tails are not what was committed";
    }
    return "";
  }

  bool IsStateAfter(size_t writes) const {
    for (size_t i = 0; i < history_.records.size(); ++i) {
      const bool is_committed = history_.records[i].write < writes;
      const bool is_wrong = found_.contains(i) ? !is_committed || IsForgotten(i, writes)
                                               : is_committed && IsNeeded(i, writes);
      if (is_wrong) return false;
    }
    return true;
  }

  // The journal fills up without overwriting anything that it found, and finds that again.
  std::string FaultOfLaterWrites() {
    auto stream = t_.journal->Attach(PartitionOf(kPartitions), this);
    for (Offset end; end < Offset(16); ++end) {
      stream->Append(end, end + 1, LeaderEpoch(1), {Bytes::FromString(std::string(3000, 'x'))});
      t_.world.RunAll();
    }
    stream.reset();
    t_.journal.reset();
    t_.world.Crash();
    if (auto opened = t_.TryOpen(); !opened) return opened.error().message;
    const auto before = std::exchange(found_, {});
    const std::string fault = FaultOfTails();
    return fault.empty() && found_ != before ? "the next opening finds other tails" : fault;
  }

  bool is_short() const { return file_.size() < history_.file.size(); }

  bool HasCopy(const History::Record& record) const {
    if (record.batch.empty() || record.write == kNever) return false;
    const History::Write& write = history_.writes[record.write];
    return Has(write.at + write.after.find(record.batch), record.batch);
  }
  // The write was intact until the file was corrupted.
  bool IsHit(size_t index) const {
    const History::Write& write = history_.writes[index];
    return history_.file.compare(write.at, write.after.size(), write.after) == 0 &&
           !Has(write.at, write.after);
  }
  bool Has(size_t at, const std::string& bytes) const {
    return at <= file_.size() && file_.compare(at, bytes.size(), bytes) == 0;
  }

  bool IsForgotten(size_t index, size_t writes) const {
    for (size_t i = index; i < history_.records.size(); ++i) {
      const History::Record& later = history_.records[i];
      const bool is_forget = later.extent.length == 0 && later.write < writes;
      if (is_forget && later.partition == history_.records[index].partition) return true;
    }
    return false;
  }
  bool IsNeeded(size_t index, size_t writes) const {
    return !history_.records[index].is_released && !IsForgotten(index, writes);
  }

  const History& history_;
  const std::string file_;
  JournalFixture t_;
  // By the record's index.
  std::map<size_t, Extent> found_;
};

// Tries corruptions until one shows a fault.
class Trials {
 public:
  explicit Trials(uint64_t seed) : random_(seed), history_(Workload(seed).Run()) {}

  std::string Fault() {
    Try("nothing", 0, history_.file);
    for (size_t at = 0; at < history_.file.size(); at += kSectorBytes) CorruptSector(at);
    for (const History::Write& write : history_.writes) {
      if (history_.file.compare(write.at, write.after.size(), write.after) == 0) Misplace(write);
    }
    for (size_t i = 1; i < history_.writes.size(); ++i) {
      const History::Write& first = history_.writes[i - 1];
      const History::Write& second = history_.writes[i];
      const std::string file = With(history_.file, first.at, std::string(kSectorBytes, '\0'));
      Try("two lost heads", first.at, With(file, second.at, std::string(kBlockBytes, '\0')));
    }
    return fault_;
  }

 private:
  void CorruptSector(size_t at) {
    const std::string& file = history_.file;
    const size_t flipped = at + random_() % kSectorBytes;
    const size_t other = random_() % (file.size() / kSectorBytes) * kSectorBytes;
    const size_t run = kBlockBytes * (1 + random_() % 4);
    Try("a flipped bit", flipped, With(file, flipped, {static_cast<char>(file[flipped] ^ 1)}));
    Try("a zeroed sector", at, With(file, at, std::string(kSectorBytes, '\0')));
    Try("a random sector", at, With(file, at, RandomText(random_, kSectorBytes)));
    Try("another sector", at, With(file, at, file.substr(other, kSectorBytes)));
    Try("zeroed blocks", at, With(file, at, std::string(run, '\0')));
    Try("the end of the file", at, file.substr(0, at));
  }

  void Misplace(const History::Write& write) {
    const std::string lost = With(history_.file, write.at, write.before);
    Try("a lost write", write.at, lost);
    for (size_t at = 0; at < lost.size(); at += kBlockBytes) {
      Try("a misdirected write", at, With(lost, at, write.after));
      Try("a repeated write", at, With(history_.file, at, write.after));
    }
  }

  static std::string With(std::string file, size_t at, const std::string& bytes) {
    const size_t size = std::min(bytes.size(), file.size() - at);
    return file.replace(at, size, bytes, 0, size);
  }

  void Try(const char* corruption, size_t at, std::string file) {
    if (!fault_.empty()) return;
    const std::string fault = Trial(history_, std::move(file)).Fault();
    if (!fault.empty()) fault_ = Concat("with ", corruption, " at byte ", at, ", ", fault);
  }

  std::mt19937_64 random_;
  const History history_;
  std::string fault_;
};

}  // namespace

std::string FaultOfCorruption(uint64_t seed) {
  // Nearly every opening would log a line.
  const auto level = std::exchange(FLAGS_minloglevel, google::GLOG_FATAL);
  std::string fault = Trials(seed).Fault();
  FLAGS_minloglevel = level;
  return fault;
}

}  // namespace weir::journal
