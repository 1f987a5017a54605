// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/directories/high_watermarks.h"

#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "common/base/gathered.h"
#include "common/host/homebound.h"
#include "common/identity/checksummed_file.h"

namespace weir::broker {
namespace {

constexpr Duration kWrittenEvery = std::chrono::seconds(5);
constexpr Duration kRetriedAfter = std::chrono::seconds(1);

}  // namespace

void HighWatermarks::Read(Callback<void()> done) {
  host::Spawn<Result<std::string>>(
      identity::ReadChecksummedFile(&host_.disk, kHighWatermarksFile),
      lifetime_.Bind([this, done = std::move(done)](Result<std::string> text) mutable {
        Result<OffsetCheckpoint> read;
        if (text) {
          read = CheckpointOf(*text);
        } else if (text.error().kind != Error::Kind::kNotFound) {
          read = std::unexpected(text.error());
        }
        if (read) {
          known_ = written_ = std::move(*read);
          std::erase_if(known_, [this](const auto& entry) { return !shard_.Owns(entry.first); });
        } else {
          LOG(ERROR) << "the high watermarks are learnt anew: " << read.error();
        }
        done();
      }));
}

Offset HighWatermarks::Of(const PartitionId& partition) const {
  auto known = known_.find(partition);
  return known == known_.end() ? Offset(0) : known->second;
}

void HighWatermarks::Join(std::vector<HighWatermarks*> shards, HighWatermarks* owner) {
  CHECK_EQ(shards.size(), shard_.count);
  shards_ = std::move(shards);
  owner_ = owner;
  if (owner_ != this) written_.clear();
}

void HighWatermarks::Watch(std::function<OffsetCheckpoint()> current) {
  CHECK(!current_);
  current_ = std::move(current);
  // A replica that is created from now on has nothing to do with an earlier one of its partition.
  known_.clear();
  if (owner_ == this) WriteLater();
  for (Callback<void()>& done : std::exchange(awaiting_watch_, {})) Write(std::move(done));
}

void HighWatermarks::WriteOwn(Callback<void()> done) {
  if (current_) return Write(std::move(done));
  awaiting_watch_.push_back(std::move(done));
}

void HighWatermarks::WriteLater() {
  host_.strand.Cancel(timer_);
  timer_ = host_.strand.RunAt(host_.clock.Now() + kWrittenEvery, lifetime_.Bind([this] {
    timer_ = 0;
    Write(lifetime_.Bind([this] { WriteLater(); }));
  }));
}

void HighWatermarks::Write(Callback<void()> done) {
  if (owner_ != this) {
    return owner_->host_.strand.Post(
        [owner = owner_, done = host::Homebound(host_.strand, std::move(done))]() mutable {
          owner->Write(std::move(done));
        });
  }
  if (std::exchange(is_writing_, true)) return again_.push_back(std::move(done));
  Collect(lifetime_.Bind([this, done = std::move(done)](std::vector<Part> parts) mutable {
    WriteIfChanged(Merged(std::move(parts)), std::move(done));
  }));
}

void HighWatermarks::Collect(Callback<void(std::vector<Part>)> done) {
  auto parts = std::make_shared<Gathered<Part>>(shards_.size(), std::move(done));
  for (size_t i = 0; i < shards_.size(); ++i) {
    Callback<void(Part)> put = [parts, i](Part part) { parts->Put(i, std::move(part)); };
    if (shards_[i] != this) put = host::Homebound(host_.strand, std::move(put));
    host::CallOn(
        shards_[i]->host_.strand, host_.strand, *shards_[i],
        [put = std::move(put)](const HighWatermarks& shard) mutable { put(shard.OwnPart()); });
  }
}

OffsetCheckpoint HighWatermarks::Merged(std::vector<Part> parts) const {
  OffsetCheckpoint all;
  for (Part& part : parts) {
    if (!part) continue;
    if (all.empty()) all.swap(*part);
    all.merge(*part);
  }
  if (std::ranges::all_of(parts, [](const Part& part) { return part.has_value(); })) return all;
  for (const auto& entry : written_) {
    if (!parts[sharding::ShardOf(entry.first, parts.size())]) all.insert(entry);
  }
  return all;
}

void HighWatermarks::WriteIfChanged(OffsetCheckpoint now, Callback<void()> done) {
  if (now == written_) {
    host_.strand.Post(std::move(done));
    return WriteAgain();
  }
  std::string text = TextOf(now);
  host::Spawn<Result<void>>(
      identity::ReplaceChecksummedFile(&host_.disk, kHighWatermarksFile, std::move(text)),
      lifetime_.Bind(
          [this, now = std::move(now), done = std::move(done)](Result<void> how) mutable {
            Written(how, std::move(now), std::move(done));
          }));
}

void HighWatermarks::Written(const Result<void>& how, OffsetCheckpoint what,
                             Callback<void()> done) {
  // Compaction removes records once `done` has come, so a write is repeated until it succeeds.
  if (!how) {
    LOG_EVERY_T(ERROR, 5) << "cannot write down the high watermarks: " << how.error();
    again_.push_back(std::move(done));
    host_.strand.RunAt(host_.clock.Now() + kRetriedAfter, lifetime_.Bind([this] { WriteAgain(); }));
    return;
  }
  written_ = std::move(what);
  WriteAgain();
  done();
}

// One write serves all the requests that came during the last one.
void HighWatermarks::WriteAgain() {
  is_writing_ = false;
  if (again_.empty()) return;
  // Without this, each retry would wrap the callback once more.
  if (again_.size() == 1) return Write(std::move(std::exchange(again_, {}).front()));
  Write([waiting = std::exchange(again_, {})]() mutable {
    for (Callback<void()>& done : waiting) done();
  });
}

}  // namespace weir::broker
