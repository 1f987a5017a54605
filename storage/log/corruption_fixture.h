// SPDX-License-Identifier: Apache-2.0
// A replica of a known list of batches, whose files a test corrupts.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "storage/journal/journal.h"
#include "storage/log/damage.h"
#include "storage/log/log.h"
#include "storage/log/log_fixture.h"

namespace weir::log {

// Batches as their leaders stamped them.
using History = std::vector<std::string>;
// Contents by path.
using Files = std::map<std::string, std::string>;

// Positions in a batch: the last byte of each field that its checksum omits, and one that it
// covers.
inline constexpr size_t kOffsetByte = 7;
inline constexpr size_t kLengthByte = 11;
inline constexpr size_t kEpochByte = 15;
inline constexpr size_t kRecordByte = 70;

// A batch of this size bypasses a replica's journal.
inline constexpr size_t kLargeBytes = 1000;

inline std::string PathOf(std::string_view name) {
  return std::string(kFolder) + "/" + std::string(name);
}

inline records::BatchHeader HeaderOf(std::string_view batch) {
  return records::ParseHeader(batch).value();
}

inline std::string Stamped(const Bytes& batch, int64_t offset, int epoch) {
  std::string stamped = batch.ToString();
  records::Stamp(stamped.data(), Offset(offset), LeaderEpoch(epoch));
  return stamped;
}

// One record, whose timestamp is its offset.
inline std::string BatchAt(int64_t offset, int epoch, const std::string& value) {
  records::BatchBuilder builder;
  builder.Add({offset}, std::nullopt, value);
  return Stamped(builder.Build(), offset, epoch);
}

// Batches of 100 bytes at every `step`th offset. Every fifth begins a leader epoch.
inline History EvenHistory(int count, int64_t step = 1) {
  History history;
  for (int i = 0; i < count; ++i) {
    history.push_back(BatchAt(i * step, 2 + (i / 5 * 4), std::string(32, 'v')));
  }
  return history;
}

// With EvenHistory, each segment has four batches.
inline LogOptions SmallSegments() { return {.roll = {.bytes = 400}}; }

enum class Stop : uint8_t { kClean, kKill, kPowerFailure };

struct Place {
  std::string path;
  size_t position = 0;
};

class Replica : public LogFixture {
 public:
  // It is neither open nor written yet.
  explicit Replica(History batches, LogOptions log_options = {}, Flush flush = Flush::kFiles,
                   uint64_t seed = 1)
      : LogFixture(log_options, seed, flush), history(std::move(batches)) {
    journal_options.backlog_bytes_max = kLargeBytes;
  }

  // Appends what the log lacks of the first `count` batches, and waits until each is durable.
  void Fill(size_t count = SIZE_MAX) {
    if (!log) Open();
    for (size_t i = 0; i < std::min(count, history.size()); ++i) {
      const records::BatchHeader header = HeaderOf(history[i]);
      if (header.base_offset < log->end()) continue;
      const auto appended =
          log->AppendAsFollower(Bytes::FromString(history[i]), header.leader_epoch);
      ASSERT_TRUE(appended) << appended.error();
      world.RunAll();
      ASSERT_EQ(log->durable(), header.end_offset());
    }
  }
  void StopBy(Stop stop) {
    if (stop == Stop::kPowerFailure) return Crash();
    if (stop == Stop::kClean) Close();
    if (stop == Stop::kClean && journal) {
      EXPECT_TRUE(Wait<Result<void>>([&](auto done) { journal->Close(std::move(done)); }));
    }
    log.reset();
    journal.reset();
    world.RunAll();
  }
  void FillAndStop(Stop stop = Stop::kClean) {
    Fill();
    StopBy(stop);
  }
  // As a node does that knows how it has stopped. Open shows what the log notices by itself.
  Result<void> OpenAfter(Stop stop) {
    ASSIGN_OR_RETURN(journal, Wait<Result<std::unique_ptr<journal::Journal>>>([&](auto done) {
                       journal::OpenJournal(world.host(), "journal", journal_options,
                                            std::move(done));
                     }));
    const InDirectory in{.journal = journal.get(),
                         .partition = id,
                         .has_crashed = stop != Stop::kClean,
                         .has_page_cache = stop != Stop::kPowerFailure};
    ASSIGN_OR_RETURN(log, Wait<Result<std::unique_ptr<Log>>>([&](auto done) {
                       log::OpenLog(world.host(), kFolder, options, &events, in, std::move(done));
                     }));
    return {};
  }

