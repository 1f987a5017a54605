// SPDX-License-Identifier: Apache-2.0
// A simulated bucket and an image, without a cluster. The test stands in for the leaders and the
// controller, so it decides exactly what the manifests contain.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/metadata/image.h"
#include "common/metadata/tiering.h"
#include "storage/compaction/core/core_fixture.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/manifest_edit.h"
#include "storage/features/tiering/core/root.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/sim/sim_bucket.h"
#include "tests/sim/world.h"

namespace weir::tier {

inline ClusterId ClusterNumber(uint64_t number) { return ClusterId(Uuid::FromRandom(number, 1)); }

// One partition's remote log in an image. Its objects appear in the bucket without requests.
class TestRemoteLog {
 public:
  // Small, so that a few dozen objects make a tree of several levels.
  static constexpr size_t kPageEntries = 3;

  TestRemoteLog(sim::SimBucket& bucket, metadata::Image& image, const PartitionId& id)
      : bucket_(bucket), image_(image), keys_{image.bucket.origin, id} {
    image_.partitions.Set(id, {.replicas = {{NodeId(1), DirectoryId()}}});
    Commit({});
  }

  const PartitionKeys& keys() const { return keys_; }
  const metadata::RemoteLog& remote() const { return remote_; }
  ObjectId NextId() { return {{epoch_, sequence_++}, 7}; }

  void ChangeLeader() {
    ++epoch_;
    sequence_ = 0;
    metadata::Partition partition = *image_.partitions.Find(keys_.partition);
    partition.leader_epoch = epoch_;
    image_.partitions.Set(keys_.partition, partition);
  }

  // Stores an object that continues the log, without committing it.
  ManifestEntry Upload(const std::vector<Bytes>& batches,
                       std::vector<log::AbortedTransaction> aborted = {}) {
    ObjectBuilder builder(remote_.end);
    for (const Bytes& batch : batches) EXPECT_TRUE(builder.Add(batch, &producers_));
    const Offset end = builder.end();
    BuiltObject built = std::move(builder).Finish(end, std::move(aborted), producers_, WallTime{1});
    built.entry.id = NextId();
    bucket_.objects()[KeyOf(keys_, built.entry)] = Join(built.content);
    return built.entry;
  }
  ManifestEntry UploadOne() { return Upload({compaction::BatchAt(remote_.end, {{"k", "v"}})}); }

  void Append(const std::vector<compaction::KeyValue>& records) {
    Commit({.appended = {Upload({compaction::BatchAt(remote_.end, records)})}});
  }
  void AppendObjects(int count) {
    for (int i = 0; i < count; ++i) Commit({.appended = {UploadOne()}});
  }
  void Expire(Offset start) { Commit({.expiry = {.start = start}}); }
  void NoteDiscarded() { ++root_.discard_count; }

  // False if a replacement is stale.
  bool Commit(ManifestEdit edit) {
    const Offset clean_end =
        std::max(remote_.clean_end, edit.replacement ? edit.replacement->clean_end : Offset());
    edit.clean_end = clean_end;
    edit.expiry.start = std::max(edit.expiry.start, remote_.start);
    const EditOutcome outcome =
        EditManifest(manifest_, edit, pages_, [this] { return NextId(); }, kPageEntries);
    const auto* edited = std::get_if<EditedManifest>(&outcome);
    if (edited == nullptr) return false;
    if (edit.replacement) NoteDiscarded();
    if (!edit.appended.empty()) remote_.end = edit.appended.back().end;
    remote_.clean_end = clean_end;
    Store(*edited);
    return true;
  }

  // The data objects, or with `pages` the manifest's pages, in the order of their offsets.
  std::vector<ManifestEntry> Entries(bool pages = false) const {
    std::vector<ManifestEntry> found;
    Collect(manifest_, pages, found);
    return found;
  }
  std::string KeyOfObject(size_t index) const { return KeyOf(keys_, Entries().at(index)); }

  std::set<std::string> ReferencedKeys() const {
    std::set<std::string> keys;
    if (root_.manifest) keys.insert(keys_.ManifestKey(*root_.manifest));
    for (const bool pages : {false, true}) {
      for (const ManifestEntry& entry : Entries(pages)) keys.insert(KeyOf(keys_, entry));
    }
    return keys;
  }
  std::set<std::string> StoredKeys() const {
    const std::vector<std::string> keys = bucket_.KeysContaining(keys_.Folder());
    return {keys.begin(), keys.end()};
  }

 private:
  void Store(const EditedManifest& edited) {
    for (const auto& [id, page] : edited.new_pages) {
      pages_[id] = page;
      bucket_.objects()[keys_.ManifestKey(id)] = Bytes::FromString(EncodeManifest(*page));
    }
    manifest_ = edited.root;
    root_ = {.dirty_bytes = edited.dirty_bytes,
             .dirty_since = edited.dirty_since,
             .discard_count = root_.discard_count};
    remote_.bytes = 0;
    if (!manifest_.entries.empty()) {
      root_.manifest = NextId();
      bucket_.objects()[keys_.ManifestKey(*root_.manifest)] =
          Bytes::FromString(EncodeManifest(manifest_));
      const ManifestEntry total = Summarize({}, manifest_.entries);
      root_.object_count = total.object_count;
      root_.oldest.end = Entries().front().end;
      root_.tombstone_deadline = total.tombstone_deadline;
      remote_.bytes = total.bytes;
    }
    root_.floor = {epoch_, sequence_};
    remote_.start = edited.start;
    remote_.is_active = true;
    remote_.root = EncodeRoot(root_);
    ++remote_.generation;
    image_.remote_logs.Set(keys_.partition, remote_);
    ++image_.index;
  }

  void Collect(const Manifest& manifest, bool pages, std::vector<ManifestEntry>& found) const {
    for (const ManifestEntry& entry : manifest.entries) {
      if (entry.is_page() == pages) found.push_back(entry);
      if (entry.is_page()) Collect(*pages_.at(entry.id), pages, found);
    }
  }

  sim::SimBucket& bucket_;
  metadata::Image& image_;
  const PartitionKeys keys_;
  LeaderEpoch epoch_;
  int64_t sequence_ = 0;
  log::Producers producers_;
  Manifest manifest_;
  ManifestPages pages_;
  Root root_;
  metadata::RemoteLog remote_;
};

class BucketTest : public testing::Test {
 protected:
  static constexpr Duration kWindow = std::chrono::minutes(1);
  BucketTest() {
    PlantBugFromEnvironment();
    image_ = ImageOfCluster(1);
    image_.bucket.origin = ClusterNumber(100);
  }

  static metadata::Image ImageOfCluster(uint64_t number) {
    metadata::Image image;
    image.index = LogIndex(1);
    image.cluster_id = ClusterNumber(number);
    image.configs.Set({.key = std::string(metadata::kLossWindow)}, "60000");
    return image;
  }

  host::Host AddHost(const std::string& name) {
    return bucket_.Connect(world_, name, world_.AddProcess(name).host());
  }

  // With one partition.
  TestRemoteLog& AddTopic(const std::string& name) {
    const TopicId id(Uuid::FromRandom(logs_.size() + 1, 2));
    image_.topics.Set(id, {id, name, {}});
    logs_.push_back(
        std::make_unique<TestRemoteLog>(bucket_, image_, PartitionId{id, PartitionIndex(0)}));
    return *logs_.back();
  }

  sim::SimBucket bucket_{1};
  sim::World world_{1};
  metadata::Image image_;
  std::vector<std::unique_ptr<TestRemoteLog>> logs_;
};

}  // namespace weir::tier
