// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/parsed_schemas.h"

#include <string>
#include <utility>

#include "common/schema/limits.h"
#include "common/schema/parse.h"
#include "storage/features/schemas/core/rejection.h"

namespace weir::registry {

using schema::Checked;
using schema::SchemaPtr;

schema::Format FormatOf(admin::v1::Schema::Type type) {
  if (type == admin::v1::Schema::TYPE_PROTOBUF) return schema::Format::kProtobuf;
  return type == admin::v1::Schema::TYPE_JSON ? schema::Format::kJson : schema::Format::kAvro;
}

Checked<SchemaPtr> ParsedSchemas::Get(const State& state, const SchemaKey& key) {
  Visited visited;
  return Get(state, key, 0, visited);
}

Checked<SchemaPtr> ParsedSchemas::Parse(const State& state, const admin::v1::Schema& schema,
                                        std::string_view context) {
  Visited visited;
  return Parse(state, schema, context, 0, visited);
}

SchemaPtr ParsedSchemas::Find(const State& state, const SchemaKey& key) {
  const Entry* entry = FindEntry(state, key);
  return entry != nullptr ? entry->parsed : nullptr;
}

const ParsedSchemas::Entry* ParsedSchemas::FindEntry(const State& state, const SchemaKey& key) {
  const StoredPtr* stored = state.schemas.Find(key);
  if (stored == nullptr) return nullptr;
  const Entry* young = young_.Find(key);
  if (young != nullptr && young->stored == *stored) return young;
  const Entry* old = old_.Find(key);
  if (old == nullptr || old->stored != *stored) return nullptr;
  Keep(key, *old);
  return young_.Find(key);
}

void ParsedSchemas::Adopt(const ParsedSchemas& before, const ParsedSchemas& after) {
  decltype(young_)::Diff(before.young_, after.young_,
                         [this](const SchemaKey& key, const Entry*, const Entry* entry) {
                           if (entry == nullptr) return;
                           const Entry* known = young_.Find(key);
                           if (known == nullptr || known->stored != entry->stored)
                             Keep(key, *entry);
                         });
}

Checked<SchemaPtr> ParsedSchemas::Get(const State& state, const SchemaKey& key, int depth,
                                      Visited& visited) {
  if (const Entry* entry = FindEntry(state, key)) {
    if (entry->problem) return std::unexpected(*entry->problem);
    return entry->parsed;
  }
  if (const auto seen = visited.find(key); seen != visited.end()) return seen->second;
  const StoredPtr* stored = state.schemas.Find(key);
  if (stored == nullptr)
    return schema::Reject("", "no schema has the id " + std::to_string(key.id));
  Checked<SchemaPtr> parsed = Parse(state, (*stored)->schema(), key.context, depth, visited);
  // The references of another may still be on their way, in a restore.
  if (!parsed && depth == 0 && (*stored)->schema().references().empty())
    Keep(key, {*stored, nullptr, std::make_shared<const schema::Problem>(parsed.error())});
  if (!parsed) return parsed;
  visited[key] = *parsed;
  Keep(key, {*stored, *parsed});
  return parsed;
}

Checked<SchemaPtr> ParsedSchemas::Parse(const State& state, const admin::v1::Schema& schema,
                                        std::string_view context, int depth, Visited& visited) {
  if (depth > schema::kReferenceDepthMax) {
    return schema::OverLimit("", "references may be nested at most " +
                                     std::to_string(schema::kReferenceDepthMax) + " levels deep");
  }
  std::vector<schema::Reference> references;
  for (const auto& reference : schema.references()) {
    const VersionKey target = TargetOf(reference, context);
    const Version* version = state.versions.Find(target);
    if (version == nullptr) {
      return schema::Reject("", "it references version " + std::to_string(target.version) + " of " +
                                    Quoted(target.subject) + ", which does not exist");
    }
    Checked<SchemaPtr> parsed = Get(state, SchemaKeyOf(target, *version), depth + 1, visited);
    if (!parsed) return parsed;
    references.push_back({reference.name(), *std::move(parsed)});
  }
  return schema::Parse(FormatOf(schema.type()), schema.text(), references);
}

void ParsedSchemas::Keep(const SchemaKey& key, Entry entry) {
  constexpr size_t kProblemBytes = 2 << 10;
  const size_t bytes = entry.parsed ? entry.parsed->memory_bytes() : kProblemBytes;
  if (young_bytes_ + bytes > bytes_max_ / 2) {
    old_ = std::exchange(young_, {});
    young_bytes_ = 0;
  }
  young_bytes_ += bytes;
  young_.Set(key, std::move(entry));
}

}  // namespace weir::registry
