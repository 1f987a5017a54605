// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/import/source_reader.h"

#include <algorithm>
#include <utility>

#include "cli/output/progress_bar.h"
#include "cli/schemas/schema_words.h"
#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/base/return_if_error.h"
#include "common/schema/import/source_documents.h"
#include "common/schema_copy/schema_copier.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

bool IsSelectedBy(const std::string& pattern, const std::string& subject) {
  if (!pattern.ends_with('*')) return subject == schema::QualifiedSubject(pattern);
  return subject.starts_with(std::string_view(pattern).substr(0, pattern.size() - 1));
}

Result<admin::SchemaSettings> ParseSettings(std::string_view body) {
  const auto texts = schema::ParseSettingsDocument(body);
  if (!texts) return std::unexpected(texts.error());
  admin::SchemaSettings settings;
  for (const auto& [key, value] : *texts) {
    const auto set = SetSchemaSetting(settings, key, value);
    if (!set) return Fail(Error::Kind::kCorrupt, set.error().message);
  }
  return settings;
}

// It has the source copied into itself, a registry that accepts everything and stays empty.
class SourceWalk final : private schema::LocalRegistry {
 public:
  SourceWalk(host::Host host, SourceClient& client, const SourceSelection& selection)
      : host_(host), selection_(selection), copier_(host.work, client, *this, progress_) {}

  host::Task<Answer<SourceOutline>> Run() {
    CO_ASSIGN_OR_RETURN(auto listed,
                        co_await copier_.ListSubjects(kSourceBytesMax, SourceTooLarge()));
    CO_ASSIGN_OR_RETURN(const auto subjects, Selected(std::move(listed)));
    if (selection_.subjects.empty() && selection_.has_settings) {
      CO_ASSIGN_OR_RETURN(const auto contexts, co_await copier_.ListContexts());
      for (const std::string& context : contexts)
        CO_RETURN_IF_ERROR(co_await ReadConfig(schema::QualifiedSubject("", context)));
    }
    ProgressBar bar("Reading");
    for (int64_t done = 0; const std::string& subject : subjects) {
      CO_RETURN_IF_ERROR(co_await ReadSubject(subject));
      ++done;
      bar.Show(host_.clock.Now(), done, std::ssize(subjects),
               Concat(done, " of ", subjects.size(), " subjects"));
    }
    CO_RETURN_IF_ERROR(co_await ReadMaxIds());
    co_return std::move(outline_);
  }

 private:
  Answer<std::set<std::string>> Selected(std::set<std::string> subjects) const {
    if (selection_.subjects.empty()) return subjects;
    std::set<std::string> selected;
    for (const std::string& pattern : selection_.subjects) {
      const auto matches = [&](const std::string& each) { return IsSelectedBy(pattern, each); };
      std::ranges::copy_if(subjects, std::inserter(selected, selected.end()), matches);
      if (std::ranges::any_of(subjects, matches)) continue;
      return Refuse(ErrorCode::kResourceNotFound, "no subject matches --subject " + pattern);
    }
    return selected;
  }

  // Settings that are not found or not readable are empty.
  host::Task<Answer<admin::SchemaSettings>> GetSettings(std::string route, std::string scope) {
    if (!scope.empty()) route += "/" + http::PercentEncoded(scope) + "?defaultToGlobal=false";
    const auto settings = co_await copier_.Get(route, ParseSettings);
    if (settings || !schema::IsConflict(settings.error())) co_return settings;
    if (selection_.has_settings && !schema::IsMiss(settings.error()))
      outline_.unreadable.push_back({.subject = scope, .reason = settings.error().message});
    co_return admin::SchemaSettings();
  }

  host::Task<Answer<admin::SchemaSettings>> ReadConfig(std::string scope) {
    CO_ASSIGN_OR_RETURN(auto config, co_await GetSettings("config", scope));
    config.clear_mode();
    if (selection_.has_settings && config.ByteSizeLong() > 0) outline_.settings[scope] = config;
    co_return config;
  }

  // Only a subject's own lock is copied. A whole registry is read-only because of the migration,
  // and a subject in READWRITE or IMPORT would escape the mode that the target has for it.
  host::Task<Answer<void>> ReadMode(std::string subject) {
    CO_ASSIGN_OR_RETURN(const auto own, co_await GetSettings("mode", subject));
    if (own.mode() == admin::SchemaSettings::MODE_READONLY ||
        own.mode() == admin::SchemaSettings::MODE_READONLY_OVERRIDE) {
      outline_.settings[subject].set_mode(own.mode());
    }
    co_return Answer<void>();
  }

  Answer<void> LeaveOut(const std::string& subject, const Refusal& refusal) {
    if (!schema::IsConflict(refusal)) return std::unexpected(refusal);
    outline_.settings.erase(subject);
    outline_.unreadable.push_back(
        {.subject = Excerpt(subject, schema::kSourceNameBytesMax), .reason = refusal.message});
    return {};
  }

  host::Task<Answer<void>> ReadSubject(std::string subject) {
    const auto listing = co_await copier_.List(subject);
    if (!listing) co_return LeaveOut(subject, listing.error());
    CO_ASSIGN_OR_RETURN(const auto config, co_await ReadConfig(subject));
    if (!config.alias().empty()) co_return LeaveOut(subject, schema::HiddenByAlias());
    if (selection_.has_settings) CO_RETURN_IF_ERROR(co_await ReadMode(subject));
    outline_.subjects.push_back(subject);
    outline_.version_count += std::ssize(listing->all);
    for (const int32_t version : listing->all) {
      const auto read = co_await copier_.CopyWithReferences({subject, version}, &*listing);
      if (!read && !schema::IsConflict(read.error())) co_return read;
    }
    co_return Answer<void>();
  }

  host::Task<Answer<void>> ReadMaxIds() {
    for (const auto& [context, ids] : progress_.ledger.ids()) {
      const int32_t met = ids.met.empty() ? 0 : *ids.met.rbegin();
      const auto told = co_await copier_.Get(schema::MaxIdRoute(context, met), schema::ParseMaxId);
      if (!told && !schema::IsConflict(told.error())) co_return std::unexpected(told.error());
      outline_.max_ids[context] = std::max(met, told.value_or(0));
    }
    if (outline_.max_ids.empty()) outline_.max_ids[""] = 0;
    co_return Answer<void>();
  }

  host::Task<Answer<std::string>> AliasOf(std::string /*subject*/) override { co_return ""; }
  host::Task<Answer<std::vector<admin::SchemaVersion>>> VersionsOf(
      std::string /*subject*/) override {
    co_return std::vector<admin::SchemaVersion>();
  }
  host::Task<Answer<void>> Register(admin::RegisterSchemaRequest request) override {
    outline_.ids[schema::ContextOfSubject(request.subject())].insert(request.id());
    co_return Answer<void>();
  }
  host::Task<Answer<void>> SoftDelete(schema::SubjectVersion /*key*/) override {
    co_return Answer<void>();
  }

  const host::Host host_;
  const SourceSelection& selection_;
  schema::SchemaCopier::Progress progress_;
  schema::SchemaCopier copier_;
  SourceOutline outline_;
};

}  // namespace

host::Task<Answer<SourceOutline>> ReadSource(host::Host host, SourceClient& client,
                                             SourceSelection selection) {
  co_return co_await SourceWalk(host, client, selection).Run();
}

}  // namespace weir::cli
