// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/import/importer.h"

#include <algorithm>

#include "cli/command/pages.h"
#include "cli/output/progress_bar.h"
#include "cli/schemas/schema_words.h"
#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/base/return_if_error.h"
#include "common/schema/import/source_documents.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr size_t kQuotedSettingBytesMax = 80;

std::vector<std::string> AllSettingKeys() {
  std::vector<std::string> keys = SchemaConfigKeys();
  keys.emplace_back("mode");
  return keys;
}

void ClearSetting(admin::SchemaSettings& settings, const std::string& key) {
  admin::SchemaSettings::GetReflection()->ClearField(
      &settings, admin::SchemaSettings::descriptor()->FindFieldByName(key));
}

}  // namespace

host::Task<ImportReport> Importer::Run() {
  for (ImportConflict each : source_.unreadable) {
    each.subject = schema::MovedSubject(each.subject, context_);
    Report(std::move(each));
  }
  co_await ListTarget();
  WarnOfOverlap();
  co_await ReserveIds();
  co_await CopyVersions();
  co_await DeleteVersions();
  for (const auto& [scope, settings] : MovedSettings()) {
    if (report_.failure) break;
    const Answer<void> copied = co_await CopySettings(scope, settings);
    if (!copied) Report({.subject = scope}, copied.error());
  }
  co_return report_;
}

template <class Response, class Request>
host::Task<Answer<Response>> Importer::Call(std::string method, Request request) {
  auto response = co_await Ask<Response>(cluster_, "Schemas/" + method, std::move(request));
  call_failure_.reset();
  if (response) co_return *std::move(response);
  call_failure_ = response.error();
  co_return std::unexpected(response.error().AsRefusal());
}

host::Task<void> Importer::ReserveIds() {
  for (const auto& [context, max_id] : source_.max_ids) {
    if (report_.failure) break;
    auto request = schema::ReservationOf(context_ + context, max_id);
    request.set_validate_only(true);
    auto reserved =
        co_await Call<admin::UpdateSchemaSettingsResponse>("UpdateSchemaSettings", request);
    if (reserved) own_max_ids_.emplace(context_ + context, reserved->own_max_id());
    request.set_validate_only(false);
    if (reserved && !is_dry_run_)
      reserved =
          co_await Call<admin::UpdateSchemaSettingsResponse>("UpdateSchemaSettings", request);
    if (!reserved) Report({.subject = request.subject()}, reserved.error());
  }
}

// An id that both registries serve is compared, but nothing tells what the others meant there.
void Importer::WarnOfOverlap() {
  std::set<std::pair<std::string, int32_t>> ids;
  for (const auto& [context, max_id] : source_.max_ids) {
    ids.insert(target_ids_.lower_bound({context_ + context, 0}),
               target_ids_.upper_bound({context_ + context, max_id}));
  }
  for (const auto& [context, served] : source_.ids) {
    for (const int32_t id : served) ids.erase({context_ + context, id});
  }
  if (ids.empty()) return;
  report_.warnings.push_back(
      Concat("this cluster has ids that the source may have used too, and that this import does "
             "not compare (",
             ids.size(), ", such as ", ids.begin()->second,
             "). Unless they came from that source, its records with such an id are misread here: "
             "import into a context of its own"));
}

host::Task<void> Importer::ListTarget() {
  admin::ListSchemaVersionsRequest request;
  request.set_deleted(admin::DELETED_SCHEMAS_INCLUDED);
  const auto all = co_await AskAllPages<admin::ListSchemaVersionsResponse>(
      cluster_, "Schemas/ListSchemaVersions", request);
  if (!all) {
    report_.failure = all.error();
    co_return;
  }
  for (const Version& each : all->versions()) {
    target_versions_[{each.subject(), each.version()}] = each;
    target_ids_.emplace(schema::ContextOfSubject(each.subject()), each.id());
  }
}

