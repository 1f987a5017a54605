// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <utility>

#include <functional>
#include "common/security/admin/messages.h"
#include "common/security/admin/quota_keys.h"
#include "controller/service/security/methods.h"
#include "controller/service/security/mirrored.h"
#include "controller/service/security/name_checks.h"
#include "controller/service/security/requests.h"
#include "proto/admin/security.pb.h"

namespace weir::service {
namespace {

namespace v1 = admin::v1;

// The quota of `key`, if the entity can have it and the request has not named it before.
Answer<security::QuotaType> NextQuotaType(const std::string& key,
                                          const decide::UpdateQuota& change) {
  auto type = security::ParseQuotaKey(key, change.entity);
  if (!type || (!change.set.contains(*type) && !change.remove.contains(*type))) return type;
  return Refuse(ErrorCode::kInvalidRequest, key + " is named twice in the request: name it once");
}

Answer<decide::Command> UpdateQuotaCommand(const metadata::Image& image,
                                           const v1::UpdateQuotaRequest& request) {
  RETURN_IF_ERROR(CheckNames(image.security, request));
  auto entity = security::FromMessage(request.entity());
  if (!entity) return std::unexpected(entity.error());
  decide::UpdateQuota change{.entity = *std::move(entity), .is_create_only = request.create_only()};
  for (const v1::QuotaValue& value : request.set()) {
    const auto type = NextQuotaType(value.key(), change);
    if (!type) return std::unexpected(type.error());
    change.set[*type] = value.value();
  }
  for (const std::string& key : request.remove()) {
    const auto type = NextQuotaType(key, change);
    if (!type) return std::unexpected(type.error());
    change.remove.insert(*type);
  }
  return SecurityCommand(std::move(change), request.request_id());
}

size_t AddListedQuota(const metadata::Image& image, v1::ListQuotasResponse& response,
                      const security::QuotaEntity& entity, const security::QuotaValues& values) {
  v1::Quota& out = *response.add_quotas();
  *out.mutable_entity() = security::ToMessage(entity);
  for (const auto& [type, value] : values) {
    v1::QuotaValue& added = *out.add_values();
    added.set_key(std::string(NameOf(type)));
    added.set_value(value);
    const auto fingerprint = [&] { return mirror::QuotaFingerprintOf(entity, type, value); };
    if (IsMirrored(image, &metadata::Mirror::copied_quotas, fingerprint))
      out.add_mirrored_keys(added.key());
  }
  return out.ByteSizeLong();
}

Answer<v1::ListQuotasResponse> ListQuotas(const metadata::Image& image,
                                          const v1::ListQuotasRequest& request) {
  return ListPage<v1::ListQuotasResponse>(image, image.security.quotas, request,
                                          std::bind_front(AddListedQuota, std::cref(image)));
}

}  // namespace

host::Methods QuotaMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Quotas::kUpdateQuota] =
      calls->Change<v1::UpdateQuotaResponse>([calls](const v1::UpdateQuotaRequest& request) {
        return UpdateQuotaCommand(calls->image(), request);
      });
  methods[admin::v1::Quotas::kListQuotas] = calls->Read(ListQuotas);
  return methods;
}

}  // namespace weir::service
