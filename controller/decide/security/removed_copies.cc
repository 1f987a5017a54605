// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/security/removed_copies.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/metadata/mirror_records.h"
#include "common/mirroring/fingerprints.h"

namespace weir::decide {
namespace {

void AddRemovedMembers(const std::string& name, const security::Role& was, const security::Role* is,
                       std::set<uint64_t>& removed) {
  if (is == nullptr) removed.insert(mirror::MemberFingerprintOf(name, ""));
  for (const std::string& member : was.members) {
    if (is == nullptr || !std::ranges::binary_search(is->members, member))
      removed.insert(mirror::MemberFingerprintOf(name, member));
  }
}

void AddRemovedValues(const security::QuotaEntity& entity, const security::QuotaValues& was,
                      const security::QuotaValues* is, std::set<uint64_t>& removed) {
  for (const auto& each : was) {
    if (is == nullptr || std::ranges::count(*is, each) == 0)
      removed.insert(mirror::QuotaFingerprintOf(entity, each.first, each.second));
  }
}

std::set<uint64_t> RemovedBetween(const security::State& before, const security::State& after) {
  std::set<uint64_t> removed;
  decltype(after.acls)::Diff(before.acls, after.acls, [&](const security::Acl& acl, auto, auto is) {
    if (is == nullptr) removed.insert(mirror::AclFingerprintOf(acl));
  });
  decltype(after.roles)::Diff(
      before.roles, after.roles,
      [&](const std::string& name, const security::Role* was, const security::Role* is) {
        if (was != nullptr) AddRemovedMembers(name, *was, is, removed);
      });
  decltype(after.quotas)::Diff(
      before.quotas, after.quotas,
      [&](const auto& entity, const security::QuotaValues* was, const security::QuotaValues* is) {
        if (was != nullptr) AddRemovedValues(entity, *was, is, removed);
      });
  return removed;
}

}  // namespace

void ForgetRemovedCopies(const security::State& before, Draft& draft) {
  const auto mirrors = draft.image().mirrors;
  if (mirrors.empty()) return;
  const std::set<uint64_t> removed = RemovedBetween(before, draft.image().security);
  if (removed.empty()) return;
  std::set<uint64_t> originals = removed;
  for (const auto& [name, mirror] : mirrors) {
    for (const auto* copied : {&mirror.copied_acls, &mirror.copied_members, &mirror.copied_quotas})
      std::erase_if(originals, [&](uint64_t each) {
        return !mirror.is_finished && std::ranges::binary_search(*copied, each);
      });
  }
  for (const auto& [name, stored] : mirrors) {
    metadata::Mirror mirror = stored;
    for (auto* copied : {&mirror.copied_acls, &mirror.copied_members, &mirror.copied_quotas})
      std::erase_if(*copied, [&](uint64_t each) { return removed.contains(each); });
    // The source may have copied them unseen. The next round drops those that it lacks.
    for (auto* echoes : {&mirror.acl_echoes, &mirror.quota_echoes}) {
      if (!echoes->empty() && !mirror.is_finished)
        mirror::AddFingerprints(originals, mirror::kEchoesMax, *echoes);
    }
    if (mirror == stored) continue;
    const metadata::v1::Record record = metadata::ToRecord(mirror);
    if (draft.HasRoomFor(record.ByteSizeLong())) draft.Add(record);
  }
}

}  // namespace weir::decide
