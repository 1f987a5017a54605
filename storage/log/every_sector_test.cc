// SPDX-License-Identifier: Apache-2.0
// Corrupts every sector of every file of a small log in every way, first on one replica and then on
// three at once.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/log/checkpoint.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/log.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr size_t kSectorBytes = 512;
// Each frame of these journals has one block.
constexpr size_t kFrameBytes = 4096;

struct Shape {
  const char* name;
  Stop stop;
  bool ends_large = false;
  bool has_gaps = false;

  friend std::ostream& operator<<(std::ostream& out, const Shape& shape) {
    return out << shape.name;
  }
};

// Three segments and five leader epochs, with an idempotent producer and aborted transactions.
History MixedHistory(const Shape& shape) {
  const int count = shape.ends_large ? 42 : 44;
  History history;
  int64_t offset = 0;
  for (int i = 0; i < count; ++i) {
    const bool is_large = i == 22 || i == 27 || i == 37 || i == 38 || i == 41;
    const int64_t producer = i % 10 == 3 ? 1 : 2;
    records::BatchBuilder builder;
    for (int k = 0; k <= i % 2; ++k) {
      builder.Add({i}, std::nullopt, std::string(is_large ? kLargeBytes / (1 + (i % 2)) : 40, 'v'));
    }
    builder.SetProducer(ProducerId(producer), ProducerEpoch(0), static_cast<int32_t>(offset));
    if (producer == 1 && i < 40) builder.SetAttributes(records::kTransactionalBit);
    Bytes batch = builder.Build();
    if (i % 10 == 6) batch = records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, false}, {i});
    history.push_back(Stamped(batch, offset, 1 + ((i + 2) / 10)));
    offset = HeaderOf(history.back()).end_offset().value() + (shape.has_gaps ? i % 3 : 0);
  }
  return history;
}

struct Corruption {
  std::string name;
  std::string path;
  // Nothing if the file is missing.
  std::optional<std::string> bytes;

  void ApplyTo(Files& files) const {
    files.erase(path);
    if (bytes) files[path] = *bytes;
  }
};

// The next file with the same extension, or else the next file.
const std::string& SiblingOf(const Files& files, const std::string& path) {
  const std::string extension = path.substr(std::min(path.rfind('.'), path.size()));
  auto other = files.find(path);
  do {
    if (++other == files.end()) other = files.begin();
  } while (!other->first.ends_with(extension));
  return other->first != path ? other->second : files.begin()->second;
}

// Passes each corruption of one sector to `visit`. A journal's unused sectors are left out.
template <class Visit>
void CorruptSector(const Files& files, const std::string& path, size_t at, Visit visit) {
  const std::string& file = files.at(path);
  const std::string sector = file.substr(at, kSectorBytes);
  if (path.starts_with("journal") && sector.find_first_not_of('\0') == std::string::npos) return;
  const auto overwrite = [&](const char* kind, std::string bytes) {
    bytes.resize(sector.size());
    if (bytes == sector) return;
    visit({Concat(kind, " at ", at, " of ", path), path,
           std::string(file).replace(at, bytes.size(), bytes)});
  };
  std::mt19937_64 random(at + file.size());
  std::string bytes = sector;
  bytes[random() % (std::min(sector.find_last_not_of('\0'), sector.size() - 1) + 1)] ^=
      static_cast<char>(1U << (random() % 8));
  overwrite("a flipped bit", bytes);
  overwrite("zeros", "");
  for (char& byte : bytes) byte = static_cast<char>(random());
  overwrite("random bytes", bytes);
  const size_t stride = path == "journal" ? kFrameBytes : kSectorBytes;
  overwrite("another sector",
            file.substr(at >= stride ? at - stride : std::min(stride, file.size())));
  const std::string& sibling = SiblingOf(files, path);
  overwrite("another file's sector", sibling.substr(at < sibling.size() ? at : 0));
  visit({Concat("the end at ", at, " of ", path), path, file.substr(0, at)});
}

