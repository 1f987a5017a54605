// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/acl_filter.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "common/base/concat.h"
#include "common/mirroring/acls.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/names.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/source/core/echoes.h"

namespace weir::mirror {
namespace {

using security::Acl;

// What one ACL can apply to. The wildcard is the empty prefix.
struct NamePattern {
  std::string text;
  bool is_prefix = false;
  auto operator<=>(const NamePattern&) const = default;

  bool Contains(const NamePattern& other) const {
    return is_prefix ? other.text.starts_with(text) : *this == other;
  }
};

NamePattern PatternOf(const Acl& acl) {
  if (acl.pattern_type == security::PatternType::kPrefixed) return {acl.resource_name, true};
  return acl.resource_name == security::kWildcard ? NamePattern{"", true}
                                                  : NamePattern{acl.resource_name, false};
}

Acl WithPattern(Acl acl, const NamePattern& pattern) {
  using enum security::PatternType;
  acl.pattern_type = pattern.is_prefix && !pattern.text.empty() ? kPrefixed : kLiteral;
  acl.resource_name = pattern.text.empty() ? std::string(security::kWildcard) : pattern.text;
  return acl;
}

// A part of `pattern` that has all the names that `filter` matches in it. Nothing if there is none.
std::optional<NamePattern> PartMatching(const NamePattern& pattern, const std::string& filter) {
  if (!pattern.is_prefix) {
    return Matches(filter, pattern.text) ? std::optional(pattern) : std::nullopt;
  }
  const NamePattern stem{filter.substr(0, filter.find('*')), filter.contains('*')};
  if (pattern.Contains(stem)) return stem;
  return stem.Contains(pattern) ? std::optional(pattern) : std::nullopt;
}

bool MatchesAll(const std::string& filter, const NamePattern& pattern) {
  return Matches(filter, pattern.text) && (!pattern.is_prefix || filter.ends_with('*'));
}

struct Confined {
  std::set<NamePattern> parts;
  // False if some selected names are in no part.
  bool is_complete = true;
};

// A part of a DENY may have names that are not selected, and a part of an ALLOW may not.
Confined Confine(const Acl& acl, const Filters& included, const Filters& excluded) {
  const NamePattern pattern = PatternOf(acl);
  Confined confined;
  const auto add_part = [&](const std::string& filter) {
    const std::optional<NamePattern> part = PartMatching(pattern, filter);
    const auto has_all = [&](const std::string& each) { return MatchesAll(each, *part); };
    const auto has_some = [&](const std::string& each) {
      return PartMatching(*part, each).has_value();
    };
    if (!part || std::ranges::any_of(excluded, has_all)) return;
    const bool is_exact = has_all(filter) && std::ranges::none_of(excluded, has_some);
    if (is_exact || acl.permission == security::Permission::kDeny) {
      confined.parts.insert(*part);
    } else {
      confined.is_complete = false;
    }
  };
  if (included.empty()) add_part("*");
  std::ranges::for_each(included, add_part);
  if (confined.parts.contains(pattern)) return {{pattern}};
  return confined;
}

// The topics that `acl` applies to, and none of its parts does.
std::vector<NamePattern> TopicsBeyond(const Acl& acl, const Confined& confined,
                                      const std::set<std::string>& topics) {
  const NamePattern pattern = PatternOf(acl);
  std::vector<NamePattern> beyond;
  if (confined.parts.contains(pattern)) return beyond;
  for (auto name = topics.lower_bound(pattern.text); name != topics.end(); ++name) {
    const NamePattern topic{*name, false};
    if (!pattern.Contains(topic)) break;
    const auto has_topic = [&](const NamePattern& part) { return part.Contains(topic); };
    if (std::ranges::none_of(confined.parts, has_topic)) beyond.push_back(topic);
  }
  return beyond;
}

class AclConfiner {
 public:
  AclConfiner(const admin::v1::MirrorSpec& spec, const std::set<std::string>& topics)
      : spec_(spec), topics_(topics) {}

  Confined Apply(const Acl& acl) {
    if (acl.resource_type == security::ResourceType::kTopic) return ApplyToTopics(acl);
    if (acl.resource_type != security::ResourceType::kGroup) return {{PatternOf(acl)}};
    return Confine(acl, spec_.groups(), spec_.excluded_groups());
  }

 private:
  // Unlike its groups, a mirror's topics are known and last, so ACLs can name each of them.
  Confined ApplyToTopics(const Acl& acl) {
    Confined confined = Confine(acl, spec_.topics(), spec_.excluded_topics());
    const std::vector<NamePattern> named = TopicsBeyond(acl, confined, topics_);
    confined.is_complete = named_count_ + named.size() <= kNamingAclsMax;
    if (confined.is_complete) {
      named_count_ += named.size();
      confined.parts.insert(named.begin(), named.end());
    } else if (acl.permission == security::Permission::kDeny) {
      return {{PatternOf(acl)}};
    }
    return confined;
  }

