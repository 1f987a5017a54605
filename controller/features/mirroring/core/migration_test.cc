// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "common/base/ids.h"
#include "common/metadata/features.h"
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/old_spec.h"
#include "controller/decide/limits.h"
#include "controller/decide/metadata_machine.h"
#include "controller/features/mirroring/core/decisions.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::decide {
namespace {

class OldMirrors : public testing::Test {
 protected:
  void Store(int32_t level, int mirror_count, size_t topic_bytes = 1) {
    image_.features.Set(metadata::kMetadataFeature, level);
    admin::v1::MirrorSpec spec;
    spec.add_topics(std::string(topic_bytes, 't'));
    for (int i = 0; i < mirror_count; ++i) {
      const std::string name = std::to_string(i);
      image_.mirrors.Set(name, {.name = name, .spec = spec.SerializeAsString(), .secrets = "key"});
    }
  }

  // Returns the number of entries.
  int Migrate() {
    int count = 0;
    while (const auto entry = machine_.Migrate(image_)) {
      EXPECT_LE(entry->ByteSizeLong(), kEntryBytesMax);
      image_ = machine_.Apply(image_, *entry, {++count, 1});
    }
    // The last release may join only if it would treat every mirror as this one does.
    const bool is_marked = std::cmp_less(CountThatCopyQuotas(), image_.mirrors.size());
    EXPECT_EQ(*image_.features.Find(metadata::kMetadataFeature),
              is_marked ? metadata::kSafeDefaultsLevel : metadata::kOldestLevel);
    EXPECT_EQ(image_.configs.size(), is_marked ? 1U : 0U);
    return count;
  }

  int CountThatCopyQuotas() const {
    int count = 0;
    for (const auto& [name, stored] : image_.mirrors) {
      admin::v1::MirrorSpec spec;
      EXPECT_TRUE(spec.ParseFromString(stored.spec));
      EXPECT_EQ(spec.topics_size(), 1);
      EXPECT_EQ(stored.secrets, "key");
      count += mirror::CopiesQuotas(spec) ? 1 : 0;
    }
    return count;
  }

 private:
  MetadataMachine machine_{ControllerId(1), {MigrateMirrors}};
  metadata::Image image_;
};

TEST_F(OldMirrors, DoNotBeginToCopyQuotas) {
  Store(14, 3);
  EXPECT_EQ(Migrate(), 1);
  EXPECT_EQ(CountThatCopyQuotas(), 0);
}

TEST_F(OldMirrors, GoOnCopyingQuotasIfTheyDid) {
  Store(15, 3);
  EXPECT_EQ(Migrate(), 1);
  EXPECT_EQ(CountThatCopyQuotas(), 3);
}

TEST_F(OldMirrors, AreLeftAloneAtTheLevelOfTheLastRelease) {
  Store(metadata::kOldestLevel, 3);
  EXPECT_EQ(Migrate(), 0);
}

TEST_F(OldMirrors, TakeSeveralEntriesIfOneCannotHoldThem) {
  Store(11, 10, kMirrorDefinitionBytesMax - 100);
  EXPECT_GT(Migrate(), 1);
  EXPECT_EQ(CountThatCopyQuotas(), 0);
}

}  // namespace
}  // namespace weir::decide
