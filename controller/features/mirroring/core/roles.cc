// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/core/roles.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>
#include "common/base/concat.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/security_records.h"
#include "common/mirroring/acls.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/names.h"
#include "controller/decide/security/limits.h"
#include "controller/features/mirroring/core/decisions.h"

namespace weir::decide {
namespace {

using Members = std::set<std::string>;

// A fingerprint in the mirror's record, and the tag and length of a role's record.
constexpr size_t kMemberOverheadBytes = 16;

// The empty member stands for the role itself, so a role that does not exist has none.
Members MembersOf(const security::Role* role) {
  if (role == nullptr) return {};
  Members members(role->members.begin(), role->members.end());
  members.emplace();
  return members;
}

// Adds the changes of roles to one step, with the mirror's record of what it has added.
class RoleEditor {
 public:
  RoleEditor(MirrorDraft& draft, Draft& step)
      : draft_(draft),
        step_(step),
        mirror_(draft.mirror()),
        reserved_bytes_(metadata::ToRecord(mirror_).ByteSizeLong() +
                        (kMirrorMembersMax * kMemberOverheadBytes)) {
    if (mirror_.copied_members.empty()) return;
    // Members that somebody has removed here are forgotten.
    for (const auto& [name, role] : step.image().security.roles) {
      for (const std::string& member : MembersOf(&role)) {
        const uint64_t fingerprint = mirror::MemberFingerprintOf(name, member);
        if (std::ranges::binary_search(mirror_.copied_members, fingerprint))
          copied_.insert(fingerprint);
      }
    }
  }

  Members Stored(const std::string& role) const {
    return MembersOf(step_.image().security.roles.Find(role));
  }

  // `wanted`, and the members that were added in this cluster.
  Members Merged(const std::string& role, Members wanted) const {
    for (const std::string& member : Stored(role)) {
      if (!IsCopied(role, member)) wanted.insert({"", member});
    }
    return wanted;
  }

  bool WouldChangeMembers(const std::string& role, const Members& wanted) const {
    Members stored = Stored(role);
    stored.emplace();
    return Merged(role, wanted) != stored;
  }

  // Members that both clusters have become the mirror's, or a standby would stop following after a
  // failback.
  void Follow(const std::string& role, Members wanted) {
    if (!FitsLimits(role, wanted)) {
      draft_.Omit("", Concat("new members of role ", security::Quoted(role),
                             " are not copied, because a role can have at most ", kRoleMembersMax,
                             ", a mirror ", kMirrorMembersMax, ", and a cluster ", kClusterRolesMax,
                             " roles"));
      std::erase_if(wanted, [&](const std::string& each) { return !IsCopied(role, each); });
    }
    const Members stored = Stored(role);
    const Members members = Merged(role, wanted);
    if (members != stored && !Store(role, members)) return draft_.MarkFull();
    for (const std::string& each : stored) copied_.erase(mirror::MemberFingerprintOf(role, each));
    for (const std::string& each : wanted) copied_.insert(mirror::MemberFingerprintOf(role, each));
  }

  // For a role that does not follow now, so that a later removal at the source is noticed.
  void NoteShared(const std::string& role, const Members& wanted) {
    for (const std::string& each : Stored(role)) {
      if (!each.empty() && wanted.contains(each) && copied_.size() < kMirrorMembersMax)
        copied_.insert(mirror::MemberFingerprintOf(role, each));
    }
  }

  void Finish() {
    if (std::ranges::equal(copied_, mirror_.copied_members)) return;
    mirror_.copied_members.assign(copied_.begin(), copied_.end());
    step_.Add(metadata::ToRecord(mirror_));
  }

 private:
  bool IsCopied(const std::string& role, const std::string& member) const {
    return copied_.contains(mirror::MemberFingerprintOf(role, member));
  }

  bool FitsLimits(const std::string& role, const Members& wanted) const {
    const auto added = static_cast<size_t>(
        std::ranges::count_if(wanted, [&](const auto& each) { return !IsCopied(role, each); }));
    if (added == 0) return true;
    const auto& roles = step_.image().security.roles;
    return Merged(role, wanted).size() - 1 <= kRoleMembersMax &&
           copied_.size() + added <= kMirrorMembersMax &&
           (roles.Contains(role) || roles.size() < kClusterRolesMax);
  }

  // False if the entry is full.
  bool Store(const std::string& role, const Members& members) {
    const metadata::v1::Record record =
        members.empty()
            ? metadata::ToRemoveRoleRecord(role)
            : metadata::ToRecord(role, security::Role{{std::next(members.begin()), members.end()}});
    if (!step_.empty() && !step_.HasRoomFor(reserved_bytes_ + record.ByteSizeLong())) return false;
    step_.Add(record);
    return true;
  }