  const admin::v1::MirrorSpec& spec_;
  const std::set<std::string>& topics_;
  size_t named_count_ = 0;
};

}  // namespace

SourceAcls FilterAcls(SourceAcls source, const admin::v1::MirrorSpec& spec,
                      const std::set<std::string>& topics, const security::State& here) {
  AclConfiner confiner(spec, topics);
  std::set<Acl> copied;
  for (const Acl& acl : source.copied) {
    const Confined confined = confiner.Apply(acl);
    for (const NamePattern& part : confined.parts) copied.insert(WithPattern(acl, part));
    if (confined.is_complete || here.acls.Contains(acl)) continue;
    if (source.refused.size() == kRefusedAclsMax) continue;
    source.refused.push_back("the ACL " + TextOf(acl) +
                             " cannot be confined to what the mirror's filters select: create it "
                             "here with weir acl if it may apply to the rest too");
  }
  source.copied.assign(copied.begin(), copied.end());
  return source;
}

SourceAcls WithoutPromoted(SourceAcls source, const std::set<std::string>& copied,
                           const std::set<std::string>& promoted, const security::State& here) {
  std::set<Acl> kept;
  for (const Acl& acl : source.copied) {
    if (here.acls.Contains(acl) || AclsByName(acl, promoted).empty()) {
      kept.insert(acl);
      continue;
    }
    source.withheld.push_back(acl);
    for (const Acl& named : AclsByName(acl, copied)) kept.insert(named);
  }
  source.copied.assign(kept.begin(), kept.end());
  return source;
}

SourceAcls WithoutStaleEchoes(SourceAcls source, const admin::v1::MirrorSpec& spec,
                              const std::set<std::string>& topics, const metadata::Mirror& mirror,
                              const security::State& here) {
  EchoFinder echoes(source.echoes, mirror);
  if (!echoes.is_mutual() || !source.roles) return source;
  const auto report = [&](uint64_t fingerprint, const std::string& what) {
    if (!echoes.IsReported(fingerprint) && source.refused.size() < kRefusedAclsMax)
      source.refused.push_back(Concat(what, " is not copied, because ", kRemovedHere));
  };
  AclConfiner confiner(spec, topics);
  std::set<std::optional<std::string>> named_roles;
  std::erase_if(source.copied, [&](const Acl& acl) {
    if (confiner.Apply(acl).parts.empty()) return false;
    named_roles.insert(RoleOf(acl));
    const uint64_t fingerprint = AclFingerprintOf(acl);
    if (!echoes.NoteAndCheckStale(fingerprint, here.acls.Contains(acl))) return false;
    report(fingerprint, "the ACL " + TextOf(acl));
    return true;
  });
  for (auto& [name, role] : *source.roles) {
    const security::Role* own = here.roles.Find(name);
    echoes.NoteAndCheckStale(MemberFingerprintOf(name, ""), own != nullptr);
    std::erase_if(role.members, [&](const std::string& member) {
      const uint64_t fingerprint = MemberFingerprintOf(name, member);
      if (!echoes.NoteAndCheckStale(
              fingerprint, own != nullptr && std::ranges::binary_search(own->members, member)))
        return false;
      if (named_roles.contains(name))
        report(fingerprint, Concat(security::Quoted(member), " in role ", security::Quoted(name)));
      return true;
    });
  }
  source.echoes = echoes.found();
  return source;
}

SourceAcls WithNamedRoles(SourceAcls source, const std::vector<uint64_t>& copied_members,
                          const security::State& here) {
  if (!source.roles) return source;
  std::map<std::string, security::Role> named;
  for (const Acl& acl : source.copied) {
    if (const auto role = RoleOf(acl)) named.try_emplace(*role, (*source.roles)[*role]);
  }
  std::set<std::optional<std::string>> used;
  for (const auto& [acl, stored] : here.acls) used.insert(RoleOf(acl));
  for (const auto& [name, role] : here.roles) {
    const auto is_copied = [&](std::string_view member) {
      return std::ranges::binary_search(copied_members, MemberFingerprintOf(name, member));
    };
    if (used.contains(name) && (is_copied("") || std::ranges::any_of(role.members, is_copied)))
      named.try_emplace(name, (*source.roles)[name]);
  }
  source.roles = std::move(named);
  return source;
}

UncopiedRoles UncopiedRolesOf(const SourceAcls& source, const metadata::Image& image) {
  UncopiedRoles roles;
  if (source.roles) return roles;
  for (const security::Acl& acl : source.copied) {
    const std::optional<std::string> role = RoleOf(acl);
    if (!role) continue;
    const bool denies_nobody =
        acl.permission == security::Permission::kDeny && !image.security.roles.Contains(*role);
    (denies_nobody ? roles.denying_nobody : roles.others).insert(*role);
  }
  for (const std::string& role : roles.denying_nobody) roles.others.erase(role);
  return roles;
}

}  // namespace weir::mirror
