// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/digests.h"

#include <glog/logging.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <vector>

#include "common/codec/big_endian.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

constexpr size_t kDigestBytes = 16;

std::string Digested(const EVP_MD* algorithm, std::string_view bytes) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  CHECK_EQ(EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, algorithm, nullptr), 1);
  return {digest.begin(), digest.begin() + kDigestBytes};
}

std::string BigEndian(int64_t number) {
  std::string bytes(sizeof(int32_t), 0);
  codec::StoreBigEndian(static_cast<int32_t>(number), bytes.data());
  return bytes;
}

std::string Delimited(std::string_view text) {
  return BigEndian(std::ssize(text)) + std::string(text);
}

}  // namespace

std::string FingerprintOf(const admin::v1::Schema& schema, std::string_view normalized_text) {
  std::vector<std::string> references;
  for (const auto& each : schema.references()) {
    references.push_back(Delimited(each.name()) + Delimited(each.subject()) +
                         BigEndian(each.version()));
  }
  std::ranges::sort(references);
  std::string bytes = BigEndian(schema.type()) + Delimited(normalized_text);
  for (const std::string& reference : references) bytes += reference;
  return Digested(EVP_sha256(), bytes);
}

std::string GuidOf(const admin::v1::Schema& schema) {
  std::string bytes = schema.text();
  for (const auto& each : schema.references()) {
    bytes += each.name() + each.subject() + BigEndian(each.version());
  }
  return Digested(EVP_md5(), bytes + schema.metadata() + schema.rule_set());
}

std::string UniqueGuidOf(const State& state, std::string_view context,
                         const admin::v1::Schema& schema) {
  std::string bytes = GuidOf(schema);
  if (schema.references().empty()) return bytes;
  // Schemas are numbered in the order of the walk, because ids differ between contexts.
  std::map<SchemaKey, int64_t> numbers;
  std::deque<SchemaKey> walked;
  const auto add_references = [&](const admin::v1::Schema& from, std::string_view own_context) {
    bytes += BigEndian(from.references_size());
    for (const auto& reference : from.references()) {
      const VersionKey target = TargetOf(reference, own_context);
      const Version* version = state.versions.Find(target);
      const SchemaKey key = version != nullptr ? SchemaKeyOf(target, *version) : SchemaKey{"", -1};
      const auto [entry, is_new] = numbers.emplace(key, std::ssize(walked));
      if (is_new) walked.push_back(key);
      bytes += Delimited(reference.name()) + BigEndian(entry->second);
    }
  };
  add_references(schema, context);
  for (size_t next = 0; next < walked.size(); ++next) {
    const SchemaKey& key = walked[next];
    bytes += Delimited(StoredAt(state, key).fingerprint());
    add_references(StoredAt(state, key).schema(), key.context);
  }
  return Digested(EVP_sha256(), bytes);
}

std::string BasisOf(const State& state, const std::string& subject,
                    const admin::v1::Schema& schema) {
  std::string bytes = Delimited(EffectiveSettings(state, subject).SerializeAsString());
  for (const auto& reference : schema.references()) {
    const Version* target = state.versions.Find(TargetOf(reference, PartsOf(subject).context));
    bytes += target == nullptr ? BigEndian(-1) : BigEndian(target->id);
    bytes += target != nullptr && target->is_deleted ? 'd' : 'l';
  }
  for (const FoundVersion& each : VersionsOf(state, subject, Deleted::kHidden)) {
    bytes += BigEndian(each.key.version) + BigEndian(each.version.id);
  }
  return Digested(EVP_sha256(), bytes);
}

}  // namespace weir::registry
