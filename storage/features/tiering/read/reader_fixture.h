// SPDX-License-Identifier: Apache-2.0
// Remote logs in a simulated bucket, and one shard's readers of them.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "storage/features/tiering/core/manifest_edit.h"
#include "storage/features/tiering/read/partition_reader.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/sim/sim_bucket.h"
#include "tests/sim/world.h"

namespace weir::tier {

class ReaderTest : public testing::Test {
 protected:
  using Offsets = std::vector<int64_t>;
  static constexpr size_t kValueBytes = 1000;
  // Four batches of one such value.
  static constexpr size_t kTestBlockBytes = 4400;

  struct TestLog {
    PartitionKeys keys;
    Manifest manifest = {};
    ManifestPages pages = {};
    std::vector<ManifestEntry> objects = {};
    Root root = {};
    metadata::RemoteLog remote = {.is_active = true};
    std::unique_ptr<PartitionReader> reader = nullptr;
  };

  ReaderTest() {
    PlantBugFromEnvironment();
    bucket_.faults().latency_min = bucket_.faults().latency_max = std::chrono::milliseconds(30);
    UseCache(64 << 20);
    world_.Observe([this] { cache_peak_ = std::max(cache_peak_, status_.cache_bytes); });
  }

  // Before the first log is added.
  void UseCache(int64_t bytes) {
    objects_.emplace(host_, bytes, status_);
    read_ahead_.bytes = objects_->cache().read_ahead_bytes();
  }

  TestLog& AddLog() {
    const PartitionIndex index(static_cast<int32_t>(logs_.size()));
    TestLog& log = logs_.emplace_back(PartitionKeys{.partition = {TopicId(), index}});
    log.reader = std::make_unique<PartitionReader>(host_, *objects_, read_ahead_, log.keys,
                                                   [this] { ++notification_count_; });
    return log;
  }

  // One record, whose timestamp is ten times its offset unless another is given.
  static Bytes Batch(int64_t offset, int32_t epoch = 0, std::optional<int64_t> time = {},
                     size_t value_bytes = kValueBytes) {
    records::BatchBuilder builder;
    builder.Add(WallTime{time.value_or(offset * 10)}, "key", std::string(value_bytes, 'v'));
    std::string batch = builder.Build().ToString();
    records::Stamp(batch.data(), Offset(offset), LeaderEpoch(epoch));
    return Bytes::FromString(std::move(batch));
  }
  static Pieces Batches(const Offsets& offsets) {
    Pieces batches;
    for (const int64_t offset : offsets) batches.push_back(Batch(offset));
    return batches;
  }
  static Offsets Range(int64_t from, int64_t to) {
    Offsets offsets;
    for (int64_t offset = from; offset < to; ++offset) offsets.push_back(offset);
    return offsets;
  }

  ManifestEntry Store(const TestLog& log, Offset base, const Pieces& batches, int64_t end,
                      std::vector<log::AbortedTransaction> aborted = {}) {
    ObjectBuilder builder(base, block_bytes_);
    for (const Bytes& batch : batches) EXPECT_TRUE(builder.Add(batch));
    BuiltObject built = std::move(builder).Finish(Offset(end), std::move(aborted), {}, WallTime{0});
    built.entry.id = NextId();
    bucket_.objects()[KeyOf(log.keys, built.entry)] = Join(built.content);
    return built.entry;
  }
  void Commit(TestLog& log, const ManifestEdit& edit) {
    auto edited = std::get<EditedManifest>(
        EditManifest(log.manifest, edit, log.pages, [this] { return NextId(); }, 4));
    log.manifest = edited.root;
    log.root.manifest = NextId();
    edited.new_pages[*log.root.manifest] = std::make_shared<const Manifest>(edited.root);
    for (const auto& [id, page] : edited.new_pages) {
      bucket_.objects()[log.keys.ManifestKey(id)] = Bytes::FromString(EncodeManifest(*page));
    }
    log.pages.merge(edited.new_pages);
    const ManifestEntry totals = Summarize({}, log.manifest.entries);
    log.root.object_count = totals.object_count;
    log.root.largest_timestamp = totals.largest_timestamp;
    Publish(log);
  }
  static void Publish(TestLog& log) {
    ++log.remote.generation;
    log.remote.root = EncodeRoot(log.root);
    log.reader->SetRemoteLog(std::make_shared<const metadata::RemoteLog>(log.remote));
  }
  void Upload(TestLog& log, const Pieces& batches, int64_t end,
              std::vector<log::AbortedTransaction> aborted = {}) {
    log.objects.push_back(Store(log, log.remote.end, batches, end, std::move(aborted)));
    log.remote.end = Offset(end);
    Commit(log, {.appended = {log.objects.back()}});
  }
  TestLog& AddLog(int64_t object_count, int64_t batches_each) {
    TestLog& log = AddLog();
    for (int64_t end = batches_each; end <= object_count * batches_each; end += batches_each) {
      Upload(log, Batches(Range(end - batches_each, end)), end);
    }
    return log;
  }

  static Offsets OffsetsIn(const Pieces& batches) {
    Offsets offsets;
    records::BatchRun run(Join(batches));
    while (const auto batch = run.Next().value()) {
      offsets.push_back(batch->header.base_offset.value());
    }
    return offsets;
  }

  // As a fetch that waits: it tries again only when it is notified.
  Result<partition::RemoteBatches> Read(TestLog& log, int64_t from, size_t max_bytes = 1,
                                        Offset limit = Offset::Max()) {
    while (!log.reader->Prepare(Offset(from))) {
      const int64_t before = notification_count_;
      if (!world_.RunUntil([&] { return notification_count_ > before; })) {
        return Fail(Error::Kind::kIo, "the reader was never notified");
      }
    }
    return log.reader->Read(Offset(from), limit, max_bytes);
  }
  Offsets Replay(TestLog& log, int64_t from, size_t max_bytes) {
    Offsets offsets;
    while (Offset(from) < log.remote.end) {
      const auto read = Read(log, from, max_bytes);
      EXPECT_TRUE(read) << read.error();
      if (!read) break;
      for (const int64_t offset : OffsetsIn(read->batches.records)) offsets.push_back(offset);
      from = read->batches.end.value();
    }
    return offsets;
  }

  template <class T, class Start>
  T Await(Start start) {
    auto result = std::make_shared<std::optional<T>>();
    start([result](T value) { result->emplace(std::move(value)); });
    EXPECT_FALSE(result->has_value());
    world_.RunUntil([&] { return result->has_value(); });
    return result->value_or(Fail(Error::Kind::kIo, "no answer"));
  }

  uint64_t gets() const { return bucket_.requests(sim::BucketOperation::kGet); }

  sim::SimBucket bucket_{1};
  sim::World world_{1};
  const host::Host host_ = bucket_.Connect(world_, "node", world_.AddProcess("node").host());
  Status status_;
  int64_t cache_peak_ = 0;
  size_t block_bytes_ = kTestBlockBytes;
  int64_t notification_count_ = 0;

 private:
  ObjectId NextId() { return {{LeaderEpoch(0), ++last_sequence_}, 1}; }

  int64_t last_sequence_ = 0;
  std::optional<CachedObjects> objects_;
  ReadAheadBudget read_ahead_;
  std::deque<TestLog> logs_;
};

}  // namespace weir::tier