class EverySector : public testing::TestWithParam<Shape> {
 protected:
  EverySector() : history_(MixedHistory(GetParam())), intact_(NewReplica()) {
    FLAGS_minloglevel = google::GLOG_FATAL;
    intact_->Fill();
    const auto stopped = NewReplica();
    stopped->Fill();
    for (size_t i = 0; i < history_.size(); ++i) places_.push_back(stopped->PlaceOf(i));
    stopped->StopBy(GetParam().stop);
    files_ = stopped->files();
    for (const auto& [path, file] : files_) {
      corruptions_.push_back({"no " + path, path, std::nullopt});
      for (size_t at = 0; at < file.size(); at += kSectorBytes) {
        CorruptSector(files_, path, at,
                      [&](Corruption each) { corruptions_.push_back(std::move(each)); });
      }
    }
  }
  ~EverySector() override { FLAGS_minloglevel = log_level_; }

  std::unique_ptr<Replica> NewReplica() const {
    const LogOptions options{.roll = {.bytes = 4600},
                             .index_interval_bytes = 600,
                             .has_other_replicas = true,
                             .compacted = GetParam().has_gaps,
                             .recovery_bytes = 7000,
                             .topic = TopicId(Uuid::FromRandom(1, 1))};
    return std::make_unique<Replica>(history_, options, Flush::kJournal);
  }

  bool Has(const Files& files, size_t batch) const {
    const auto file = files.find(places_[batch].path);
    return file != files.end() && file->second.size() >= places_[batch].position &&
           file->second.compare(places_[batch].position, history_[batch].size(), history_[batch]) ==
               0;
  }

  // Nothing but its identifier tells whether the last batch really follows a gap.
  bool IsUnverifiable(const Files& files, size_t batch) const {
    return GetParam().has_gaps && batch + 1 == history_.size() &&
           HasCorrupt(files, IdentifiersOf(places_[batch].path));
  }

  // The only cases in which the log becomes shorter. Returns how many batches it may be left with.
  size_t BatchesMin(const Corruption& corruption, const Files& files) const {
    const size_t last = history_.size() - 1;
    // The journal learns of a batch that has bypassed it only with its next write.
    if (GetParam().stop != Stop::kClean && GetParam().ends_large && !Has(files, last)) return last;
    if (IsUnverifiable(files, last) && GetParam().ends_large && GetParam().stop != Stop::kClean)
      return last;
    if (corruption.path != "journal") return history_.size();
    // A power failure has left batches only in the journal, which then loses its newest frames.
    const std::string& journal = files_.at("journal");
    const std::string left = corruption.bytes.value_or("");
    const size_t newest = journal.find(history_[last]) / kFrameBytes * kFrameBytes;
    if (left.size() == journal.size()) {
      const bool hits_newest = newest < left.size() && left.substr(newest, kFrameBytes) !=
                                                           journal.substr(newest, kFrameBytes);
      return hits_newest && !Has(files, last) ? last : history_.size();
    }
    size_t synced = 0;
    while (synced < history_.size() && Has(files, synced)) ++synced;
    return synced;
  }

  void ExpectOnlyCorruptBatchesAreLost(const std::string& reads, const Corruption& corruption,
                                       const Files& files) const {
    std::string allowed = reads;
    const size_t batches_min = BatchesMin(corruption, files);
    for (size_t i = 0; i < history_.size(); ++i) {
      const bool has_held_it = corruption.path == places_[i].path || corruption.path == "journal";
      const bool may_be_corrupt = has_held_it && !Has(files, i);
      if (reads[i] == '-' ? i < batches_min : reads[i] != 'x' || !may_be_corrupt) allowed[i] = '.';
    }
    EXPECT_EQ(reads, allowed);
  }

  static std::vector<AbortedTransaction> AbortedIn(Replica& replica) {
    return replica
        .Wait<Result<std::vector<AbortedTransaction>>>([&](auto done) {
          replica.log->FindAborted(Offset(0), replica.log->end(), std::move(done));
        })
        .value_or(std::vector<AbortedTransaction>());
  }

