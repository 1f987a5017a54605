// SPDX-License-Identifier: Apache-2.0
// The keys of a partition's objects, relative to the bucket's prefix. Pure.
//
//   ORIGIN/topics/TOPIC-ID/PARTITION/data/BASE-EPOCH-SEQUENCE-NONCE
//   ORIGIN/topics/TOPIC-ID/PARTITION/manifests/EPOCH-SEQUENCE-NONCE
//
// BASE has 20 digits, so a listing returns data objects in the order of their offsets.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ids.h"

namespace weir::tier {

// The order in which a partition's leaders named their objects.
struct Serial {
  LeaderEpoch epoch;
  int64_t sequence = 0;
  auto operator<=>(const Serial&) const = default;
};

// Names one attempt to write one object.
struct ObjectId {
  Serial serial;
  // Random. It keeps names apart where serials repeat, as after a recovery of older metadata.
  uint64_t nonce = 0;
  auto operator<=>(const ObjectId&) const = default;
};

// Every folder ends with '/'.
std::string TopicsFolder(const ClusterId& origin);
std::string TopicFolder(const ClusterId& origin, const TopicId& topic);

struct PartitionKeys {
  // metadata::BucketClaim::origin.
  ClusterId origin;
  PartitionId partition;

  std::string Folder() const;
  std::string DataFolder() const;
  std::string ManifestFolder() const;
  std::string DataKey(Offset base, const ObjectId& id) const;
  // Of a manifest's root object or one of its pages.
  std::string ManifestKey(const ObjectId& id) const;

  auto operator<=>(const PartitionKeys&) const = default;
};

struct ParsedKey {
  PartitionKeys keys;
  ObjectId id;
  // Only a data object has one.
  std::optional<Offset> base;
  bool operator==(const ParsedKey&) const = default;
};

// Nothing unless DataKey or ManifestKey returns exactly this text.
std::optional<ParsedKey> ParseKey(std::string_view key);

// The topic of any key or folder that begins with a TopicFolder.
std::optional<TopicId> TopicOfKey(std::string_view key);

}  // namespace weir::tier
