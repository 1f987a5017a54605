// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/scrubber.h"

#include <glog/logging.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <utility>

#include "common/host/homebound.h"
#include "common/host/task.h"
#include "common/identity/checksummed_file.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/replicas/partitions.h"

namespace weir::broker {
namespace {

constexpr char kFile[] = "scrubbed";
constexpr size_t kChunkBytes = 1 << 20;
// Partitions with nothing to read, one after the other in one turn.
constexpr int kPassedPerTurn = 100;
constexpr Duration kTurn = std::chrono::milliseconds(50);
// No answer takes as long, unless the log went away with it.
constexpr Duration kAnswerMax = std::chrono::minutes(1);

struct Place {
  PartitionId partition;
  Offset offset;
};

std::string Encode(const Place& place) {
  std::ostringstream words;
  words << place.partition.topic.ToString() << ' ' << place.partition.index << ' ' << place.offset
        << '\n';
  return words.str();
}

// Whatever is not right with it: then a round begins anew.
std::optional<Place> Decode(const std::string& text) {
  std::istringstream words(text);
  std::string topic;
  int32_t index = 0;
  int64_t offset = 0;
  if (!(words >> topic >> index >> offset) || offset < 0) return std::nullopt;
  auto id = TopicId::Parse(topic);
  if (!id) return std::nullopt;
  return Place{{*id, PartitionIndex(index)}, Offset(offset)};
}

// What a shard takes over with a directory's round.
struct RoundState {
  // Where to go on; nothing: at the shard's first partition.
  std::optional<Place> place;
  Instant began;
  Instant noted;
  Instant not_before;
};

}  // namespace

// One shard's part of the round through one directory.
class Scrubber::Round {
 public:
  Round(host::Host host, Scrubber* scrubber, const Partitions* partitions, Directory* directory,
        ScrubConfig config)
      : host_(host),
        number_(scrubber->running_.size()),
        scrubber_(scrubber),
        partitions_(partitions),
        directory_(directory),
        config_(config),
        timer_(host.strand, [this] { Go(); }) {}

  void Start() {
    is_started_ = true;
    if (waiting_) return TakeOver(*std::exchange(waiting_, std::nullopt));
    if (directory_->shard().index != 0) return;
    host::Spawn<Result<std::string>>(
        identity::ReadChecksummedFile(&directory_->host().disk, kFile),
        lifetime_.Bind([this](Result<std::string> text) {
          const auto place = text ? Decode(*text) : std::nullopt;
          const size_t shards = directory_->shard().count;
          const Instant now = host_.clock.Now();
          HandTo(place ? sharding::ShardOf(place->partition, shards) : 0, {place, now, now, now});
        }));
  }

 private:
  void HandTo(size_t shard, const RoundState& state) {
    Round& next = *scrubber_->shards_[shard]->running_[number_];
    host::CallOn(next.host_.strand, host_.strand, next,
                 [state](Round& round) { round.TakeOver(state); });
  }

  void TakeOver(const RoundState& state) {
    if (!is_started_) {
      waiting_ = state;
      return;
    }
    at_ = state.place.transform([](const Place& place) { return place.partition; });
    next_ = state.place ? state.place->offset : Offset(0);
    is_passed_ = false;
    began_ = state.began;
    noted_ = state.noted;
    timer_.Set(state.not_before);
  }

  void Go() {
    if (!directory_->works()) return;
    ++turn_;
    for (int passed = 0; passed < kPassedPerTurn; ++passed) {
      partition::Partition* partition = Present();
      if (!partition) return;
      NoteSometimes();
      if (log::Log* log = partition->settled_log()) return Read(*log);
      Pass();
    }
    timer_.Set(host_.clock.Now() + kTurn);
  }

  // The partition at which it is, or the next one; null where this shard's part is over.
  partition::Partition* Present() {
    partition::Partition* partition =
        partitions_->FirstIn(*directory_, at_.value_or(PartitionId()),
                             is_passed_ ? Partitions::Bound::kBehind : Partitions::Bound::kFrom);
    if (!partition) {
      EndPart();
      return nullptr;
    }
    if (at_ != partition->id() || is_passed_) next_ = Offset(0);
    at_ = partition->id();
    is_passed_ = false;
    return partition;
  }

  void Pass() { is_passed_ = true; }

  void Read(log::Log& log) {
    // What comes later than that is not waited for.
    timer_.Set(host_.clock.Now() + kAnswerMax);
    log.Scrub(next_, kChunkBytes,
              lifetime_.Bind([this, turn = turn_, from = next_](Result<log::Scrubbed> scrubbed) {
                if (turn == turn_) HasRead(from, std::move(scrubbed));
              }));
  }

  void HasRead(Offset from, Result<log::Scrubbed> scrubbed) {
    // What could not be read now has its turn in the next round.
    if (!scrubbed) VLOG(1) << "scrubbing " << *at_ << ": " << scrubbed.error();
    const bool is_done = !scrubbed || scrubbed->next <= from;
    const uint64_t bytes = scrubbed ? scrubbed->bytes : 0;
    if (is_done) {
      Pass();
    } else {
      next_ = scrubbed->next;
    }
    scrubber_->bytes_ += bytes;
    const Duration pause = std::chrono::nanoseconds(static_cast<int64_t>(bytes) * 1'000'000'000 /
                                                    config_.bytes_per_second);
    timer_.Set(host_.clock.Now() + pause);
  }

  void EndPart() {
    const Instant now = host_.clock.Now();
    // Two shards must not write the file at the same time.
    if (is_noting_) return timer_.Set(now + kTurn);
    const size_t next = directory_->shard().index + 1;
    if (next < directory_->shard().count) return HandTo(next, {std::nullopt, began_, noted_, now});
    ++scrubber_->rounds_;
    const Instant begins = std::max(began_ + config_.round_min, now + kTurn);
    HandTo(0, {std::nullopt, begins, noted_, begins});
  }

  // It may be lost: then some is read again.
  void NoteSometimes() {
    if (host_.clock.Now() - noted_ < config_.noted_every || is_noting_) return;
    noted_ = host_.clock.Now();
    is_noting_ = true;
    std::string text = Encode({*at_, next_});
    host::Spawn<Result<void>>(
        identity::ReplaceChecksummedFile(&directory_->host().disk, kFile, std::move(text)),
        lifetime_.Bind([this](const Result<void>& noted) {
          is_noting_ = false;
          if (!noted) LOG(WARNING) << "cannot note how far it is scrubbed: " << noted.error();
        }));
  }

  host::Host host_;
  // Of the directory, among those of the node.
  const size_t number_;
  Scrubber* const scrubber_;
  const Partitions* const partitions_;
  Directory* const directory_;
  const ScrubConfig config_;
  bool is_started_ = false;
  // The round arrived before this shard's logs were open.
  std::optional<RoundState> waiting_;
  std::optional<PartitionId> at_;
  // It is done with that one.
  bool is_passed_ = false;
  Offset next_;
  uint64_t turn_ = 0;
  Instant began_;
  Instant noted_;
  bool is_noting_ = false;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

Scrubber::Scrubber(host::Host host, const Partitions* partitions,
                   std::vector<Directory*> directories, ScrubConfig config) {
  if (config.bytes_per_second <= 0) return;
  for (Directory* directory : directories) {
    running_.push_back(std::make_unique<Round>(host, this, partitions, directory, config));
  }
}

Scrubber::~Scrubber() = default;

void Scrubber::Start() {
  for (const auto& round : running_) round->Start();
}

}  // namespace weir::broker
