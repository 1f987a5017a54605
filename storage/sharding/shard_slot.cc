// SPDX-License-Identifier: Apache-2.0
#include "storage/sharding/shard_slot.h"

#include <cstdint>

namespace weir::sharding {
namespace {

// 2^64 divided by the golden ratio. Its multiples are spread evenly over the 64-bit numbers.
constexpr uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
constexpr int kHalfWordBits = 32;
// Rotations that advance by the golden ratio spread a few blocks more evenly than random ones. Over
// many blocks they resonate with some numbers of nodes, so they begin afresh after this many.
constexpr uint64_t kBlocksPerSeries = 8;

uint64_t Mix(uint64_t value) {
  value *= kGoldenRatio;
  return (value ^ (value >> kHalfWordBits)) * kGoldenRatio;
}

// std::hash may differ between builds.
uint64_t HashOf(const TopicId& topic) {
  uint64_t hash = 0;
  for (const uint8_t byte : topic.bytes) hash = (hash ^ byte) * kGoldenRatio;
  return hash;
}

}  // namespace

// Each block of `shards` consecutive partitions covers every shard once, and each block is rotated
// differently. Without the rotation, one of three nodes would lead every third partition, and with
// three shards all of those would share one.
size_t ShardOf(const PartitionId& partition, size_t shards) {
  if (shards == 1) return 0;
  const auto index = static_cast<uint32_t>(partition.index.value());
  const uint64_t block = index / shards;
  const uint64_t series_hash = Mix(HashOf(partition.topic) ^ (block / kBlocksPerSeries));
  const uint64_t block_hash = series_hash + (block * kGoldenRatio);
  const uint64_t rotation = ((block_hash >> kHalfWordBits) * shards) >> kHalfWordBits;
  return (index + rotation) % shards;
}

}  // namespace weir::sharding
