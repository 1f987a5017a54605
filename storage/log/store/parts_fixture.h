// SPDX-License-Identifier: Apache-2.0
// What the parts of a log share, on a disk in memory, with segments whose files were written by
// hand: so that each part can be tried with no more of the others than it stands on.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/admission.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/log_fixture.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

class PartsFixture : public ::testing::Test {
 protected:
  PartsFixture() {
    options.index_interval_bytes = 100;
    Await(MakeFolder(world, kFolder));
    recovered.has_folder = true;
  }

  // As a leader of epoch 1 stamps it.
  static Bytes At(int64_t offset, Bytes batch) {
    auto admitted = AdmitFromProducer(std::move(batch), Origin::kClient, {}, 1 << 20, {0});
    return weir::Join(admitted->Stamped(Offset(offset), LeaderEpoch(1)));
  }
  // `count` batches of one record each, from offset `base` on.
  static std::string RecordsFrom(int64_t base, int count) {
    std::string records;
    for (int i = 0; i < count; ++i) records += At(base + i, BatchOf(ValueAt(base + i))).ToString();
    return records;
  }
  static std::string ValueAt(int64_t offset) { return "value " + std::to_string(offset); }

  // Before Start: the log has this segment, synced. The last one is active.
  void AddSegment(int64_t base, int count) {
    auto segment = std::make_shared<Segment>(Offset(base));
    const std::string records = RecordsFrom(base, count);
    const IdentifierCodec codec(kFolder, Offset(base));
    std::string slots;
    records::BatchRun run(Bytes::FromString(records));
    while (auto batch = *run.Next()) {
      codec.Encode(Identifier::Of(batch->header, segment->bytes(), batch->bytes.view()),
                   slots.size() / IdentifierCodec::kSlotBytes, &slots);
      segment->file.fold.Add(batch->header, options.index_interval_bytes, segment->indexes.get());
    }
    PutFile(RecordsName(Offset(base)), records);
    PutFile(IdentifiersName(Offset(base)), slots);
    recovered.segments.push_back(std::move(segment));
    recovered.end = Offset(base + count);
    recovered.epochs.Assign(LeaderEpoch(1), Offset(base));
  }
  void PutFile(const std::string& name, const std::string& text) {
    Await(WriteWholeFile(world, std::string(kFolder) + "/" + name, text, Durability::kSynced));
    Await(SyncFolderNames(world, kFolder));
  }
  void Start() {
    log = std::make_unique<LogState>(world.host(), kFolder, options, &events, recovered);
  }

  std::string* File(const std::string& name) {
    return world.Find(std::string(kFolder) + "/" + name);
  }

  // Runs until nothing is under way.
  template <class T>
  T Run(host::Task<T> task) {
    std::optional<T> done;
    host::Spawn<T>(std::move(task), [&](T value) { done.emplace(std::move(value)); });
    world.RunAll();
    EXPECT_TRUE(done) << "it waits for ever";
    return std::move(*done);
  }
  void Await(host::Task<Result<void>> task) {
    auto done = Run(std::move(task));
    ASSERT_TRUE(done) << done.error();
  }

  MemoryWorld world;
  LogOptions options;
  HeardEvents events;
  Recovered recovered;
  std::unique_ptr<LogState> log;
};

}  // namespace weir::log
