// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/keys.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "common/base/strings.h"

namespace weir::tier {
namespace {

constexpr std::string_view kTopicsFolder = "topics";
constexpr std::string_view kDataFolder = "data";
constexpr std::string_view kManifestFolder = "manifests";

std::string Padded(uint64_t value, size_t width, int base) {
  std::array<char, 20> digits{};
  const std::string text(
      digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value, base).ptr);
  return std::string(width - std::min(width, text.size()), '0') + text;
}

std::string IdText(const ObjectId& id) {
  return std::to_string(id.serial.epoch.value()) + "-" + std::to_string(id.serial.sequence) + "-" +
         Padded(id.nonce, 16, 16);
}

// Lenient, because ParseKey compares the key with the one that it would write.
template <class T>
T TakeNumber(std::string_view& rest, char separator, int base = 10) {
  const std::string_view field = TakeField(rest, separator);
  T value = 0;
  if (std::from_chars(field.data(), field.data() + field.size(), value, base).ec != std::errc()) {
    return 0;
  }
  return value;
}

}  // namespace

std::string TopicsFolder(const ClusterId& origin) {
  return origin.ToString() + "/" + std::string(kTopicsFolder) + "/";
}

std::string TopicFolder(const ClusterId& origin, const TopicId& topic) {
  return TopicsFolder(origin) + topic.ToString() + "/";
}

std::string PartitionKeys::Folder() const {
  return TopicFolder(origin, partition.topic) + std::to_string(partition.index.value()) + "/";
}

std::string PartitionKeys::DataFolder() const { return Folder() + std::string(kDataFolder) + "/"; }

std::string PartitionKeys::ManifestFolder() const {
  return Folder() + std::string(kManifestFolder) + "/";
}

std::string PartitionKeys::DataKey(Offset base, const ObjectId& id) const {
  return DataFolder() + Padded(static_cast<uint64_t>(base.value()), 20, 10) + "-" + IdText(id);
}

std::string PartitionKeys::ManifestKey(const ObjectId& id) const {
  return ManifestFolder() + IdText(id);
}

std::optional<ParsedKey> ParseKey(std::string_view key) {
  std::string_view rest = key;
  const auto origin = ClusterId::Parse(TakeField(rest, '/'));
  TakeField(rest, '/');
  const auto topic = TopicId::Parse(TakeField(rest, '/'));
  if (!origin || !topic) return std::nullopt;
  ParsedKey parsed;
  parsed.keys = {*origin, {*topic, PartitionIndex(TakeNumber<int32_t>(rest, '/'))}};
  if (TakeField(rest, '/') == kDataFolder) parsed.base = Offset(TakeNumber<int64_t>(rest, '-'));
  parsed.id.serial.epoch = LeaderEpoch(TakeNumber<int32_t>(rest, '-'));
  parsed.id.serial.sequence = TakeNumber<int64_t>(rest, '-');
  parsed.id.nonce = TakeNumber<uint64_t>(rest, '-', 16);
  const std::string canonical = parsed.base ? parsed.keys.DataKey(*parsed.base, parsed.id)
                                            : parsed.keys.ManifestKey(parsed.id);
  if (canonical != key || parsed.keys.partition.index < PartitionIndex(0)) return std::nullopt;
  return parsed;
}

std::optional<TopicId> TopicOfKey(std::string_view key) {
  if (!ClusterId::Parse(TakeField(key, '/')) || TakeField(key, '/') != kTopicsFolder ||
      !key.contains('/')) {
    return std::nullopt;
  }
  return TopicId::Parse(TakeField(key, '/'));
}

}  // namespace weir::tier
