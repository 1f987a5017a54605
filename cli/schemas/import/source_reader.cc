// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/import/source_reader.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "cli/schemas/schema_words.h"
#include "common/base/excerpt.h"
#include "common/schema/import/source_documents.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

// Of subjects, of contexts and of versions.
constexpr size_t kSourceItemsMax = 1'000'000;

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

class SourceWalk {
 public:
  SourceWalk(SourceClient& client, const SourceSelection& selection)
      : client_(client), selection_(selection) {}

  Result<schema::RegistryCopy> Run(const SubjectsRead& progress) {
    const std::set<std::string> contexts = ListContexts();
    const std::set<std::string> subjects = Selected(ListSubjects(contexts));
    if (selection_.subjects.empty() && selection_.has_settings) {
      for (const std::string& context : contexts) ReadConfig(schema::QualifiedSubject("", context));
    }
    size_t done = 0;
    for (auto at = subjects.begin(); at != subjects.end() && !failure_; ++at) {
      ReadSubject(*at);
      progress(++done, subjects.size());
    }
    ReadReferenced();
    ReadMaxIds();
    if (failure_) return std::unexpected(*failure_);
    return std::move(copy_);
  }

 private:
  void Abort(Error error) {
    if (!failure_) failure_ = std::move(error);
  }

  void CheckCount(size_t count, const std::string& what) {
    if (count <= kSourceItemsMax) return;
    Abort({Error::Kind::kUnavailable,
           "the source has more than " + std::to_string(kSourceItemsMax) + " " + what});
  }

  template <class Document>
  Result<Document> Get(const std::string& target, Result<Document> (*parse)(std::string_view)) {
    if (failure_) return std::unexpected(*failure_);
    const auto body = client_.Get(target);
    Result<Document> document = body ? parse(*body) : std::unexpected(body.error());
    if (document) return document;
    const Error error =
        document.error().While("GET /" + Excerpt(target, schema::kSourceNameBytesMax));
    if (error.kind == Error::Kind::kUnavailable) Abort(error);
    return std::unexpected(error);
  }

  // What is not found is empty. Any other refusal is reported for `subject`.
  template <class Document>
  std::optional<Document> GetOf(const std::string& subject, const std::string& target,
                                Result<Document> (*parse)(std::string_view)) {
    auto document = Get(target, parse);
    if (document) return *std::move(document);
    if (document.error().kind == Error::Kind::kNotFound) return Document();
    copy_.unreadable.push_back({.subject = subject, .reason = document.error().message});
    return std::nullopt;
  }

  // Older registries have no contexts.
  std::set<std::string> ListContexts() {
    std::set<std::string> contexts = {""};
    const auto listed = Get("contexts", schema::ParseNameList);
    if (!listed && listed.error().kind != Error::Kind::kNotFound) Abort(listed.error());
    for (const std::string& name : listed.value_or(std::vector<std::string>())) {
      if (name.starts_with('.') && name != ".") contexts.insert(name);
    }
    CheckCount(contexts.size(), "contexts");
    return contexts;
  }

  std::set<std::string> ListPages(const std::string& context) {
    std::set<std::string> subjects;
    for (size_t offset = 0, known = SIZE_MAX; subjects.size() != known;) {
      known = subjects.size();
      const auto page = Get(schema::SubjectsRoute(context, offset), schema::ParseNameList);
      if (!page) {
        Abort(page.error());
        break;
      }
      for (const std::string& subject : *page) subjects.insert(schema::QualifiedSubject(subject));
      offset += page->size();
      CheckCount(subjects.size(), "subjects");
    }
    return subjects;
  }

  std::set<std::string> ListSubjects(const std::set<std::string>& contexts) {
    std::set<std::string> subjects;
    for (const std::string& context : contexts) {
      subjects.merge(ListPages(context));
      CheckCount(subjects.size(), "subjects");
    }
    return subjects;
  }

  std::set<std::string> Selected(std::set<std::string> subjects) {
    if (selection_.subjects.empty()) return subjects;
    std::set<std::string> selected;
    for (const std::string& pattern : selection_.subjects) {
      const auto matches = [&](const std::string& each) { return IsSelectedBy(pattern, each); };
      std::ranges::copy_if(subjects, std::inserter(selected, selected.end()), matches);
      if (std::ranges::any_of(subjects, matches)) continue;
      Abort({Error::Kind::kNotFound, "no subject matches --subject " + pattern});
    }
    return selected;
  }

  admin::SchemaSettings ReadConfig(const std::string& scope) {
    const std::string target =
        scope.empty() ? "config" : "config/" + http::PercentEncoded(scope) + kOwnOnly;
    if (!selection_.has_settings) {
      return Get(target, ParseSettings).value_or(admin::SchemaSettings());
    }
    const auto config = GetOf(scope, target, ParseSettings);
    if (!config) return {};
    if (config->ByteSizeLong() > 0) {
      copy_.settings[scope] = *config;
      copy_.settings[scope].clear_mode();
    }
    return *config;
  }

