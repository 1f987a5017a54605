// SPDX-License-Identifier: Apache-2.0
// DescribeClientQuotas and AlterClientQuotas.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/security/admin/messages.h"
#include "common/security/admin/names.h"
#include "common/security/admin/quota_keys.h"
#include "proto/admin/security.pb.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/security/mirror_echoes.h"
#include "storage/kafka/requests/security/refusals.h"
#include "storage/kafka/schema/alter_client_quotas.h"
#include "storage/kafka/schema/describe_client_quotas.h"

namespace weir::kafka {
namespace {

using security::QuotaEntity;
using security::QuotaName;
using QuotaUpdated = admin::v1::UpdateQuotaResponse;

// One entity type of Kafka's protocol.
struct Dimension {
  std::string_view type;
  QuotaName QuotaEntity::* name;
};

constexpr std::array<Dimension, 3> kDimensions = {{{"user", &QuotaEntity::user},
                                                   {"client-id", &QuotaEntity::client_id},
                                                   {"ip", &QuotaEntity::ip}}};

Answer<Dimension> DimensionNamed(std::string_view type, ErrorCode code_if_unknown) {
  const auto* found = std::ranges::find(kDimensions, type, &Dimension::type);
  if (found != kDimensions.end()) return *found;
  return Refuse(code_if_unknown,
                security::Quoted(type) + " is not an entity type: use user, client-id or ip");
}

std::unexpected<Refusal> RefuseRepeatedType(std::string_view type) {
  return Refuse(ErrorCode::kInvalidRequest,
                "the entity type " + std::string(type) + " is named twice: name it once");
}

// The filter of DescribeClientQuotas.
class QuotaFilter {
 public:
  static Answer<QuotaFilter> Parse(const DescribeClientQuotasRequest& request) {
    QuotaFilter filter;
    filter.is_strict_ = request.strict;
    for (const auto& component : request.components) {
      RETURN_IF_ERROR(filter.Add(component));
    }
    if (filter.Find("ip") != nullptr && filter.conditions_.size() > 1) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "a filter for ip cannot also name a user or a client-id");
    }
    return filter;
  }

  bool Matches(const QuotaEntity& entity) const {
    return std::ranges::all_of(kDimensions, [&](const Dimension& dimension) {
      const QuotaName& name = entity.*dimension.name;
      const bool is_absent = name.kind == QuotaName::Kind::kAbsent;
      const Condition* condition = Find(dimension.type);
      if (condition == nullptr) return is_absent || !is_strict_;
      return condition->name ? *condition->name == name : !is_absent;
    });
  }

 private:
  // Kafka's numbers.
  static constexpr int8_t kMatchExact = 0;
  static constexpr int8_t kMatchDefault = 1;
  static constexpr int8_t kMatchAny = 2;

  struct Condition {
    std::string_view type;
    // Nothing: any name, or the default.
    std::optional<QuotaName> name;
  };

  const Condition* Find(std::string_view type) const {
    const auto found = std::ranges::find(conditions_, type, &Condition::type);
    return found == conditions_.end() ? nullptr : &*found;
  }

  Answer<void> Add(const DescribeClientQuotasRequest::Component& component) {
    const auto& [type, match_type, match] = component;
    const auto dimension = DimensionNamed(
        type, type.empty() ? ErrorCode::kInvalidRequest : ErrorCode::kUnsupportedVersion);
    if (!dimension) return std::unexpected(dimension.error());
    if (Find(type) != nullptr) return RefuseRepeatedType(type);
    if (match_type < kMatchExact || match_type > kMatchAny ||
        match.has_value() != (match_type == kMatchExact)) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "match_type must be 0 with a name, or 1 or 2 without one");
    }
    Condition condition{dimension->type};
    if (match_type == kMatchDefault) condition.name = {QuotaName::Kind::kDefault, ""};
    if (match) {
      const auto address = type == "ip" ? security::NormalizeAddress(*match) : std::nullopt;
      condition.name = {QuotaName::Kind::kExact, address.value_or(std::string(*match))};
    }
    conditions_.push_back(std::move(condition));
    return {};
  }

  std::vector<Condition> conditions_;
  bool is_strict_ = false;
};

DescribeClientQuotasResponse::Entry DescribeQuota(const QuotaEntity& entity,
                                                  const security::QuotaValues& values) {
  DescribeClientQuotasResponse::Entry entry;
  for (const Dimension& dimension : kDimensions) {
    const QuotaName& name = entity.*dimension.name;
    if (name.kind == QuotaName::Kind::kAbsent) continue;
    entry.entity.push_back({dimension.type, name.name});
    if (name.kind == QuotaName::Kind::kDefault) entry.entity.back().entity_name.reset();
  }
  for (const auto& [type, value] : values) entry.values.push_back({NameOf(type), value});
  return entry;
}

