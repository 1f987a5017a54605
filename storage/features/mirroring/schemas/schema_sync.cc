// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/schemas/schema_sync.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/security/identity.h"
#include "storage/features/mirroring/schemas/registry_request.h"
#include "storage/features/mirroring/schemas/schema_round.h"
#include "storage/shard/call_own.h"

namespace weir::mirror {

struct SchemaSyncState {
  schema::SchemaCopier::Progress progress;
  // The topics that were being promoted in the last round.
  std::set<TopicId> promoting;
};

namespace {

namespace v1 = admin::v1;

constexpr int kVersionsPerPage = 10'000;

std::set<TopicId> PromotingTopics(const Link& link) {
  std::set<TopicId> topics;
  for (const auto& [id, topic] : link.core->image().mirrored_topics) {
    if (topic.mirror == link.name && topic.phase == metadata::MirrorPhase::kPromoting) {
      topics.insert(id);
    }
  }
  return topics;
}

// A round that is under way must write nothing more once this cluster may choose ids again.
Answer<void> CheckCopying(const Link& link) {
  const metadata::Mirror* mirror = link.mirror();
  const bool is_running = mirror != nullptr && !mirror->is_paused;
  if (is_running && (!mirror->is_finished || !PromotingTopics(link).empty())) return {};
  return Refuse(ErrorCode::kRequestTimedOut, "the mirror has stopped copying schemas");
}

class HttpRegistry final : public schema::SourceRegistry {
 public:
  HttpRegistry(const Link& link, bool is_copying) : link_(link), is_copying_(is_copying) {}

  host::Task<Answer<std::string>> Get(std::string route) override {
    auto body = co_await GetFromRegistry(link_.core->host, link_.spec.source(), link_.secrets,
                                         std::move(route));
    if (!is_copying_) co_return body;
    CO_RETURN_IF_ERROR(CheckCopying(link_));
    co_return body;
  }

 private:
  const Link& link_;
  const bool is_copying_;
};

// A cluster administrator has created the mirror, so it acts with the node's own rights.
template <class Request, class Response>
host::Task<Answer<Response>> CallAsMirror(const storage::ShardCore* core, std::string mirror,
                                          rpc::Method<Request, Response> method, Request request) {
  const host::Caller caller{
      .identity = std::make_shared<const security::Identity>(security::Identity{
          .principal = "Mirror:" + mirror,
          .process = security::ProcessIdentity{.id = core->node->node_id().value()}})};
  co_return co_await storage::CallOwn(core, caller, method, std::move(request));
}

class OwnRegistry : public MirroredRegistry {
 public:
  explicit OwnRegistry(const Link& link) : link_(link) {}

  // Unlike the other methods, it fails only if nothing can be copied.
  host::Task<Answer<void>> CheckUsable() {
    const auto settings = co_await Call(v1::Schemas::kGetSchemaSettings, {});
    if (settings) co_return Answer<void>();
    const auto& [code, message] = settings.error();
    // A registry that is off needs an operator, as a conflict does.
    co_return Refuse(code == ErrorCode::kOperationNotAttempted ? ErrorCode::kInvalidRequest : code,
                     "this cluster cannot store schemas: " + message);
  }

  host::Task<Answer<std::string>> AliasOf(std::string subject) override {
    v1::GetSchemaSettingsRequest request;
    request.set_subject(subject);
    const auto settings = co_await Call(v1::Schemas::kGetSchemaSettings, request);
    if (!settings) co_return std::unexpected(settings.error());
    co_return settings->own().alias();
  }

  host::Task<Answer<std::vector<v1::SchemaVersion>>> VersionsOf(std::string subject) override {
    v1::ListSchemaVersionsRequest request;
    request.set_subject(subject);
    request.set_deleted(v1::DELETED_SCHEMAS_INCLUDED);
    request.set_page_size(kVersionsPerPage);
    std::vector<v1::SchemaVersion> versions;
    do {
      const auto page = co_await Call(v1::Schemas::kListSchemaVersions, request);
      if (!page) co_return std::unexpected(page.error());
      versions.insert(versions.end(), page->versions().begin(), page->versions().end());
      request.set_page_token(page->next_page_token());
    } while (!request.page_token().empty());
    co_return versions;
  }

  host::Task<Answer<void>> Register(v1::RegisterSchemaRequest request) override {
    const auto registered = co_await Call(v1::Schemas::kRegisterSchema, std::move(request));
    if (!registered) co_return std::unexpected(registered.error());
    co_return Answer<void>();
  }

  host::Task<Answer<void>> SoftDelete(schema::SubjectVersion key) override {
    v1::DeleteSchemasRequest request;
    request.set_subject(key.subject);
    request.set_version(key.version);
    const auto deleted = co_await Call(v1::Schemas::kDeleteSchemas, request);
    if (!deleted) co_return std::unexpected(deleted.error());
    co_return Answer<void>();
  }

  host::Task<Answer<void>> ReserveIds(std::string context, int32_t max_id) override {
    const auto reserved =
        co_await Call(v1::Schemas::kUpdateSchemaSettings, schema::ReservationOf(context, max_id));
    if (!reserved) co_return std::unexpected(reserved.error());
    co_return Answer<void>();
  }

