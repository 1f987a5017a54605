// SPDX-License-Identifier: Apache-2.0
// Any bytes as a key, a root, a manifest or a section of a data object. They get a valid checksum,
// or hardly any mutation would reach the parsers.
#include <glog/logging.h>

#include <string>
#include <string_view>

#include "storage/features/tiering/core/core_fixture.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/envelope.h"
#include "storage/features/tiering/core/root.h"
#include "tests/fuzz/target.h"

namespace weir::tier {
namespace {

BuiltObject SeedObject() {
  ObjectBuilder builder(Offset(0), 1);
  log::Producers producers;
  CHECK(builder.Add(Join({BatchAt(0), BatchAt(2, 2000, 1)}), &producers));
  return std::move(builder).Finish(Offset(4), {{kTestProducer, Offset(0), Offset(5), Offset(6)}},
                                   producers, {3000});
}

std::string BodyOf(EnvelopeKind kind, std::string_view sealed) {
  return std::string(Unseal(kind, sealed).value());
}

void FeedMetadata(std::string_view input) {
  if (const auto key = ParseKey(input)) CHECK(TopicOfKey(input) == key->keys.partition.topic);
  if (const auto root = DecodeRoot(Seal(EnvelopeKind::kRoot, input))) {
    CHECK(DecodeRoot(EncodeRoot(*root)) == *root);
  }
  if (const auto manifest = DecodeManifest(Seal(EnvelopeKind::kManifest, input))) {
    CHECK(DecodeManifest(EncodeManifest(*manifest)) == *manifest);
    CHECK_GE(Summarize({}, manifest->entries).bytes, 0);
  }
}

void FeedObject(const ManifestEntry& entry, std::string_view input) {
  const auto index = DecodeIndex(entry, Seal(EnvelopeKind::kIndex, input));
  if (index) {
    const Block& last = index->blocks.at(index->BlockOf(entry.end));
    CHECK_EQ(last.position + last.bytes, static_cast<uint64_t>(entry.bytes));
  }
  if (const auto producers = DecodeProducers(entry, Seal(EnvelopeKind::kProducers, input))) {
    CHECK_LE(producers->changed_end(), entry.end);
  }
  if (const auto object = DecodeObject(entry, Bytes::FromString(std::string(input)))) {
    CHECK(ObjectBuilder(entry.base).Add(object->batches));
  }
}

}  // namespace
}  // namespace weir::tier

weir::fuzz::Target weir::fuzz::MakeTarget() {
  using tier::EnvelopeKind;
  const tier::BuiltObject object = tier::SeedObject();
  const tier::PartitionKeys keys;
  tier::ManifestEntry later = object.entry;
  later.base = Offset(10);
  later.end = Offset(20);
  const tier::Manifest manifest{{object.entry, tier::Summarize({}, {&later, 1})}};
  const tier::Root root{.manifest = tier::ObjectId(), .object_count = 2};
  return {.seeds = {keys.DataKey(Offset(4), {}), keys.ManifestKey({}),
                    tier::BodyOf(EnvelopeKind::kRoot, tier::EncodeRoot(root)),
                    tier::BodyOf(EnvelopeKind::kManifest, tier::EncodeManifest(manifest)),
                    tier::BodyOf(EnvelopeKind::kIndex, object.content[1].view()),
                    tier::BodyOf(EnvelopeKind::kProducers, object.content[2].view()),
                    Join(object.content).ToString()},
          .feed =
              [entry = object.entry](std::string_view input) {
                tier::FeedMetadata(input);
                tier::FeedObject(entry, input);
              },
          .bytes_per_byte_max = 256,
          .inputs = 5000};
}