const admin::SchemaVersion* Importer::TargetVersion(const schema::SubjectVersion& key) const {
  const auto found = target_versions_.find(key);
  return found == target_versions_.end() ? nullptr : &found->second;
}

host::Task<void> Importer::CopyVersions() {
  ProgressBar bar(is_dry_run_ ? "Checking" : "Importing");
  for (int64_t done = 0; const std::string& subject : source_.subjects) {
    if (report_.failure) co_return;
    const std::string here = schema::MovedSubject(subject, context_);
    const auto listing = co_await copier_.List(subject);
    if (!listing) {
      Report({.subject = here}, listing.error());
      continue;
    }
    for (const int32_t version : listing->all) {
      const auto copied = co_await copier_.CopyWithReferences({subject, version}, &*listing);
      if (!copied) {
        const auto id =
            co_await copier_.Get(schema::VersionRoute({subject, version}), schema::ParseVersionId);
        Report({here, version, id ? std::optional(*id) : std::nullopt}, copied.error());
      }
      if (report_.failure) co_return;
      ++done;
      bar.Show(cluster_.host.clock.Now(), done, source_.version_count,
               Concat(done, " of ", source_.version_count, " versions"));
    }
  }
}

host::Task<Answer<std::string>> Importer::AliasOf(std::string subject) {
  admin::GetSchemaSettingsRequest request;
  request.set_subject(subject);
  CO_ASSIGN_OR_RETURN(const auto settings, co_await Call<admin::GetSchemaSettingsResponse>(
                                               "GetSchemaSettings", request));
  co_return settings.own().alias();
}

host::Task<Answer<std::vector<admin::SchemaVersion>>> Importer::VersionsOf(std::string subject) {
  std::vector<Version> versions;
  const auto end = target_versions_.upper_bound({subject, INT32_MAX});
  for (auto at = target_versions_.lower_bound({subject, 0}); at != end; ++at)
    versions.push_back(at->second);
  co_return versions;
}

host::Task<Answer<void>> Importer::Register(admin::RegisterSchemaRequest request) {
  const schema::SubjectVersion key{request.subject(), request.version()};
  const std::string context = schema::ContextOfSubject(key.subject);
  const bool has_id = target_ids_.contains({context, request.id()});
  // A version without a number only serves the id of one that conflicts.
  const bool is_aside = key.version == 0;
  const auto is_missing = [&](const auto& each) {
    return TargetVersion(schema::ReferencedBy(key.subject, each)) == nullptr;
  };
  if (is_dry_run_ && !is_aside && std::ranges::any_of(request.schema().references(), is_missing)) {
    // The cluster cannot check it without its references. Nor can it have the same schema.
    if (has_id) {
      co_return Refuse(ErrorCode::kInvalidRequest,
                       "the id belongs to another schema: import into a context of its own");
    }
    ++report_.imported;
    co_return Answer<void>();
  }
  request.set_validate_only(is_dry_run_);
  CO_ASSIGN_OR_RETURN(const auto registered,
                      co_await Call<admin::RegisterSchemaResponse>("RegisterSchema", request));
  if (is_aside) co_return Answer<void>();
  ++(registered.created() ? report_.imported : report_.unchanged);
  if (!registered.warning().empty())
    report_.warnings.push_back(key.ToString() + ": " + registered.warning());
  if (request.id() > 0 && request.id() <= own_max_ids_[context] && !has_id) {
    report_.warnings.push_back(
        "the id " + std::to_string(request.id()) +
        " may have been deleted permanently here; records that still carry it are now read as " +
        key.ToString());
  }
  if (!request.guid().empty() && request.guid() != registered.version().guid()) {
    ++report_.other_guids;
  }
  co_return Answer<void>();
}

// A version can be deleted only after those that reference it, so all wait for DeleteVersions.
host::Task<Answer<void>> Importer::SoftDelete(schema::SubjectVersion key) {
  const Version* present = TargetVersion(key);
  if (present == nullptr || !present->deleted()) to_soft_delete_.push_back(key);
  co_return Answer<void>();
}