  MirrorDraft& draft_;
  Draft& step_;
  metadata::Mirror mirror_;
  const size_t reserved_bytes_;
  std::set<uint64_t> copied_;
};

template <class Edit>
Answer<void> EditRoles(MirrorDraft& draft, Edit edit) {
  return draft.AddStep([&](Draft& step) {
    RoleEditor editor(draft, step);
    edit(editor);
    editor.Finish();
    return Answer<void>();
  });
}

bool HasSameSource(const MirrorDraft& draft, const metadata::Mirror& other) {
  return other.name == draft.mirror().name ||
         (!other.source_cluster_id.empty() &&
          other.source_cluster_id == draft.mirror().source_cluster_id);
}

bool IsCopiedFromSameSource(const MirrorDraft& draft, uint64_t fingerprint) {
  return std::ranges::any_of(draft.image().mirrors, [&](const auto& each) {
    return HasSameSource(draft, each.second) &&
           std::ranges::binary_search(each.second.copied_acls, fingerprint);
  });
}

std::set<std::string> PromotedTopicsOfSameSource(const MirrorDraft& draft) {
  std::set<std::string> promoted;
  for (const auto& [name, mirror] : draft.image().mirrors) {
    if (HasSameSource(draft, mirror)) promoted.merge(draft.PromotedTopicsOf(name));
  }
  return promoted;
}

// By role, one ACL through which its members have rights that are not the source's to give.
std::map<std::string, security::Acl> LocalAclsOfRoles(const MirrorDraft& draft,
                                                      const AclsByFingerprint& wanted) {
  const std::set<std::string> promoted = PromotedTopicsOfSameSource(draft);
  std::map<std::string, security::Acl> local;
  for (const auto& [acl, stored] : draft.image().security.acls) {
    const std::optional<std::string> role = mirror::RoleOf(acl);
    if (!role) continue;
    const uint64_t fingerprint = mirror::AclFingerprintOf(acl);
    const bool is_copied =
        wanted.contains(fingerprint) || IsCopiedFromSameSource(draft, fingerprint);
    if (!is_copied || !mirror::AclsByName(acl, promoted).empty()) local.emplace(*role, acl);
  }
  return local;
}

Answer<Members> ValidMembers(const metadata::v1::SecurityRecord::Role& role) {
  RETURN_IF_ERROR(security::ValidateRoleName(role.name()));
  Members members = {""};
  for (const std::string& member : role.members()) {
    RETURN_IF_ERROR(security::ValidateMember(member));
    members.insert(member);
  }
  return members;
}

}  // namespace

Answer<void> FollowRoles(MirrorDraft& draft, const MirrorRequest::Acls& source,
                         const AclsByFingerprint& wanted) {
  if (source.roles().empty()) return {};
  const auto local_acls = LocalAclsOfRoles(draft, wanted);
  return EditRoles(draft, [&](RoleEditor& editor) {
    for (const auto& role : source.roles()) {
      const std::string omitted = "role " + security::Quoted(role.name()) + " is not copied";
      const Answer<Members> members = ValidMembers(role);
      if (!members) {
        draft.Omit("", Concat(omitted, ": ", members.error().message));
        continue;
      }

      if (!local_acls.contains(role.name())) {
        editor.Follow(role.name(), *members);
        continue;
      }
      editor.NoteShared(role.name(), *members);
      if (editor.WouldChangeMembers(role.name(), *members)) {
        draft.Omit("", Concat(omitted, ", because the source does not control its ACL ",
                              TextOf(local_acls.at(role.name())),
                              ": weir mirror verify names the members that differ; correct them in "
                              "either cluster with weir role"));
      }
    }
  });
}

Answer<void> RemoveUnusedRoles(MirrorDraft& draft, const MirrorRequest::Acls& source) {
  if (draft.mirror().copied_members.empty()) return {};
  std::set<std::string> used;
  for (const auto& role : source.roles()) used.insert(role.name());
  for (const auto& [acl, stored] : draft.image().security.acls) {
    if (auto role = mirror::RoleOf(acl)) used.insert(*std::move(role));
  }
  return EditRoles(draft, [&](RoleEditor& editor) {
    for (const auto& [name, role] : draft.image().security.roles) {
      if (!used.contains(name)) editor.Follow(name, {});
    }
  });
}

}  // namespace weir::decide