  // While a mirror copies a registry, nothing else adds a version without naming its id.
  bool IsOwnCopy(const v1::SchemaVersion& version) const override {
    const auto copies_too = [&](const auto& entry) {
      v1::MirrorSpec spec;
      spec.ParseFromString(entry.second.spec);
      const std::string& url = spec.source().schema_registry_url();
      return !url.empty() && url != link_.spec.source().schema_registry_url();
    };
    const metadata::Mirror* mirror = link_.mirror();
    return mirror != nullptr && version.created_at_ms() >= mirror->created_at.ms &&
           std::ranges::none_of(link_.core->image().mirrors, copies_too);
  }

 private:
  template <class Request, class Response>
  host::Task<Answer<Response>> Call(rpc::Method<Request, Response> method, Request request) {
    return CallAsMirror(link_.core, link_.name, method, std::move(request));
  }

  const Link& link_;
};

class ReadOnlyRegistry final : public OwnRegistry {
 public:
  using OwnRegistry::OwnRegistry;

  bool IsOwnCopy(const v1::SchemaVersion& /*version*/) const override { return false; }

  host::Task<Answer<void>> Register(v1::RegisterSchemaRequest request) override {
    request.set_validate_only(true);
    const Answer<void> possible = co_await OwnRegistry::Register(request);
    if (!possible) co_return possible;
    const auto versions = co_await VersionsOf(request.subject());
    if (!versions && versions.error().code != ErrorCode::kResourceNotFound)
      co_return std::unexpected(versions.error());
    if (!versions ||
        std::ranges::count(*versions, request.version(), &v1::SchemaVersion::version) == 0) {
      co_return Refuse(ErrorCode::kInvalidRequest, "it is not copied yet");
    }
    co_return possible;
  }
  host::Task<Answer<void>> ReserveIds(std::string /*context*/, int32_t /*max_id*/) override {
    co_return Answer<void>();
  }

  host::Task<Answer<void>> SoftDelete(schema::SubjectVersion /*key*/) override {
    co_return Answer<void>();
  }
};

}  // namespace

std::shared_ptr<SchemaSyncState> NewSchemaSyncState() {
  return std::make_shared<SchemaSyncState>();
}

host::Task<Answer<int32_t>> SyncSchemas(Link link, std::shared_ptr<SchemaSyncState> state) {
  OwnRegistry local(link);
  CO_RETURN_IF_ERROR(co_await local.CheckUsable());
  // A promotion does not wait for each subject's turn.
  std::set<TopicId> promoting = PromotingTopics(link);
  if (!std::ranges::includes(state->promoting, promoting)) state->progress.ledger.MarkAllDue();
  state->promoting = std::move(promoting);

  HttpRegistry source(link, /*is_copying=*/true);
  SchemaRound copying(link.core->host, source, local, state->progress);
  co_return co_await copying.Run();
}

host::Task<Answer<int32_t>> CompareSchemas(Link link, Duration time_max) {
  const host::Host& host = link.core->host;
  const Instant deadline = host.clock.Now() + time_max;
  ReadOnlyRegistry local(link);
  CO_RETURN_IF_ERROR(co_await local.CheckUsable());
  HttpRegistry source(link, /*is_copying=*/false);
  schema::SchemaCopier::Progress progress;
  while (true) {
    SchemaRound copying(host, source, local, progress);
    Answer<int32_t> round = co_await copying.Run();
    const bool goes_on = !round && round.error().code == ErrorCode::kRequestTimedOut &&
                         progress.ledger.due_count() > 0;
    if (!goes_on || host.clock.Now() >= deadline) co_return round;
  }
}

host::Task<Answer<std::optional<WallTime>>> RegistrationTimeOf(const storage::ShardCore* core,
                                                               std::string mirror,
                                                               v1::GetSchemaRequest request) {
  const auto found = co_await CallAsMirror(core, mirror, v1::Schemas::kGetSchema, request);
  if (!found) {
    if (found.error().code == ErrorCode::kResourceNotFound) co_return std::nullopt;
    co_return std::unexpected(found.error());
  }
  v1::ListSchemaVersionsRequest list;
  *list.mutable_schema() = std::move(request);
  list.set_deleted(v1::DELETED_SCHEMAS_INCLUDED);
  const auto uses = co_await CallAsMirror(core, mirror, v1::Schemas::kListSchemaVersions, list);
  if (!uses) co_return std::unexpected(uses.error());
  WallTime latest;
  for (const auto& each : uses->versions()) latest.ms = std::max(latest.ms, each.created_at_ms());
  // The topic's own subject may be in a context that the mirror has not seen yet.
  const std::string& subject = list.schema().subject();
  const bool is_own = std::ranges::any_of(uses->versions(), [&](const auto& each) {
    return each.subject() == subject || each.subject().ends_with(":" + subject);
  });
  const metadata::Mirror* stored = core->image().mirrors.Find(mirror);
  if (found->is_ambiguous() || (!is_own && stored != nullptr && latest >= stored->created_at))
    co_return Refuse(ErrorCode::kInvalidRequest, "the context of the id is not known");
  co_return latest;
}

}  // namespace weir::mirror