host::Task<void> Importer::DeleteVersions() {
  for (auto at = to_soft_delete_.rbegin(); at != to_soft_delete_.rend() && !report_.failure; ++at) {
    if (!is_dry_run_) {
      admin::DeleteSchemasRequest request;
      request.set_subject(at->subject);
      request.set_version(at->version);
      const auto deleted = co_await Call<admin::DeleteSchemasResponse>("DeleteSchemas", request);
      // A call that is repeated after a lost response finds it deleted.
      if (!deleted && !schema::IsMiss(deleted.error())) {
        Report({at->subject, at->version}, deleted.error());
        continue;
      }
    }
    ++report_.soft_deleted;
  }
}

// In a context, the settings of the source's registry become those of each of its contexts.
std::map<std::string, admin::SchemaSettings> Importer::MovedSettings() const {
  if (context_.empty()) return source_.settings;
  std::map<std::string, Settings> moved;
  for (auto [scope, settings] : source_.settings) {
    if (settings.has_alias()) schema::MoveMention(*settings.mutable_alias(), context_);
    if (!scope.empty()) {
      moved[schema::MovedSubject(scope, context_)].MergeFrom(settings);
      continue;
    }
    for (const auto& [context, ids] : source_.ids)
      moved[schema::QualifiedSubject("", context_ + context)] = settings;
  }
  return moved;
}

host::Task<Answer<void>> Importer::CopySettings(std::string scope, Settings wanted) {
  // A read-only subject could not get the versions that it still lacks.
  if (conflicting_subjects_.contains(scope)) wanted.clear_mode();
  admin::GetSchemaSettingsRequest get;
  get.set_subject(scope);
  CO_ASSIGN_OR_RETURN(const auto present,
                      co_await Call<admin::GetSchemaSettingsResponse>("GetSchemaSettings", get));
  const auto update = [&](bool is_dry_run) {
    admin::UpdateSchemaSettingsRequest request;
    request.set_subject(scope);
    *request.mutable_settings() = wanted;
    request.set_validate_only(is_dry_run);
    return Call<admin::UpdateSchemaSettingsResponse>("UpdateSchemaSettings", request);
  };
  // The dry run spells the JSON of metadata and rules as the cluster stores it.
  CO_ASSIGN_OR_RETURN(auto spelled, co_await update(/*is_dry_run=*/true));
  spelled.mutable_effective()->set_mode(wanted.mode());
  int64_t missing = 0;
  for (const std::string& key : AllSettingKeys()) {
    if (!SchemaSettingOf(wanted, key)) continue;
    const std::string value = SchemaSettingOf(spelled.effective(), key).value_or("");
    const auto own = SchemaSettingOf(present.own(), key);
    // A registry reports its defaults as its settings. Copies of them would conflict later.
    const bool is_default = scope.empty() && SchemaSettingOf(present.effective(), key) == value;
    if (own && own != value) {
      Report({.subject = scope,
              .reason = key + " is " + Excerpt(*own, kQuotedSettingBytesMax) + " here and " +
                        Excerpt(value, kQuotedSettingBytesMax) +
                        " at the source: reset it, or give --skip-settings"});
    }
    if (own || is_default) {
      ClearSetting(wanted, key);
    } else {
      ++missing;
    }
  }
  if (missing > 0) CO_RETURN_IF_ERROR(co_await update(is_dry_run_));
  report_.settings += missing;
  co_return Answer<void>();
}

void Importer::Report(ImportConflict conflict) {
  conflicting_subjects_.insert(conflict.subject);
  report_.conflicts.push_back(std::move(conflict));
}

void Importer::Report(ImportConflict conflict, const Refusal& refusal) {
  if (!schema::IsConflict(refusal)) {
    report_.failure = call_failure_.value_or(client::FailureOf(refusal));
    return;
  }
  conflict.reason = refusal.message;
  Report(std::move(conflict));
}

}  // namespace weir::cli
