// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/core/roles.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>
#include "common/base/concat.h"
#include "common/metadata/features.h"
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
        mirror_bytes_(metadata::ToRecord(mirror_).ByteSizeLong()) {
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
      if (!copied_.contains(mirror::MemberFingerprintOf(role, member))) wanted.insert({"", member});
    }
    return wanted;
  }

  void Store(const std::string& role, Members members) {
    const Members stored = Stored(role);
    if (!FitsLimits(stored, members)) {
      draft_.Omit("", Concat("new members of role ", security::Quoted(role),
                             " are not copied, because a role can have at most ", kRoleMembersMax,
                             ", a mirror ", kMirrorMembersMax, ", and a cluster ", kClusterRolesMax,
                             " roles"));
      std::erase_if(members, [&](const std::string& each) { return !stored.contains(each); });
    }
    if (members == stored) return;
    const metadata::v1::Record record =
        members.empty()
            ? metadata::ToRemoveRoleRecord(role)
            : metadata::ToRecord(role, security::Role{{std::next(members.begin()), members.end()}});
    const size_t bytes = record.ByteSizeLong() + (members.size() * sizeof(uint64_t));
    if (!step_.empty() && !step_.HasRoomFor(mirror_bytes_ + bytes)) return draft_.MarkFull();
    // The factor leaves space for the record's tag and length.
    mirror_bytes_ += 2 * members.size() * sizeof(uint64_t);
    step_.Add(record);
    for (const std::string& member : stored) {
      if (!members.contains(member)) copied_.erase(mirror::MemberFingerprintOf(role, member));
    }
    for (const std::string& member : members) {
      if (!stored.contains(member)) copied_.insert(mirror::MemberFingerprintOf(role, member));
    }
  }

  void Finish() {
    if (std::ranges::equal(copied_, mirror_.copied_members)) return;
    mirror_.copied_members.assign(copied_.begin(), copied_.end());
    step_.Add(metadata::ToRecord(mirror_));
  }

 private:
  bool FitsLimits(const Members& stored, const Members& members) const {
    if (members.size() <= stored.size()) return true;
    return members.size() - 1 <= kRoleMembersMax &&
           copied_.size() + members.size() - stored.size() <= kMirrorMembersMax &&
           (!stored.empty() || step_.image().security.roles.size() < kClusterRolesMax);
  }

  MirrorDraft& draft_;
  Draft& step_;
  metadata::Mirror mirror_;
  size_t mirror_bytes_;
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

bool IsCopiedFromSameSource(const MirrorDraft& draft, uint64_t fingerprint) {
  return std::ranges::any_of(draft.image().mirrors, [&](const auto& each) {
    const auto& [name, mirror] = each;
    const bool is_sibling = !mirror.is_finished && !mirror.source_cluster_id.empty() &&
                            mirror.source_cluster_id == draft.mirror().source_cluster_id;
    return (is_sibling || name == draft.mirror().name) &&
           std::ranges::binary_search(mirror.copied_acls, fingerprint);
  });
}

// By role, one ACL through which its members have rights that are not the source's to give.
std::map<std::string, security::Acl> LocalAclsOfRoles(const MirrorDraft& draft,
                                                      const AclsByFingerprint& wanted) {
  const std::set<std::string> promoted = draft.PromotedTopics();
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
  RETURN_IF_ERROR(metadata::RequireLevel(draft.image(), metadata::kRacksLevel, "copied roles"));
  const auto local_acls = LocalAclsOfRoles(draft, wanted);
  return EditRoles(draft, [&](RoleEditor& editor) {
    for (const auto& role : source.roles()) {
      const std::string omitted = "role " + security::Quoted(role.name()) + " is not copied";
      const Answer<Members> members = ValidMembers(role);
      if (!members) {
        draft.Omit("", Concat(omitted, ": ", members.error().message));
        continue;
      }
      const Members merged = editor.Merged(role.name(), *members);
      if (!local_acls.contains(role.name())) {
        editor.Store(role.name(), merged);
      } else if (merged != editor.Stored(role.name())) {
        draft.Omit("", Concat(omitted, ", because the source does not control its ACL ",
                              TextOf(local_acls.at(role.name())),
                              ": set its members here with weir role"));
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
      if (!used.contains(name)) editor.Store(name, editor.Merged(name, {}));
    }
  });
}

}  // namespace weir::decide