  // A repaired log asks to be opened again if it must rebuild its producer state.
  void ExpectAllIsBack(Replica& replica) {
    replica.Fill();
    EXPECT_EQ(replica.Reads(), replica.intact());
    replica.Upkeep(0);
    replica.Crash();
    ASSERT_NO_FATAL_FAILURE(replica.Open());
    replica.Scrub();
    EXPECT_EQ(replica.Reads(), replica.intact());
    const Log& log = *replica.log;
    EXPECT_TRUE(log.damages().empty());
    EXPECT_TRUE(replica.HasAllEpochs()) << log.epochs();
    EXPECT_EQ(log.ProducerBatches(), intact_->log->ProducerBatches());
    EXPECT_EQ(log.transactions().StableEnd(log.end()), log.end());
    EXPECT_EQ(AbortedIn(replica), AbortedIn(*intact_));
  }

  void ExpectSurvives(const Corruption& corruption, bool scrubs_first) {
    SCOPED_TRACE(corruption.name);
    Files files = files_;
    corruption.ApplyTo(files);
    const auto replica = NewReplica();
    replica->Load(files);
    const auto opened = replica->OpenAfter(GetParam().stop);
    ASSERT_TRUE(opened) << opened.error();
    if (scrubs_first) replica->Scrub();
    const std::string reports = replica->Reports();
    const std::string reads = replica->Reads();
    if (scrubs_first) EXPECT_EQ(reports, reads);
    ExpectOnlyCorruptBatchesAreLost(reads, corruption, files);
    if (reads.ends_with('-')) EXPECT_TRUE(replica->log->is_end_unverified());
    replica->Scrub();
    const auto repaired = replica->RepairFrom(*intact_);
    ASSERT_TRUE(repaired) << repaired.error();
    ExpectAllIsBack(*replica);
  }

  bool HasCorrupt(const Files& files, const std::string& path) const {
    return !files.contains(path) || files.at(path) != files_.at(path);
  }
  static std::string IdentifiersOf(const std::string& segment) {
    return segment.substr(0, segment.rfind('.')) + ".batchindex";
  }

  // Without the checkpoint and its identifiers, a segment that is short looks compacted, and a
  // first one that is missing looks deleted.
  bool HasLostEveryTrace(const Files& files) const {
    return HasCorrupt(files, PathOf(kCheckpointName)) &&
           std::ranges::any_of(places_, [&](const Place& place) {
             const std::string identifiers = IdentifiersOf(place.path);
             if (!GetParam().has_gaps) {
               return place.path == places_[0].path && !files.contains(place.path) &&
                      !files.contains(identifiers);
             }
             return HasCorrupt(files, identifiers) &&
                    (!files.contains(place.path) || files.at(place.path).size() <= place.position);
           });
  }
  // Without the journal, recovery takes a corrupt batch of the last segment for a torn one.
  bool MayBeCutOff(const Files& files, size_t batch) const {
    if (GetParam().stop == Stop::kClean || !HasCorrupt(files, "journal")) return false;
    for (size_t i = 0; i < batch; ++i) {
      if (places_[i].path == places_.back().path && !Has(files, i)) return true;
    }
    return false;
  }
  // A corrupt batch without an identifier hides those behind it. A repair finds them again, unless
  // gaps make their positions differ, or the checkpoint was lost with their leader epochs.
  bool HasFindable(const Files& files, size_t batch) const {
    const std::string& segment = places_[batch].path;
    const bool may_be_hidden =
        (GetParam().has_gaps || HasCorrupt(files, PathOf(kCheckpointName))) &&
        HasCorrupt(files, segment) && HasCorrupt(files, IdentifiersOf(segment));
    return Has(files, batch) && !may_be_hidden && !MayBeCutOff(files, batch) &&
           !IsUnverifiable(files, batch);
  }

  // Up to twelve corruptions for each replica, which leave one intact copy of every batch.
  std::vector<Files> DrawThree(std::mt19937_64& random, std::string* names) const {
    std::vector<Files> three(3, files_);
    for (size_t draw = 0; draw < 36; ++draw) {
      // The journal has the most sectors, and would otherwise get most of them.
      size_t index = random() % corruptions_.size();
      while (corruptions_[index].path.starts_with("journal") && random() % 4 != 0)
        index = random() % corruptions_.size();
      const Corruption& corruption = corruptions_[index];
      Files& files = three[draw % 3];
      const Files before = files;
      corruption.ApplyTo(files);
      const auto has_journal = [&](const Files& each) { return !HasCorrupt(each, "journal"); };
      bool keeps_all = !HasLostEveryTrace(files);
      for (size_t i = 0; i < history_.size(); ++i) {
        const auto has = [&](const Files& each) { return HasFindable(each, i); };
        keeps_all &= std::ranges::any_of(three, has) ||
                     (!Has(files_, i) && std::ranges::any_of(three, has_journal));
      }
      if (keeps_all) *names += Concat("\n  replica ", draw % 3, ": ", corruption.name);
      if (!keeps_all) files = before;
    }
    return three;
  }