  // Only a subject's own lock is copied. A whole registry is read-only because of the migration,
  // and a subject in READWRITE or IMPORT would escape the mode that the target has for it.
  void ReadMode(const std::string& subject) {
    const auto own =
        GetOf(subject, "mode/" + http::PercentEncoded(subject) + kOwnOnly, ParseSettings);
    if (own && (own->mode() == admin::SchemaSettings::MODE_READONLY ||
                own->mode() == admin::SchemaSettings::MODE_READONLY_OVERRIDE)) {
      copy_.settings[subject].set_mode(own->mode());
    }
  }

  void ReadSubject(const std::string& subject) {
    if (subject.empty() || subject.size() > schema::kSourceNameBytesMax) {
      copy_.unreadable.push_back(
          {.subject = Excerpt(subject, schema::kSourceNameBytesMax),
           .reason =
               "a subject has 1 to " + std::to_string(schema::kSourceNameBytesMax) + " bytes"});
      return;
    }
    // The source would respond with the versions of the other subject.
    if (!ReadConfig(subject).alias().empty()) {
      copy_.settings.erase(subject);
      copy_.unreadable.push_back(
          {.subject = subject,
           .reason = "an alias hides its versions at the source: remove the alias there"});
      return;
    }
    if (selection_.has_settings) ReadMode(subject);
    // In this order, a version that is registered in between is not taken for a deleted one.
    const auto all = GetOf(subject, schema::VersionsRoute(subject, /*includes_deleted=*/true),
                           schema::ParseVersionList);
    const auto live = all ? ListLive(subject) : std::nullopt;
    if (!live) return;
    for (const int32_t version : *all) ReadVersion({subject, version}, !live->contains(version));
  }

  std::optional<std::set<int32_t>> ListLive(const std::string& subject) {
    const auto live = GetOf(subject, schema::VersionsRoute(subject, /*includes_deleted=*/false),
                            schema::ParseVersionList);
    if (!live) return std::nullopt;
    return std::set(live->begin(), live->end());
  }

  void ReadVersion(const schema::SubjectVersion& key, bool is_deleted) {
    if (failure_ || !tried_.insert(key).second) return;
    CheckCount(tried_.size(), "versions");
    auto version = Get(schema::VersionRoute(key), schema::ParseVersionDocument);
    if (!version) {
      copy_.unreadable.push_back({key.subject, key.version, {}, version.error().message});
      if (const auto id = Get(schema::VersionRoute(key), schema::ParseVersionId)) MeetId(key, *id);
      return;
    }
    MeetId(key, version->id());
    version->set_deleted(is_deleted);
    for (const auto& reference : version->schema().references()) {
      referenced_.insert(schema::ReferencedBy(key.subject, reference));
    }
    copy_.versions[key] = *std::move(version);
  }

  void ReadReferenced() {
    while (!referenced_.empty() && !failure_) {
      const schema::SubjectVersion key = referenced_.extract(referenced_.begin()).value();
      if (tried_.contains(key)) continue;
      const auto all =
          GetOf(key.subject, schema::VersionsRoute(key.subject, /*includes_deleted=*/true),
                schema::ParseVersionList);
      if (!all) continue;
      if (std::ranges::count(*all, key.version) == 0) {
        copy_.dangling.insert(key);
        continue;
      }
      if (const auto live = ListLive(key.subject)) ReadVersion(key, !live->contains(key.version));
    }
  }

  void MeetId(const schema::SubjectVersion& key, int32_t id) {
    int32_t& highest = copy_.max_ids[schema::ContextOfSubject(key.subject)];
    highest = std::max(highest, id);
  }

  void ReadMaxIds() {
    for (auto& [context, id] : copy_.max_ids)
      id = std::max(id, Get(schema::MaxIdRoute(context, id), schema::ParseMaxId).value_or(0));
    if (copy_.max_ids.empty()) copy_.max_ids[""] = 0;
  }

  static constexpr char kOwnOnly[] = "?defaultToGlobal=false";

  SourceClient& client_;
  const SourceSelection& selection_;
  schema::RegistryCopy copy_;
  std::set<schema::SubjectVersion> tried_;
  std::set<schema::SubjectVersion> referenced_;
  // After it, no request is sent.
  std::optional<Error> failure_;
};

}  // namespace

Result<schema::RegistryCopy> ReadSource(SourceClient& client, const SourceSelection& selection,
                                        const SubjectsRead& progress) {
  return SourceWalk(client, selection).Run(progress);
}

}  // namespace weir::cli
