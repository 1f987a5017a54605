// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/manifest_edit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <vector>

namespace weir::tier {
namespace {

using Objects = std::vector<ManifestEntry>;

// A manifest with all its pages, which counts what each edit reads and writes.
class StoredManifest {
 public:
  explicit StoredManifest(size_t page_entries) : page_entries_(page_entries) {}

  // `count` objects of 10 offsets and 100 bytes, after the last that it returned.
  Objects NewObjects(int count) {
    Objects objects;
    for (int i = 0; i < count; ++i, end_ += 10) {
      objects.push_back({.id = NextId(),
                         .base = end_,
                         .end = end_ + 10,
                         .bytes = 100,
                         .first_timestamp = {end_.value()},
                         .largest_timestamp = {end_.value() + 9}});
    }
    return objects;
  }
  ObjectId NextId() { return {{LeaderEpoch(0), sequence_++}, 0}; }

  // Nothing if the replacement is stale.
  std::optional<EditedManifest> Apply(const ManifestEdit& edit) {
    ManifestPages loaded;
    while (true) {
      EditOutcome outcome =
          EditManifest(root_, edit, loaded, [this] { return NextId(); }, page_entries_);
      if (const auto* missing = std::get_if<MissingPage>(&outcome)) {
        loaded[missing->entry.id] = pages_.at(missing->entry.id);
        continue;
      }
      const auto* edited = std::get_if<EditedManifest>(&outcome);
      if (edited == nullptr) return std::nullopt;
      root_ = edited->root;
      pages_.insert(edited->new_pages.begin(), edited->new_pages.end());
      reads += loaded.size();
      writes += edited->new_pages.size();
      return *edited;
    }
  }

  const Objects& root() const { return root_.entries; }
  Objects objects() const {
    Objects objects;
    Collect(root_, objects);
    return objects;
  }

  size_t reads = 0;
  size_t writes = 0;

 private:
  void Collect(const Manifest& manifest, Objects& objects) const {
    for (const ManifestEntry& entry : manifest.entries) {
      if (!entry.is_page()) {
        objects.push_back(entry);
        continue;
      }
      const Manifest& page = *pages_.at(entry.id);
      EXPECT_TRUE(CheckPage(entry, page));
      EXPECT_LE(page.entries.size(), page_entries_);
      Collect(page, objects);
    }
  }

