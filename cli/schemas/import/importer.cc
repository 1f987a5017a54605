// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/import/importer.h"

#include <algorithm>

#include "cli/command/pages.h"
#include "cli/output/progress_bar.h"
#include "cli/schemas/schema_words.h"
#include "common/base/concat.h"
#include "common/base/excerpt.h"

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
  for (const schema::ImportConflict& each : copy_.unreadable) Report(each);
  co_await ListTarget();
  WarnOfOverlap();
  co_await ReserveIds(/*is_dry_run=*/true);
  if (!is_dry_run_) co_await ReserveIds(/*is_dry_run=*/false);
  const std::vector<schema::SubjectVersion> order = schema::InDependencyOrder(copy_);
  ProgressBar bar(is_dry_run_ ? "Checking" : "Importing");
  for (size_t i = 0; i < order.size() && !report_.failure; ++i) {
    co_await ImportVersion(order[i]);
    bar.Show(cluster_.host.clock.Now(), static_cast<int64_t>(i + 1), std::ssize(order),
             std::to_string(i + 1) + " of " + std::to_string(order.size()) + " versions");
  }
  // A version can be deleted only after those that reference it.
  for (auto at = order.rbegin(); at != order.rend() && !report_.failure; ++at) {
    if (matched_.contains(*at) && copy_.versions.at(*at).deleted()) co_await SoftDelete(*at);
  }
  for (auto at = copy_.settings.begin(); at != copy_.settings.end() && !report_.failure; ++at) {
    co_await CopySettings(at->first, at->second);
  }
  co_return report_;
}

host::Task<void> Importer::ReserveIds(bool is_dry_run) {
  for (const auto& [context, max_id] : copy_.max_ids) {
    if (report_.failure) break;
    auto request = schema::ReservationOf(context, max_id);
    request.set_validate_only(is_dry_run);
    const auto reserved = co_await Ask<admin::UpdateSchemaSettingsResponse>(
        cluster_, "Schemas/UpdateSchemaSettings", request);
    if (reserved) own_max_ids_.emplace(context, reserved->own_max_id());
    if (!reserved && is_dry_run == is_dry_run_)
      Report({.subject = request.subject()}, reserved.error());
  }
}