  // A follower whose log has become shorter fetches what any other replica can read.
  static void CatchUp(Replica& replica, const std::vector<Replica*>& peers) {
    for (Replica* peer : peers) {
      while (replica.log->end() < peer->log->end()) {
        const auto read = peer->Read(replica.log->end().value(), peer->log->end().value());
        if (!read || read->empty()) break;
        ASSERT_TRUE(replica.log->AppendAsFollower(*read, LeaderEpoch(9)));
        replica.world.RunAll();
      }
    }
  }

  void ExpectThreeHeal(uint64_t seed) {
    std::mt19937_64 random(seed);
    std::string names = Concat("seed ", seed);
    std::vector<std::unique_ptr<Replica>> replicas;
    std::vector<Replica*> peers;
    const std::vector<Files> three = DrawThree(random, &names);
    SCOPED_TRACE(names);
    for (const Files& files : three) {
      Replica& replica = *replicas.emplace_back(NewReplica());
      replica.Load(files);
      const auto opened = replica.OpenAfter(GetParam().stop);
      ASSERT_TRUE(opened) << opened.error();
      const std::string reads = replica.Reads();
      ASSERT_EQ(reads.find_first_not_of(".x-"), std::string::npos) << reads;
      if (reads.ends_with('-')) EXPECT_TRUE(replica.log->is_end_unverified()) << reads;
      peers.push_back(&replica);
    }
    for (int round = 0; round < 6; ++round) {
      for (Replica* replica : peers) {
        replica->Scrub();
        if (replica->RepairFromAny(peers)) EXPECT_TRUE(replica->log->damages().empty());
        CatchUp(*replica, peers);
      }
    }
    for (Replica* replica : peers) ASSERT_EQ(replica->Reads(), replica->intact());
    for (Replica* replica : peers) ExpectAllIsBack(*replica);
  }

  const int log_level_ = FLAGS_minloglevel;
  const History history_;
  const std::unique_ptr<Replica> intact_;
  std::vector<Place> places_;
  Files files_;
  std::vector<Corruption> corruptions_;
};

TEST_P(EverySector, OfOneReplicaCostsOnlyItsOwnBatchesUntilTheRepair) {
  ASSERT_EQ(intact_->log->ClosedSegments().size(), 2U);
  ASSERT_EQ(AbortedIn(*intact_).size(), 4U);
  // Some batches are then only in the journal.
  const bool is_torn = GetParam().stop == Stop::kPowerFailure && !GetParam().ends_large;
  ASSERT_EQ(Has(files_, history_.size() - 1), !is_torn);
  for (const Corruption& corruption : corruptions_) {
    for (const bool scrubs_first : {false, true}) ExpectSurvives(corruption, scrubs_first);
  }
}

TEST_P(EverySector, OfThreeReplicasHealsWhileEachBatchHasOneIntactCopy) {
  for (uint64_t seed = 1; seed <= 120; ++seed) ExpectThreeHeal(seed);
}

constexpr Shape kShapes[] = {
    {.name = "CleanStop", .stop = Stop::kClean, .ends_large = true},
    {.name = "CleanStopWithGaps", .stop = Stop::kClean, .has_gaps = true},
    {.name = "Kill", .stop = Stop::kKill},
    {.name = "KillWithGapsAfterLargeBatch",
     .stop = Stop::kKill,
     .ends_large = true,
     .has_gaps = true},
    {.name = "PowerFailureWithGaps", .stop = Stop::kPowerFailure, .has_gaps = true},
    {.name = "PowerFailureAfterLargeBatch", .stop = Stop::kPowerFailure, .ends_large = true},
};

INSTANTIATE_TEST_SUITE_P(After, EverySector, testing::ValuesIn(kShapes),
                         [](const auto& tested) { return tested.param.name; });

}  // namespace
}  // namespace weir::log