  const size_t page_entries_;
  Manifest root_;
  ManifestPages pages_;
  Offset end_;
  int64_t sequence_ = 0;
};

TEST(ManifestEdit, ExpiresFromTheFrontByOffsetTimeAndSize) {
  StoredManifest manifest(2);
  manifest.Apply({.appended = manifest.NewObjects(40)});
  EXPECT_EQ(manifest.Apply({.expiry = {.start = Offset(25)}})->start, Offset(25));
  EXPECT_EQ(manifest.root().front().base, Offset(20));
  EXPECT_EQ(manifest.Apply({.expiry = {.start = {}, .before = WallTime{109}}})->start, Offset(100));
  EXPECT_EQ(manifest.Apply({.expiry = {.start = {}, .excess_bytes = 1099}})->start, Offset(200));
  // What goes for one reason also counts against the excess.
  EXPECT_EQ(manifest.Apply({.expiry = {.start = Offset(230), .excess_bytes = 400}})->start,
            Offset(240));
  EXPECT_TRUE(manifest.Apply({.expiry = {.start = Offset(400)}})->root.entries.empty());
}

TEST(ManifestEdit, RefusesToReplaceObjectsThatAreGoneOrNotConsecutive) {
  StoredManifest manifest(2);
  const Objects objects = manifest.NewObjects(20);
  manifest.Apply({.appended = objects, .expiry = {.start = Offset(10)}});
  auto replace = [&](Objects replaced) {
    return manifest.Apply({.replacement = Replacement{std::move(replaced), {}, {}}}).has_value();
  };
  EXPECT_FALSE(replace({objects[0], objects[1]}));
  EXPECT_FALSE(replace({objects[7], objects[9]}));
  EXPECT_TRUE(replace({objects[7], objects[8]}));
  EXPECT_FALSE(replace({objects[8]}));
  EXPECT_EQ(manifest.objects().size(), 17);
}

// Merges, splits or drops some consecutive objects of `list`.
Replacement RandomReplacement(std::mt19937& random, StoredManifest& manifest, Objects& list) {
  const size_t first = random() % list.size();
  const size_t count = 1 + random() % std::min<size_t>(list.size() - first, 9);
  const auto from = list.begin() + static_cast<ptrdiff_t>(first);
  Replacement replacement{Objects(from, from + static_cast<ptrdiff_t>(count)), {}, {}};
  const Offset end = replacement.replaced.back().end;
  Offset base = replacement.replaced.front().base;
  for (auto left = random() % 4; left > 0 && base < end; --left) {
    const Offset next = left == 1 ? end : base + 1;
    replacement.objects.push_back({.id = manifest.NextId(), .base = base, .end = next, .bytes = 7});
    base = next;
  }
  list.insert(list.erase(from, from + static_cast<ptrdiff_t>(count)), replacement.objects.begin(),
              replacement.objects.end());
  return replacement;
}

TEST(ManifestEdit, BehavesLikeAList) {
  for (uint32_t seed = 0; seed < 12; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    StoredManifest manifest(2 + seed % 3);
    Objects list;
    for (int step = 0; step < 200; ++step) {
      ManifestEdit edit{.appended = manifest.NewObjects(static_cast<int>(random() % 6))};
      if (!list.empty() && random() % 3 == 0) {
        edit.replacement = RandomReplacement(random, manifest, list);
      }
      list.insert(list.end(), edit.appended.begin(), edit.appended.end());
      if (!list.empty()) edit.clean_end = list[random() % list.size()].base + 1;
      if (!list.empty() && random() % 25 == 0) edit.expiry.start = list[random() % list.size()].end;
      std::erase_if(list, [&](const ManifestEntry& each) { return each.end <= edit.expiry.start; });
      int64_t dirty_bytes = 0;
      for (const ManifestEntry& each : list)
        dirty_bytes += each.end > edit.clean_end ? each.bytes : 0;

      const auto edited = manifest.Apply(edit);
      ASSERT_TRUE(edited);
      ASSERT_EQ(manifest.objects(), list);
      ASSERT_EQ(edited->dirty_bytes, dirty_bytes);
      if (list.empty()) continue;
      ASSERT_FALSE(manifest.root().front().is_page());
      ASSERT_EQ(DecodeManifest(EncodeManifest(edited->root)), edited->root);
    }
  }
}

TEST(ManifestEdit, StaysCheapAtAMillionObjects) {
  constexpr size_t kPageEntries = 64;
  StoredManifest manifest(kPageEntries);
  std::optional<ManifestEntry> middle;
  for (int i = 0; i < 5000; ++i) {
    const Objects objects = manifest.NewObjects(200);
    if (i == 2500) middle = objects[0];
    manifest.Apply({.appended = objects});
  }
  EXPECT_EQ(manifest.reads, 0);
  EXPECT_LT(manifest.writes, 1'000'000 / (kPageEntries - 2));
  const int32_t depth = std::ranges::max(manifest.root(), {}, &ManifestEntry::level).level;
  EXPECT_EQ(depth, 3);

  // In the steady state of retention, one commit in 64 reads a page, and one writes one.
  manifest.reads = manifest.writes = 0;
  for (int i = 1; i <= 640; ++i) {
    manifest.Apply({.appended = manifest.NewObjects(1), .expiry = {.start = Offset(10 * i)}});
    ASSERT_LT(manifest.root().size(), 7 * kPageEntries);
  }
  EXPECT_LT(manifest.reads, 15);
  EXPECT_LT(manifest.writes, 15);
  EXPECT_LT(EncodeManifest({manifest.root()}).size(), 20'000);

  manifest.reads = manifest.writes = 0;
  ASSERT_TRUE(manifest.Apply({.replacement = Replacement{{*middle}, {}, {}}}));
  EXPECT_LE(manifest.reads, depth);
  EXPECT_LE(manifest.writes, depth);
}

}  // namespace
}  // namespace weir::tier