// An id that both registries serve is compared, but nothing tells what the others meant there.
void Importer::WarnOfOverlap() {
  auto ids = target_ids_;
  for (const auto& [key, version] : copy_.versions)
    ids.erase({schema::ContextOfSubject(key.subject), version.id()});
  std::erase_if(ids, [&](const auto& each) {
    const auto max_id = copy_.max_ids.find(each.first);
    return max_id == copy_.max_ids.end() || each.second > max_id->second;
  });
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

host::Task<const admin::GetSchemaSettingsResponse*> Importer::TargetSettings(std::string scope) {
  if (!target_settings_.contains(scope)) {
    admin::GetSchemaSettingsRequest request;
    request.set_subject(scope);
    auto settings = co_await Ask<admin::GetSchemaSettingsResponse>(
        cluster_, "Schemas/GetSchemaSettings", request);
    if (!settings) {
      Report({.subject = scope}, settings.error());
      co_return nullptr;
    }
    target_settings_[scope] = *std::move(settings);
  }
  co_return &target_settings_[scope];
}

host::Task<void> Importer::ImportVersion(schema::SubjectVersion key) {
  if (co_await TargetSettings(key.subject) == nullptr) co_return;
  if (const auto obstacle = ObstacleTo(key)) {
    Report(ConflictOf(key, *obstacle + co_await RegisterAside(key)));
  } else if (!is_dry_run_ || !ReferencesMissing(key)) {
    co_await Register(key);
  } else if (target_ids_.contains(
                 {schema::ContextOfSubject(key.subject), copy_.versions.at(key).id()})) {
    // The cluster cannot check it without its references. Nor can it have the same schema.
    Report(ConflictOf(key, "the id belongs to another schema: import into a context of its own"));
  } else {
    matched_.insert(key);
    ++report_.imported;
  }
}

std::optional<std::string> Importer::ObstacleTo(const schema::SubjectVersion& key) const {
  const Version& wanted = copy_.versions.at(key);
  const auto present = target_versions_.find(key);
  auto obstacle =
      schema::ObstacleTo(wanted, present == target_versions_.end() ? nullptr : &present->second,
                         target_settings_.at(key.subject).own().alias());
  return obstacle ? obstacle : ReferenceObstacleTo(key);
}

host::Task<std::string> Importer::RegisterAside(schema::SubjectVersion key) {
  const Version& wanted = copy_.versions.at(key);
  const auto present = target_versions_.find(key);
  if (present == target_versions_.end() || present->second.id() == wanted.id() ||
      ReferenceObstacleTo(key))
    co_return "";
  admin::RegisterSchemaRequest request = schema::RegistrationAsideOf(key, wanted);
  request.set_validate_only(is_dry_run_);
  const auto registered =
      co_await Ask<admin::RegisterSchemaResponse>(cluster_, "Schemas/RegisterSchema", request);
  co_return registered ? ". Meanwhile " + request.subject() + " serves the source's id" : "";
}

std::optional<std::string> Importer::ReferenceObstacleTo(const schema::SubjectVersion& key) const {
  const Version& wanted = copy_.versions.at(key);
  // The target may have another schema under that name and number.
  for (const auto& reference : wanted.schema().references()) {
    const schema::SubjectVersion target = schema::ReferencedBy(key.subject, reference);
    if (copy_.dangling.contains(target) && !target_versions_.contains(target)) continue;
    if (!matched_.contains(target)) return "it references " + target.ToString() + ", not imported";
  }
  return std::nullopt;
}

bool Importer::ReferencesMissing(const schema::SubjectVersion& key) const {
  return std::ranges::any_of(copy_.versions.at(key).schema().references(), [&](const auto& each) {
    return !target_versions_.contains(schema::ReferencedBy(key.subject, each));
  });
}

host::Task<void> Importer::Register(schema::SubjectVersion key) {
  const Version& wanted = copy_.versions.at(key);
  admin::RegisterSchemaRequest request = schema::RegistrationOf(key, wanted);
  request.set_validate_only(is_dry_run_);
  const auto registered =
      co_await Ask<admin::RegisterSchemaResponse>(cluster_, "Schemas/RegisterSchema", request);
  if (!registered) co_return Report(ConflictOf(key, ""), registered.error());
  matched_.insert(key);
  ++(registered->created() ? report_.imported : report_.unchanged);
  if (!registered->warning().empty())
    report_.warnings.push_back(key.ToString() + ": " + registered->warning());
  const std::string context = schema::ContextOfSubject(key.subject);
  if (wanted.id() > 0 && wanted.id() <= own_max_ids_[context] &&
      !target_ids_.contains({context, wanted.id()})) {
    report_.warnings.push_back(
        "the id " + std::to_string(wanted.id()) +
        " may have been deleted permanently here; records that still carry it are now read as " +
        key.ToString());
  }
  if (!wanted.guid().empty() && wanted.guid() != registered->version().guid()) {
    ++report_.other_guids;
  }
}

host::Task<void> Importer::SoftDelete(schema::SubjectVersion key) {
  const auto present = target_versions_.find(key);
  if (present != target_versions_.end() && present->second.deleted()) co_return;
  if (!is_dry_run_) {
    admin::DeleteSchemasRequest request;
    request.set_subject(key.subject);
    request.set_version(key.version);
    const auto deleted =
        co_await Ask<admin::DeleteSchemasResponse>(cluster_, "Schemas/DeleteSchemas", request);
    // A call that is repeated after a lost response finds it deleted.
    if (!deleted && deleted.error().reason != "RESOURCE_NOT_FOUND") {
      co_return Report(ConflictOf(key, ""), deleted.error());
    }
  }
  ++report_.soft_deleted;
}

host::Task<void> Importer::CopySettings(std::string scope, Settings wanted) {
  // A read-only subject could not get the versions that it still lacks.
  if (conflicting_subjects_.contains(scope)) wanted.clear_mode();
  const auto* present = co_await TargetSettings(scope);
  if (present == nullptr) co_return;
  // The dry run spells the JSON of metadata and rules as the cluster stores it.
  std::optional<Settings> spelled = co_await Update(scope, wanted, /*is_dry_run=*/true);
  if (!spelled) co_return;
  spelled->set_mode(wanted.mode());
  int64_t missing = 0;
  for (const std::string& key : AllSettingKeys()) {
    if (!SchemaSettingOf(wanted, key)) continue;
    const std::string value = SchemaSettingOf(*spelled, key).value_or("");
    const auto own = SchemaSettingOf(present->own(), key);
    // A registry reports its defaults as its settings. Copies of them would conflict later.
    const bool is_default = scope.empty() && SchemaSettingOf(present->effective(), key) == value;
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
  if (missing == 0) co_return;
  if (co_await Update(scope, wanted, is_dry_run_)) report_.settings += missing;
}

host::Task<std::optional<admin::SchemaSettings>> Importer::Update(std::string scope,
                                                                  Settings settings,
                                                                  bool is_dry_run) {
  admin::UpdateSchemaSettingsRequest request;
  request.set_subject(scope);
  *request.mutable_settings() = std::move(settings);
  request.set_validate_only(is_dry_run);
  const auto updated = co_await Ask<admin::UpdateSchemaSettingsResponse>(
      cluster_, "Schemas/UpdateSchemaSettings", request);
  if (updated) co_return updated->effective();
  Report({.subject = scope}, updated.error());
  co_return std::nullopt;
}

schema::ImportConflict Importer::ConflictOf(const schema::SubjectVersion& key,
                                            std::string reason) const {
  return {key.subject, key.version, copy_.versions.at(key).id(), std::move(reason)};
}

void Importer::Report(schema::ImportConflict conflict) {
  conflicting_subjects_.insert(conflict.subject);
  report_.conflicts.push_back(std::move(conflict));
}

void Importer::Report(schema::ImportConflict conflict, const client::Failure& failure) {
  if (failure.reason != "INVALID_REQUEST" && failure.reason != "OPERATION_NOT_ATTEMPTED") {
    report_.failure = failure;
    return;
  }
  conflict.reason = failure.message;
  Report(std::move(conflict));
}

}  // namespace weir::cli
