// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/routing/checkpoints.h"

#include <utility>

#include "common/codec/reader.h"
#include "common/codec/writer.h"
#include "common/metadata/route.h"
#include "storage/coordinator/core/fold.h"

namespace weir::coordinator::routing {
namespace {

// Far above Kafka's record types. Its tools skip those that they do not know.
constexpr int16_t kCheckpointRecord = 1100;
constexpr int16_t kValueVersion = 0;
constexpr size_t kTopicIdBytes = 16;
constexpr size_t kTombstonesMax = 1000;

std::string KeyOf(const SwapCheckpoint& command) {
  std::string key;
  codec::Writer out(&key);
  out.Fixed(kCheckpointRecord);
  out.Fixed(command.route_created_in.value());
  out.Run(command.source.topic.ToBytes());
  out.Fixed(command.source.index.value());
  out.Run(command.route);
  return key;
}

bool IsObsolete(std::string_view key, const metadata::Image& image) {
  codec::Reader in(key);
  in.Fixed<int16_t>();
  const LogIndex created_in(in.Fixed<int64_t>());
  const auto source = TopicId::FromBytes(in.Run(kTopicIdBytes));
  in.Fixed<int32_t>();
  const metadata::Route* route = image.routes.Find(std::string(in.rest()));
  return route == nullptr || route->created_in != created_in || !source ||
         !image.topics.Contains(*source);
}

std::string ValueOf(const Checkpoint& checkpoint) {
  std::string value;
  codec::Writer out(&value);
  out.Fixed(kValueVersion);
  out.Fixed(checkpoint.version);
  out.Fixed(checkpoint.metadata_index.value());
  out.NullableRun(checkpoint.progress);
  return value;
}

// A later version of the value begins like this one.
std::optional<Checkpoint> CheckpointIn(std::string_view value) {
  codec::Reader in(value);
  in.Fixed<int16_t>();
  Checkpoint checkpoint{.version = in.Fixed<int64_t>(),
                        .metadata_index = LogIndex(in.Fixed<int64_t>()),
                        .progress = std::string(in.NullableRun().value_or(""))};
  if (in.failed() || checkpoint.version <= 0) return std::nullopt;
  return checkpoint;
}

}  // namespace

void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value) {
  if (PrefixOf(key) == kCheckpointRecord) Put(state, std::string(key), value, CheckpointIn);
}

Swapped Swap(const State& state, const SwapCheckpoint& command) {
  std::string key = KeyOf(command);
  const Checkpoint& stored = At(state, key);
  if (command.proposed.version - 1 != stored.version) return {.stored = stored};
  return {.stored = command.proposed,
          .record = Record{.key = std::move(key), .value = ValueOf(command.proposed)}};
}

std::vector<Record> Tombstones(const State& state, const metadata::Image& image) {
  std::vector<Record> tombstones;
  for (const auto& [key, checkpoint] : state) {
    if (checkpoint.metadata_index > image.index || !IsObsolete(key, image)) continue;
    tombstones.push_back({.key = key});
    if (tombstones.size() == kTombstonesMax) break;
  }
  return tombstones;
}

}  // namespace weir::coordinator::routing
