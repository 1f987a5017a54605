// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/shared_rights.h"

#include <algorithm>
#include <utility>

#include "common/host/work.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/authorizer.h"
#include "storage/features/mirroring/source/acls.h"

namespace weir::mirror {
namespace {

SharedRights SharedRightsOf(const SourceAcls& source, const std::set<std::string>& live,
                            const security::State& here) {
  SharedRights shared;
  const auto add = [&](uint64_t fingerprint, auto* list) {
    if (source.echoes.contains(fingerprint)) {
      shared.why_incomplete = "the clusters have mirrored each other, which affects quotas too";
    } else {
      list->Add(fingerprint);
    }
  };
  for (const security::Acl& acl : source.copied) {
    if (!here.acls.Contains(acl)) continue;
    if (MayServe(acl, live)) {
      shared.why_incomplete =
          "they may be needed for a topic that stays writable here, such as " + *live.begin();
    } else {
      add(AclFingerprintOf(acl), shared.adoption.mutable_acls());
    }
  }
  if (!source.roles) return shared;
  for (const auto& [name, role] : *source.roles) {
    const security::Role* own = here.roles.Find(name);
    for (const std::string& member : role.members) {
      if (own != nullptr && std::ranges::binary_search(own->members, member))
        add(MemberFingerprintOf(name, member), shared.adoption.mutable_members());
    }
  }
  return shared;
}

}  // namespace

host::Task<Answer<SharedRights>> ReadSharedRights(Link link, std::set<std::string> topics) {
  if (link.spec.exclude_acls() || link.core->image().security.acls.empty())
    co_return SharedRights();
  Answer<SourceAcls> source = co_await ReadSourceAcls(link, topics);
  if (!source) co_return std::unexpected(source.error());
  if (auto& roles = source->roles) {
    std::erase_if(*roles, [&](const auto& role) {
      return link.core->access->authorizer().NamesSuperUser(std::string(security::kRolePrefix) +
                                                            role.first);
    });
  }
  std::set<std::string> live = WritableTopicsOf(*link.core);
  for (const std::string& topic : topics) live.erase(topic);
  auto compare = [source = *std::move(source), live = std::move(live),
                  here = link.core->image().security] {
    return SharedRightsOf(source, live, here);
  };
  co_return co_await host::Computed(link.core->host.work, std::move(compare));
}

}  // namespace weir::mirror
