// SPDX-License-Identifier: Apache-2.0
// Makes the ACLs that a mirror has created follow the source's.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/mirror_records.h"
#include "common/metadata/security_records.h"
#include "common/mirroring/acls.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/names.h"
#include "controller/decide/security/limits.h"
#include "controller/features/mirroring/core/changes.h"
#include "controller/features/mirroring/core/decisions.h"
#include "controller/features/mirroring/core/roles.h"

namespace weir::decide {
namespace {

using security::Acl;

// An ACL's tag and length in the entry, and its fingerprint in the mirror's record.
constexpr size_t kAclOverheadBytes = 16;

struct AclChange {
  uint64_t fingerprint = 0;
  Acl acl;
  bool is_added = false;
  // It replaces a pattern for one promoted topic, and belongs to this cluster from then on.
  bool is_handed_over = false;

  // Adding a DENY and removing an ALLOW both take rights away.
  bool restricts() const { return is_added == (acl.permission == security::Permission::kDeny); }
};

AclsByFingerprint CopyableAcls(MirrorDraft& draft, const MirrorRequest::Acls& source) {
  AclsByFingerprint acls;
  std::vector<Acl> on_cluster;
  for (const auto& record : source.acls()) {
    if (!metadata::IsWellFormed(record)) {
      draft.Omit("", "an ACL is not copied, because this version does not know its kind");
      continue;
    }
    Acl acl = metadata::FromRecord(record);
    if (const auto valid = security::ValidateForStorage(acl); !valid) {
      draft.Omit("", "the ACL " + TextOf(acl) + " is not copied: " + valid.error().message);
    } else if (acl.resource_type == security::ResourceType::kCluster) {
      on_cluster.push_back(std::move(acl));
    } else {
      const uint64_t fingerprint = mirror::AclFingerprintOf(acl);
      acls.emplace(fingerprint, std::move(acl));
    }
  }
  if (!on_cluster.empty()) {
    draft.Omit("",
               "ACLs on the cluster are not copied, because they would let the source "
               "administer this one: create those that you need with weir acl (the source has " +
                   std::to_string(on_cluster.size()) + ", such as " + TextOf(on_cluster.front()) +
                   ")");
  }
  return acls;
}

// Restrictions come first, so that no entry grants more than the source did before or does now.
std::vector<AclChange> AclChangesFor(const security::State& state, const AclsByFingerprint& wanted,
                                     const std::set<uint64_t>& gone) {
  std::vector<AclChange> changes;
  for (const auto& [fingerprint, acl] : wanted) {
    if (!state.acls.Contains(acl)) changes.push_back({fingerprint, acl, true});
  }
  if (!gone.empty()) {
    for (const auto& stored : state.acls) {
      const uint64_t fingerprint = mirror::AclFingerprintOf(stored.first);
      if (gone.contains(fingerprint)) changes.push_back({fingerprint, stored.first, false});
    }
  }
  std::ranges::sort(changes, {}, [](const AclChange& change) {
    return std::pair(!change.restricts(), change.fingerprint);
  });
  return changes;
}

// The source removes nothing from a promoted topic. A pattern is first replaced by its name.
std::vector<AclChange> SparingPromoted(const MirrorDraft& draft,
                                       const std::vector<AclChange>& changes) {
  const std::set<std::string> promoted = draft.PromotedTopicsOf(draft.mirror().name);
  std::vector<AclChange> spared;
  std::set<Acl> named;
  for (const AclChange& change : changes) {
    const std::vector<Acl> kept =
        change.is_added ? std::vector<Acl>() : mirror::AclsByName(change.acl, promoted);
    for (const Acl& acl : kept) {
      if (draft.image().security.acls.Contains(acl) || !named.insert(acl).second) continue;
      spared.push_back({.acl = acl, .is_added = true, .is_handed_over = true});
    }
    if (std::ranges::count(kept, change.acl) == 0) spared.push_back(change);
  }
  return spared;
}

// Returns whether the entry has taken them all.
bool AddAclChanges(Draft& step, metadata::Mirror mirror, std::set<uint64_t> copied,
                   const std::vector<AclChange>& changes) {
  size_t reserved_bytes = metadata::ToRecord(mirror).ByteSizeLong();
  size_t count = 0;
  for (const AclChange& change : changes) {
    const metadata::v1::Record record =
        change.is_added ? metadata::ToRecord(change.acl) : metadata::ToRemoveAclRecord(change.acl);
    reserved_bytes += kAclOverheadBytes;
    if (count == kDeletedAclsMax || !step.HasRoomFor(reserved_bytes + record.ByteSizeLong())) break;
    step.Add(record);
    ++count;
    if (change.is_handed_over) continue;
    if (change.is_added) {
      copied.insert(change.fingerprint);
    } else {
      copied.erase(change.fingerprint);
    }
  }
  if (!std::ranges::equal(copied, mirror.copied_acls)) {
    mirror.copied_acls.assign(copied.begin(), copied.end());
    step.Add(metadata::ToRecord(mirror));
  }
  return count == changes.size();
}

Answer<void> FollowAcls(MirrorDraft& draft, const AclsByFingerprint& wanted) {
  const metadata::Mirror mirror = draft.mirror();
  std::set<uint64_t> copied;
  std::set<uint64_t> gone;
  for (const uint64_t fingerprint : mirror.copied_acls) {
    (wanted.contains(fingerprint) ? copied : gone).insert(fingerprint);
  }
  const security::State& state = draft.image().security;
  std::vector<AclChange> changes = AclChangesFor(state, wanted, gone);
  const auto added = static_cast<size_t>(std::ranges::count_if(changes, &AclChange::is_added));
  const size_t owned = copied.size() + changes.size();
  if (state.acls.size() + added > kClusterAclsMax || owned > kMirrorAclsMax) {
    // Some ALLOWs without their DENYs would grant too much, so only revocations follow.
    draft.Omit("", "new ACLs are not copied, because a cluster can have at most " +
                       std::to_string(kClusterAclsMax) + " and a mirror " +
                       std::to_string(kMirrorAclsMax) + ": delete some, or exclude ACLs");
    std::erase_if(changes,
                  [](const AclChange& change) { return change.is_added || !change.restricts(); });
    copied.insert(gone.begin(), gone.end());
  }
  changes = SparingPromoted(draft, changes);
  // One that somebody has deleted here is forgotten at once, and the others when they are removed.
  for (const AclChange& change : changes) {
    if (!change.is_added) copied.insert(change.fingerprint);
  }
  bool is_complete = true;
  const Answer<void> merged = draft.AddStep([&](Draft& step) {
    is_complete = AddAclChanges(step, mirror, std::move(copied), changes);
    return Answer<void>();
  });
  if (!is_complete) draft.MarkFull();
  return merged;
}

}  // namespace

// A DENY must find its role's members when it arrives, and keep them until it is gone.
Answer<void> SyncAcls(MirrorDraft& draft, const MirrorRequest::Acls& source) {
  if (draft.mirror().is_paused || draft.has_ended()) return {};
  RETURN_IF_ERROR(StoreEchoes(draft, &metadata::Mirror::acl_echoes,
                              {source.echoes().begin(), source.echoes().end()}));
  AclsByFingerprint wanted = CopyableAcls(draft, source);
  // The original of an echo may have been revoked here since the node read both clusters.
  for (const uint64_t echo : source.echoes()) {
    const auto found = wanted.find(echo);
    if (found != wanted.end() && !draft.image().security.acls.Contains(found->second)) {
      wanted.erase(found);
    }
  }
  RETURN_IF_ERROR(FollowRoles(draft, source, wanted));
  RETURN_IF_ERROR(FollowAcls(draft, wanted));
  return RemoveUnusedRoles(draft, source);
}

Answer<void> Adopt(MirrorDraft& draft, const MirrorRequest::Adoption& shared) {
  metadata::Mirror mirror = draft.mirror();
  mirror::AddFingerprints(shared.acls(), kMirrorAclsMax, mirror.copied_acls);
  mirror::AddFingerprints(shared.members(), kMirrorMembersMax, mirror.copied_members);
  draft.SetMirror(mirror);
  return {};
}

}  // namespace weir::decide
