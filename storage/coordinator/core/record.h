// SPDX-License-Identifier: Apache-2.0
// Records of the internal topics, as Kafka lays them out: a key begins with its type, a value with
// its version, and a message follows. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/time.h"
#include "common/records/batch.h"
#include "storage/kafka/wire/codec.h"

namespace weir::coordinator {

struct Record {
  std::string key;
  // Nothing: a tombstone.
  std::optional<std::string> value;
};

// No string of a key or a value may have more bytes.
inline constexpr size_t kStringBytesMax = 32767;

std::string Prefixed(int16_t prefix, const kafka::Part& message);
// -1 where the bytes are too few.
int16_t PrefixOf(std::string_view bytes);
bool ReadBehindPrefix(std::string_view bytes, const kafka::Message& message, int version,
                      void* into);

template <class M>
std::string KeyBytes(int16_t type, const M& key) {
  return Prefixed(type, kafka::PartOf(key, 0));
}
template <class M>
std::string ValueBytes(int16_t version, const M& value) {
  return Prefixed(version, kafka::PartOf(value, version));
}

// They point into `bytes`. Nothing: these are no such message.
template <class M>
std::optional<M> KeyIn(std::string_view bytes) {
  M key;
  return ReadBehindPrefix(bytes, M::kMessage, 0, &key) ? std::optional(key) : std::nullopt;
}
// A later version begins like the last one that is known.
template <class M>
std::optional<M> ValueIn(std::string_view bytes) {
  const int version = std::min<int>(PrefixOf(bytes), M::kMessage.versions.last);
  M value;
  if (!ReadBehindPrefix(bytes, M::kMessage, version, &value)) return std::nullopt;
  return value;
}

// Those with keys, as far as they can be read: before there were coordinators, anybody could write
// to a topic of such a name.
using EachRecord = std::function<void(std::string_view key, std::optional<std::string_view> value)>;
void ForEachRecord(const records::BatchHeader& header, const Bytes& batch, const EachRecord& each);

// A record has -1 for a time that is absent.
inline int64_t StoredTime(std::optional<WallTime> time) { return time ? time->ms : -1; }
inline std::optional<WallTime> TimeIn(int64_t stored) {
  return stored < 0 ? std::nullopt : std::optional(WallTime{stored});
}

inline int32_t MillisecondsOf(Duration time) {
  return static_cast<int32_t>(time / std::chrono::milliseconds(1));
}

}  // namespace weir::coordinator
