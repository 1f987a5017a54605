// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/consent/hazards.h"
#include "common/consent/plan.h"
#include "common/host/outbound.h"
#include "common/metadata/cluster_config.h"
#include "storage/features/mirroring/admin/methods.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/schemas/registry_request.h"

namespace weir::mirror {
namespace {

using node::v1::ChangeMirrorRequest;

constexpr Duration kLoginTimeMax = std::chrono::seconds(25);
constexpr int kExistingTopicsMax = 100;

// Otherwise the first round of schemas would be the first to notice.
Answer<void> CheckHttpAuthorities(const host::Host& host, const std::string& pem) {
  if (pem.empty() || host.outbound == nullptr) return {};
  const auto connector = host.outbound->NewTlsConnector({pem});
  if (connector) return {};
  return Refuse(ErrorCode::kInvalidRequest, "http_ca_pem: " + connector.error().message);
}

AdminCall<void> TryRegistry(Link link) {
  const v1::MirrorSource& source = link.spec.source();
  if (source.schema_registry_url().empty()) co_return Answer<void>();
  const Answer<void> probed = co_await ProbeRegistry(link.core->host, source, link.secrets);
  if (probed) co_return probed;
  co_return Refuse(ErrorCode::kInvalidConfig,
                   "schema_registry_url: " + PrintableExcerpt(probed.error().message));
}

// Only what has changed is tried, so that other options can be set while the source is down.
AdminCall<void> TryChangedLogins(const MirrorDirectory* mirrors, Definition stored, Link link) {
  const Definition updated{link.spec, link.secrets};
  if (!HasSameLogin(stored, updated)) {
    const auto source = co_await mirrors->LogIn(link.client);
    if (!source) co_return std::unexpected(source.error());
  }
  if (HasSameRegistryLogin(stored, updated)) co_return Answer<void>();
  co_return co_await TryRegistry(std::move(link));
}

ChangeMirrorRequest::Definition RecordOf(const Definition& definition,
                                         const std::string& cluster_id) {
  ChangeMirrorRequest::Definition record;
  record.set_spec(definition.spec.SerializeAsString());
  record.set_secret(definition.secrets.SerializeAsString());
  record.set_source_cluster_id(cluster_id);
  return record;
}

AdminCall<v1::CreateMirrorResponse> Preview(const MirrorDirectory* mirrors, std::string mirror,
                                            Link link) {
  const auto source = co_await mirrors->LogIn(link.client);
  if (!source) co_return std::unexpected(source.error());
  const Answer<void> registry = co_await TryRegistry(link);
  if (!registry) co_return std::unexpected(registry.error());
  const metadata::Image& image = mirrors->image();
  v1::CreateMirrorResponse response;
  response.set_source_cluster_id((*source)->cluster_id);
  for (const auto& [name, topic] : (*source)->topics) {
    if (topic.is_internal || topic.error != ErrorCode::kNone) continue;
    if (!CopiesTopic(link.spec, name)) continue;
    response.set_topic_count(response.topic_count() + 1);
    const metadata::Topic* here = image.TopicNamed(name);
    if (here == nullptr || response.existing_topics_size() == kExistingTopicsMax) continue;
    const metadata::MirroredTopic* copy = image.mirrored_topics.Find(here->id);
    if (copy == nullptr || copy->mirror != mirror) response.add_existing_topics(name);
  }
  co_return response;
}

template <class Response, class Request>
AdminCall<Response> Respond(const MirrorDirectory& mirrors, const Request& request,
                            ChangeMirrorRequest change, Response response = {}) {
  const auto index = co_await mirrors.Submit(request, std::move(change));
  if (!index) co_return std::unexpected(index.error());
  response.set_metadata_index(index->value());
  co_return response;
}

Answer<v1::Effect> EffectOfUpdate(const MirrorDirectory& mirrors, v1::UpdateMirrorRequest request,
                                  const metadata::Mirror& mirror, const v1::MirrorSpec& before,
                                  const v1::MirrorSpec& after) {
  // A token is no secret, so nothing in it may derive from one.
  request.clear_secrets();
  auto plan = consent::Plan::For(request, consent::Destroys::kAsSideEffect);
  if (!plan) return std::unexpected(plan.error());
  plan->Bind("mirror", mirror.created_in.value());
  const auto add = [&](std::string_view key, const auto& is_hit, std::string_view records) {
    int64_t count = 0;
    for (const auto& [name, id] : MirroredTopicsOf(mirrors.image(), mirror.name)) {
      if (!mirrors.image().IsMirrored(id) || !is_hit(name)) continue;
      plan->Bind("topic " + name, id.ToBytes());
      ++count;
    }
    if (count == 0) return;
    plan->Add(consent::Loss{.kind = consent::kRecords,
                            .resource = request.name(),
                            .description = Concat("deletes from ", consent::Counted(count, "topic"),
                                                  " of mirror ", mirror.name, ' ', records),
                            .setting = std::string(key)});
  };
  if (after.follow_deletions() && !before.follow_deletions()) {
    add("", [](const std::string&) { return true; }, "all records that the source has deleted");
  }
  for (const std::string_view key : consent::kRetentionKeys) {
    const auto begins_copying = [&](const std::string& topic) {
      return CopiesSetting(after, topic, key) && !CopiesSetting(before, topic, key);
    };
    add(key, begins_copying, Concat("the records that the source's ", key, " does not keep"));
  }
  return mirrors.Settle(*plan, request.request_id());
}

template <class Response, class Request>
AdminCall<Response> SetPaused(MirrorDirectory mirrors, Request request, bool is_paused) {
  const auto mirror = co_await mirrors.FindLatest(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  ChangeMirrorRequest change = ChangeOf(*mirror);
  change.set_set_paused(is_paused);
  co_return co_await Respond<Response>(mirrors, request, std::move(change));
}

}  // namespace

AdminCall<v1::CreateMirrorResponse> CreateMirror(MirrorDirectory mirrors,
                                                 v1::CreateMirrorRequest request) {
  const auto name = MirrorNameIn(request.name());
  if (!name) co_return std::unexpected(name.error());
  const auto definition = ValidDefinition({request.spec(), request.secrets()});
  if (!definition) co_return std::unexpected(definition.error());
  CO_RETURN_IF_ERROR(co_await mirrors.CatchUp());
  CO_RETURN_IF_ERROR(
      CheckHttpAuthorities(mirrors.core().host, definition->spec.source().http_ca_pem()));
  const auto existing = mirrors.Find(request.name());
  if (existing && !mirrors.IsRepeated(request.request_id())) {
    co_return Refuse(ErrorCode::kDuplicateResource,
                     "mirror " + *name + " exists already; change it with weir mirror update");
  }
  const auto preview = co_await mirrors.WithSource<v1::CreateMirrorResponse>(
      *definition, "", kLoginTimeMax, std::bind_front(Preview, &mirrors, *name));
  // A repeated request has succeeded, whether or not the source responds now.
  if (!preview && !existing) co_return preview;
  v1::CreateMirrorResponse response = preview.value_or(v1::CreateMirrorResponse());
  if (existing) response.set_source_cluster_id(existing->source_cluster_id);
  ChangeMirrorRequest change;
  change.set_name(*name);
  *change.mutable_create() = RecordOf(*definition, response.source_cluster_id());
  co_return co_await Respond(mirrors, request, std::move(change), std::move(response));
}

AdminCall<v1::UpdateMirrorResponse> UpdateMirror(MirrorDirectory mirrors,
                                                 v1::UpdateMirrorRequest request) {
  const auto mirror = co_await mirrors.FindLatest(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  const auto stored = StoredDefinition(*mirror);
  if (!stored) co_return std::unexpected(stored.error());
  const auto spec = request.has_spec() ? std::optional(request.spec()) : std::nullopt;
  const auto updated = UpdatedDefinition(*stored, spec, request.secrets());
  if (!updated) co_return std::unexpected(updated.error());
  const auto valid =
      CheckHttpAuthorities(mirrors.core().host, updated->spec.source().http_ca_pem());
  if (!valid) co_return std::unexpected(valid.error());
  const bool has_same_logins =
      HasSameLogin(*stored, *updated) && HasSameRegistryLogin(*stored, *updated);
  if (!has_same_logins && !mirrors.IsRepeated(request.request_id())) {
    const Answer<void> tried =
        co_await mirrors.WithSource<void>(*updated, mirror->source_cluster_id, kLoginTimeMax,
                                          std::bind_front(TryChangedLogins, &mirrors, *stored));
    if (!tried) co_return std::unexpected(tried.error());
  }
  ChangeMirrorRequest change = ChangeOf(*mirror);
  *change.mutable_update() = RecordOf(*updated, mirror->source_cluster_id);
  const auto effect = EffectOfUpdate(mirrors, request, *mirror, stored->spec, updated->spec);
  if (!effect) co_return std::unexpected(effect.error());
  v1::UpdateMirrorResponse response;
  *response.mutable_effect() = *effect;
  co_return co_await Respond(mirrors, request, std::move(change), std::move(response));
}

AdminCall<v1::PauseMirrorResponse> PauseMirror(MirrorDirectory mirrors,
                                               v1::PauseMirrorRequest request) {
  return SetPaused<v1::PauseMirrorResponse>(std::move(mirrors), std::move(request), true);
}

AdminCall<v1::ResumeMirrorResponse> ResumeMirror(MirrorDirectory mirrors,
                                                 v1::ResumeMirrorRequest request) {
  return SetPaused<v1::ResumeMirrorResponse>(std::move(mirrors), std::move(request), false);
}

AdminCall<v1::DeleteMirrorResponse> DeleteMirror(MirrorDirectory mirrors,
                                                 v1::DeleteMirrorRequest request) {
  auto mirror = co_await mirrors.FindLatest(request.name());
  const bool is_gone = !mirror && mirror.error().code == ErrorCode::kResourceNotFound;
  // The controller responds to a repeated deletion as it did to the first.
  if (is_gone && mirrors.IsRepeated(request.request_id())) {
    mirror = metadata::Mirror{.name = *MirrorNameIn(request.name())};
  }
  if (!mirror) co_return std::unexpected(mirror.error());
  ChangeMirrorRequest change = ChangeOf(*mirror);
  change.set_remove(true);
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  plan->Bind("mirror", mirror->created_in.value());
  plan->Add(consent::Loss{
      .kind = consent::kAccess,
      .resource = request.name(),
      .description = "deletes mirror " + mirror->name + " with its secrets, and no topic"});
  const auto effect = mirrors.Settle(*plan, request.request_id());
  if (!effect) co_return std::unexpected(effect.error());
  v1::DeleteMirrorResponse response;
  *response.mutable_effect() = *effect;
  co_return co_await Respond(mirrors, request, std::move(change), std::move(response));
}

}  // namespace weir::mirror
