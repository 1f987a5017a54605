// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/quotas.h"

#include <algorithm>
#include <set>
#include <utility>
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/names.h"
#include "common/security/admin/quota_keys.h"
#include "storage/features/mirroring/source/core/echoes.h"
#include "storage/features/mirroring/source/core/responses.h"

namespace weir::mirror {
namespace {

using security::QuotaName;
using QuotaEntry = kafka::DescribeClientQuotasResponse::Entry;

Answer<security::QuotaEntity> EntityIn(const QuotaEntry& entry) {
  security::QuotaEntity entity;
  const std::map<std::string_view, QuotaName*> slots = {
      {"user", &entity.user}, {"client-id", &entity.client_id}, {"ip", &entity.ip}};
  for (const auto& [type, name] : entry.entity) {
    if (!slots.contains(type))
      return Refuse(ErrorCode::kInvalidRequest, "Weir has no quotas for " + security::Quoted(type));
    *slots.at(type) = name ? QuotaName{QuotaName::Kind::kExact, std::string(*name)}
                           : QuotaName{QuotaName::Kind::kDefault, ""};
  }
  return security::Normalize(entity);
}

bool NamesNobody(const security::QuotaEntity& entity) {
  return entity.user.name.empty() && entity.client_id.name.empty() && entity.ip.name.empty();
}

void AddValues(const security::QuotaEntity& entity, const QuotaEntry& entry, SourceQuotas& out) {
  for (const auto& [key, value] : entry.values) {
    const auto type = security::ParseQuotaKey(key, entity);
    const Answer<void> valid =
        type ? security::ValidateQuotaValue(*type, value) : std::unexpected(type.error());
    if (valid) {
      out.copied[entity][*type] = value;
    } else {
      out.left_out[TextOf(entity)] = valid.error().message;
    }
  }
}

template <class Keeps>
Quotas ValuesThat(const Quotas& quotas, Keeps keeps) {
  Quotas kept;
  for (const auto& [entity, values] : quotas) {
    for (const auto& each : values) {
      if (keeps(entity, each, QuotaFingerprintOf(entity, each.first, each.second)))
        kept[entity].insert(each);
    }
  }
  return kept;
}

}  // namespace

SourceQuotas UnlistedQuotas(std::string reason) {
  return {.is_listed = false, .left_out = {{"", std::move(reason)}}};
}

SourceQuotas QuotasIn(const kafka::DescribeClientQuotasResponse& response,
                      const admin::v1::MirrorSpec& spec) {
  const ErrorCode code{response.error_code};
  if (code == ErrorCode::kClusterAuthorizationFailed)
    return UnlistedQuotas(
        "the mirror's user needs DESCRIBE_CONFIGS on the source cluster to read its quotas");
  // Hosted services reject the request in various ways, which must not prevent a promotion.
  if (code != ErrorCode::kNone || !response.entries)
    return UnlistedQuotas(
        SourceRefusal(code, "DescribeClientQuotas", response.error_message).message);
  SourceQuotas quotas;
  for (const QuotaEntry& entry : *response.entries) {
    const auto entity = EntityIn(entry);
    if (!entity) {
      quotas.left_out[""] = entity.error().message;
    } else if (NamesNobody(*entity) && !spec.topics().empty()) {
      quotas.left_out[TextOf(*entity)] =
          "a mirror with --topic copies no defaults, which would limit all clients here";
    } else {
      AddValues(*entity, entry, quotas);
    }
  }
  quotas.echoes.insert(response.weir_echoes.begin(), response.weir_echoes.end());
  return quotas;
}

SourceQuotas WithoutStaleEchoes(SourceQuotas source, const metadata::Mirror& mirror,
                                const security::State& here) {
  EchoFinder echoes(source.echoes, mirror);
  if (!echoes.is_mutual()) return source;
  source.copied =
      ValuesThat(source.copied, [&](const auto& entity, const auto& value, uint64_t fingerprint) {
        const security::QuotaValues* own = here.quotas.Find(entity);
        const bool exists_here = own != nullptr && std::ranges::count(*own, value) > 0;
        if (!echoes.NoteAndCheckStale(fingerprint, exists_here)) return true;
        if (!echoes.IsReported(fingerprint) && (own == nullptr || !own->contains(value.first))) {
          source.removed_here = TextOf(entity);
          source.left_out[TextOf(entity)] = kRemovedHere;
        }
        return false;
      });
  source.echoes = echoes.found();
  return source;
}

Quotas FollowedQuotas(const SourceQuotas& source, const metadata::Mirror& mirror) {
  if (source.echoes.empty()) return source.copied;
  return ValuesThat(source.copied, [&](const auto&, const auto&, uint64_t fingerprint) {
    return !source.echoes.contains(fingerprint) ||
           std::ranges::binary_search(mirror.copied_quotas, fingerprint);
  });
}

}  // namespace weir::mirror
