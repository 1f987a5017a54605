// SPDX-License-Identifier: Apache-2.0
// The schema registry as a value: what its log says up to some offset. Copies share their contents
// and never see each other's changes, so any thread may read one. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "common/base/uuid.h"
#include "common/collections/persistent_map.h"
#include "proto/node/schema_log.pb.h"

namespace weir::registry {

struct SchemaKey {
  std::string context;
  int32_t id = 0;

  auto operator<=>(const SchemaKey&) const = default;
  size_t Hash() const { return std::hash<std::string>()(context) + static_cast<size_t>(id); }
};

struct VersionKey {
  // In its canonical spelling.
  std::string subject;
  int32_t version = 0;

  auto operator<=>(const VersionKey&) const = default;
  size_t Hash() const { return std::hash<std::string>()(subject) + static_cast<size_t>(version); }
};

struct Digest {
  Uuid bits;

  auto operator<=>(const Digest&) const = default;
  size_t Hash() const { return std::hash<Identity<Digest>>()(Identity<Digest>(bits)); }
  // Bytes of another length than 16 give the nil digest.
  static Digest Of(const std::string& bytes) { return {Uuid::FromBytes(bytes).value_or(Uuid())}; }
};

// An entry of an index.
template <class From, class To>
struct Link {
  From from;
  To to;

  auto operator<=>(const Link&) const = default;
  size_t Hash() const { return from.Hash() * 31 + to.Hash(); }
};

template <class Key>
concept RegistryKey = std::same_as<Key, SchemaKey> || std::same_as<Key, VersionKey> ||
                      std::same_as<Key, Link<decltype(Key::from), decltype(Key::to)>>;

}  // namespace weir::registry

template <weir::registry::RegistryKey Key>
struct std::hash<Key> {
  size_t operator()(const Key& key) const { return key.Hash(); }
};

namespace weir::registry {

using Record = node::v1::SchemaRecord;
using Settings = admin::v1::SchemaSettings;
using StoredPtr = std::shared_ptr<const node::v1::StoredSchema>;

template <class From, class To>
using Index = PersistentMap<Link<From, To>, std::monostate>;

// What `from` is linked to, in order, beginning at `first`. The index outlives the call.
template <class From, class To, class Visit>
void ForEachLink(const Index<From, To>& index, const From& from, const To& first, Visit visit) {
  for (auto at = index.LowerBound({from, first}); at != index.end(); ++at) {
    if (at->first.from != from || !visit(at->first.to)) return;
  }
}

template <class From, class To>
std::vector<To> Linked(const Index<From, To>& index, const From& from) {
  std::vector<To> all;
  ForEachLink(index, from, To(), [&](const To& to) { return all.push_back(to), true; });
  return all;
}

struct Version {
  int32_t id = 0;
  bool is_deleted = false;
  int64_t created_at_ms = 0;
};

// While a compacted log is being read, a version may come before its schema. Once the whole log is
// applied, every version and every reference has its schema.
struct State {
  PersistentMap<SchemaKey, StoredPtr> schemas;
  PersistentMap<VersionKey, Version> versions;
  // By scope (subject.h).
  PersistentMap<std::string, Settings> settings;
  // By context. It never falls, so that no id is given twice.
  PersistentMap<std::string, int64_t> next_ids;
  // No context gives out a lower id. It is 0 until the log has set it (foreign_ids.h).
  int64_t first_id = 0;

  // The highest created_at_ms. Each new version gets a higher one, so a time stands for a state.
  int64_t registered_until_ms = 0;

  // These follow from the maps above.
  Index<SchemaKey, VersionKey> uses;
  Index<VersionKey, SchemaKey> referrers;
  Index<Digest, SchemaKey> by_fingerprint;
  Index<Digest, SchemaKey> by_guid;
  // Those two stay empty until IndexDigests.
  bool defers_digests = false;
  // An upper estimate of the memory that all of it takes.
  size_t bytes = 0;
};

// The schema of a version, and the version that a schema of `context` references.
SchemaKey SchemaKeyOf(const VersionKey& key, const Version& version);
VersionKey TargetOf(const admin::v1::SchemaReference& reference, std::string_view context);

// Returns false, and changes nothing, if the key and the value are not of one known kind.
[[nodiscard]] bool Apply(Record record, State& state);

// What the versions of a subject take of State::bytes, if no other subject has their schemas.
size_t BytesOfSubject(const State& state, const std::string& subject);

// Digests come in random order, so each insertion misses the processor's cache at most levels of
// the tree. Sorting all of them first halves the time to load a large registry.
void IndexDigests(State& state);

// A null or absent value makes a tombstone.
Record SchemaRecord(const SchemaKey& key, const node::v1::StoredSchema* schema);
Record VersionRecord(const VersionKey& key, const Version* version);
Record SettingsRecord(const std::string& scope, const Settings* settings);
Record NextIdRecord(const std::string& context, int64_t next_id);
Record FirstIdRecord(int64_t first_id);
Record MarkerRecord();

}  // namespace weir::registry