Answer<QuotaEntity> QuotaEntityIn(const AlterClientQuotasRequest::Entry& entry) {
  QuotaEntity entity;
  for (const auto& [type, name] : entry.entity) {
    const auto dimension = DimensionNamed(type, ErrorCode::kInvalidRequest);
    if (!dimension) return std::unexpected(dimension.error());
    QuotaName& slot = entity.*dimension->name;
    if (slot.kind != QuotaName::Kind::kAbsent) return RefuseRepeatedType(type);
    slot = {name ? QuotaName::Kind::kExact : QuotaName::Kind::kDefault,
            std::string(name.value_or(""))};
  }
  return security::Normalize(std::move(entity));
}

admin::v1::UpdateQuotaRequest ToUpdateQuota(const QuotaEntity& entity,
                                            const AlterClientQuotasRequest::Entry& entry,
                                            bool validate_only) {
  admin::v1::UpdateQuotaRequest request;
  *request.mutable_entity() = ToMessage(entity);
  request.set_validate_only(validate_only);
  // Kafka stores a quota under any name.
  request.set_allow_unusual_names(true);
  for (const auto& op : entry.ops) {
    if (op.remove) {
      request.add_remove(std::string(op.key));
      continue;
    }
    admin::v1::QuotaValue& value = *request.add_set();
    value.set_key(std::string(op.key));
    value.set_value(op.value);
  }
  return request;
}

// Clients find their results by the entity, so it is echoed as they spelled it.
void AnswerWithEntities(Call<AlterClientQuotasApi>& call,
                        std::vector<AlterClientQuotasResponse::Entry> results) {
  for (size_t i = 0; i < results.size(); ++i) {
    for (const auto& [type, name] : call.request().entries[i].entity) {
      results[i].entity.push_back({type, name});
    }
  }
  call.Answer({.entries = std::move(results)});
}

}  // namespace

void DescribeClientQuotasApi::Serve(Broker& broker,
                                    std::shared_ptr<Call<DescribeClientQuotasApi>> call) {
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kDescribeConfigs);
  const Answer<QuotaFilter> filter =
      allowed ? QuotaFilter::Parse(call->request()) : std::unexpected(allowed.error());
  DescribeClientQuotasResponse response{.entries = std::nullopt};
  Tell(filter, response);
  if (filter) {
    AddEchoes(broker.catalog->image(), call->request().weir_mirror_cluster,
              &metadata::Mirror::copied_quotas, response.weir_echoes);
    auto& entries = response.entries.emplace();
    for (const auto& [entity, values] : broker.catalog->image().security.quotas) {
      if (filter->Matches(entity)) entries.push_back(DescribeQuota(entity, values));
    }
  }
  call->Answer(response);
}

void AlterClientQuotasApi::Serve(Broker& broker, std::shared_ptr<Call<AlterClientQuotasApi>> call) {
  using Reported = AlterClientQuotasResponse::Entry;
  const auto& entries = call->request().entries;
  const auto admitted = WithinLimit(
      RequestAccess(broker, *call).Cluster(AclOperation::kAlterConfigs), entries.size());
  if (!admitted) return AnswerWithEntities(*call, RefuseEach<Reported>(admitted, entries.size()));
  auto twice = NamedTwice(
      entries, [](const auto& entry) { return QuotaEntityIn(entry).value_or(QuotaEntity()); });
  auto update = [&broker, call, twice = std::move(twice)](
                    size_t place, Callback<void(Answer<QuotaUpdated>)> done) {
    const auto& entry = call->request().entries[place];
    const auto entity = QuotaEntityIn(entry);
    if (!entity) return done(std::unexpected(entity.error()));
    if (twice.contains(*entity)) return done(RefuseTwice());
    Ask<QuotaUpdated>(broker, call->caller(), admin::v1::Quotas::kUpdateQuota,
                      ToUpdateQuota(*entity, entry, call->request().validate_only),
                      std::move(done));
  };
  auto respond = [call](const std::vector<Answer<QuotaUpdated>>& answers) {
    std::vector<Reported> results;
    for (const auto& answer : answers) Tell(answer, results.emplace_back());
    AnswerWithEntities(*call, std::move(results));
  };
  ChangeEach<QuotaUpdated>(broker, entries.size(), 0, std::move(update), std::move(respond));
}

}  // namespace weir::kafka