  Files files() {
    Files all;
    for (const std::string& path : world.Paths()) {
      if (path.starts_with("journal") || path.starts_with(PathOf("")))
        all[path] = *world.Find(path);
    }
    return all;
  }
  void Load(const Files& all) {
    world.MakeFolder(kFolder, [](const Result<void>&) {});
    for (const auto& [path, bytes] : all) Put(path, bytes);
    for (const char* folder : {"", "topics"}) world.SyncFolder(folder, [](const Result<void>&) {});
    world.RunAll();
  }
  void Remove(const std::string& path) {
    ASSERT_NE(world.Find(path), nullptr) << path;
    world.Remove(path, [](const Result<void>&) {});
    world.SyncFolder(kFolder, [](const Result<void>&) {});
    world.RunAll();
  }
  // The batch must be intact. A record of an earlier batch may contain a copy of it.
  Place PlaceOf(size_t batch) {
    Place place;
    for (const std::string& path : world.Paths()) {
      if (!path.ends_with(".log")) continue;
      const size_t position = world.Find(path)->rfind(history.at(batch));
      if (position != std::string::npos) place = {path, position};
    }
    EXPECT_NE(place.path, "") << "no segment has batch " << batch;
    return place;
  }
  void Edit(const std::string& path, const std::function<void(std::string&)>& edit) {
    ASSERT_NE(world.Find(path), nullptr) << path;
    std::string bytes = *world.Find(path);
    edit(bytes);
    Put(path, bytes);
  }
  void Flip(size_t batch, size_t byte = kRecordByte, unsigned bit = 0) {
    const Place place = PlaceOf(batch);
    Edit(place.path, [&](std::string& bytes) {
      bytes.at(place.position + byte) ^= static_cast<char>(1U << bit);
    });
  }
  void ZeroHeader(size_t batch) {
    const Place place = PlaceOf(batch);
    Edit(place.path, [&](std::string& bytes) {
      bytes.replace(place.position, records::kHeaderBytes, records::kHeaderBytes, '\0');
    });
  }
  // The file then ends `bytes` into the batch.
  void Shorten(size_t batch, size_t bytes = 0) {
    const Place place = PlaceOf(batch);
    Edit(place.path, [&](std::string& file) { file.resize(place.position + bytes); });
  }

  // What a consumer gets, with one character for each batch:
  //   .  the batch                    _  it is below the log start offset
  //   x  an error, which is reported  -  it is beyond the log end offset
  //   ?  an error, which is not       !  something else: the log has lied
  std::string Reads() {
    std::string reads;
    for (size_t i = 0; i < history.size(); ++i) reads += ReadOf(i);
    return log->end() > HeaderOf(history.back()).end_offset() ? reads + "!" : reads;
  }
  // The same from damages() alone, without a read.
  std::string Reports() const {
    std::string reports;
    for (const std::string& batch : history) {
      const records::BatchHeader header = HeaderOf(batch);
      const bool is_reported = IsReported(header.base_offset, header.end_offset());
      reports += OutsideOf(header).value_or(is_reported ? 'x' : '.');
    }
    return reports;
  }
  // Where in a gap an epoch begins is not known.
  bool HasAllEpochs() const {
    return std::ranges::all_of(history, [&](const std::string& batch) {
      const records::BatchHeader header = HeaderOf(batch);
      return log->epochs().EpochAt(header.base_offset) == header.leader_epoch &&
             log->epochs().EpochAt(header.last_offset()) == header.leader_epoch;
    });
  }
  std::string intact() const { return std::string(history.size(), '.'); }

  // Answers as the healer does: with the first of `peers` that can.
  Result<void> RepairFromAny(const std::vector<Replica*>& peers) {
    return Repair([&](Offset from, Offset to) {
      Result<Bytes> read = Fail(Error::Kind::kCorrupt, "they have fewer offsets");
      for (Replica* peer : peers) {
        if (read || peer == this || to > peer->log->written()) continue;
        read = peer->Read(from.value(), to.value());
      }
      return read;
    });
  }
  // Repairs and refills it from an intact replica, and expects that to outlast a crash.
  void ExpectHeals() {
    Replica peer(history);
    peer.Fill();
    const auto repaired = RepairFrom(peer);
    ASSERT_TRUE(repaired) << repaired.error();
    Fill();
    EXPECT_EQ(Reads(), intact());
    Crash();
    ASSERT_NO_FATAL_FAILURE(Open());
    Scrub();
    EXPECT_EQ(Reads(), intact());
    EXPECT_TRUE(log->damages().empty());
    EXPECT_TRUE(HasAllEpochs()) << log->epochs();
  }

  History history;

 private:
  std::optional<char> OutsideOf(const records::BatchHeader& header) const {
    if (header.end_offset() <= log->start()) return '_';
    if (header.base_offset >= log->end()) return '-';
    return std::nullopt;
  }
  bool IsReported(Offset from, Offset to) const {
    return std::ranges::any_of(log->damages(), [&](const Damage& damage) {
      return damage.from <= std::max(from, log->start()) && to <= damage.to;
    });
  }
  char ReadOf(size_t batch) {
    const records::BatchHeader header = HeaderOf(history[batch]);
    if (const auto outside = OutsideOf(header)) return *outside;
    // A consumer arrives from the batch before, across any gap, and asks for several batches.
    const Offset behind = batch == 0 ? Offset(0) : HeaderOf(history[batch - 1]).end_offset();
    auto read = Read(std::max(behind, log->start()).value(), log->end().value(), 350);
    if (!read && behind < header.base_offset) {
      read = Read(header.base_offset.value(), log->end().value(), 350);
    }
    if (!read) return IsReported(header.base_offset, header.end_offset()) ? 'x' : '?';
    std::string expected = history[batch];
    while (expected.size() < read->size() && ++batch < history.size()) expected += history[batch];
    return read->view() == expected ? '.' : '!';
  }
};

}  // namespace weir::log
