// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/listings.h"

#include <algorithm>
#include <charconv>
#include <ranges>
#include <set>
#include <utility>

#include "storage/features/schemas/core/annotations.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;

constexpr std::string_view kAnyContext = ":*:";

// A token names the first version of its page: "VERSION:SUBJECT".
class Page {
 public:
  template <class Request>
  static Outcome<Page> Of(const Request& request) {
    const std::string_view token = request.page_token();
    Page page;
    page.left_ =
        request.page_size() == 0 ? kPageSizeDefault : std::min(request.page_size(), kPageSizeMax);
    const auto [stop, error] = std::from_chars(token.begin(), token.end(), page.first_.version);
    const bool is_token = error == std::errc() && stop != token.end() && *stop == ':';
    if (is_token) page.first_.subject.assign(stop + 1, token.end());
    if (page.left_ > 0 && (is_token || token.empty())) return page;
    return Reject(Code::kInvalidVersion,
                  "page_size must not be negative, and page_token must be a next_page_token");
  }

  const VersionKey& first() const { return first_; }
  int left() const { return left_; }
  const std::string& next_token() const { return next_token_; }

  // False if the page is full. The next one then begins with `key`.
  bool HasRoomFor(const VersionKey& key) {
    if (left_ > 0 && bytes_ < kPageBytesMax) return true;
    next_token_ = PageTokenOf(key);
    return false;
  }
  void Count(const google::protobuf::MessageLite& item) {
    --left_;
    bytes_ += item.ByteSizeLong();
  }

 private:
  VersionKey first_;
  std::string next_token_;
  int left_ = 0;
  size_t bytes_ = 0;
};

// Calls `visit(versions)` for each subject with the prefix from `first` on, while it returns true.
template <class Visit>
void ForEachSubject(const State& state, std::string_view prefix, const std::string& first,
                    Visit visit) {
  const bool is_anywhere = prefix.empty() || prefix.starts_with(kAnyContext);
  if (prefix.starts_with(kAnyContext)) prefix.remove_prefix(kAnyContext.size());
  const SubjectParts wanted = PartsOf(prefix);
  const std::string start = is_anywhere ? "" : Canonical(prefix);
  auto at = state.versions.LowerBound({std::max(start, first), 0});
  while (at != state.versions.end() && at->first.subject.starts_with(start)) {
    const std::string& subject = at->first.subject;
    std::vector<FoundVersion> versions;
    for (; at != state.versions.end() && at->first.subject == subject; ++at) {
      versions.push_back({at->first, at->second});
    }
    const SubjectParts parts = PartsOf(subject);
    const bool matches = is_anywhere ? parts.name.starts_with(prefix)  //
                                     : parts.context == wanted.context;
    if (matches && !visit(std::move(versions))) return;
  }
}

bool IsListed(bool is_deleted, v1::DeletedSchemas wanted) {
  return wanted == v1::DELETED_SCHEMAS_INCLUDED ||
         is_deleted == (wanted == v1::DELETED_SCHEMAS_ONLY);
}

// The listed ones from the page's start on: whole subjects, and enough to overflow the page.
std::vector<FoundVersion> UsesOf(const State& state, const std::vector<SchemaKey>& keys,
                                 v1::DeletedSchemas wanted, const Page& page) {
  std::vector<FoundVersion> uses;
  for (const SchemaKey& key : keys) {
    int subjects = 0;
    ForEachLink(state.uses, key, page.first(), [&](const VersionKey& use) {
      const Version version = *state.versions.Find(use);
      if (!IsListed(version.is_deleted, wanted)) return true;
      const bool is_new = subjects == 0 || uses.back().key.subject != use.subject;
      if (is_new && subjects++ > page.left()) return false;
      uses.push_back({use, version});
      return true;
    });
  }
  std::ranges::sort(uses, {}, &FoundVersion::key);
  return uses;
}

// For every request but one by prefix.
Outcome<std::vector<FoundVersion>> Selected(const State& state,
                                            const v1::ListSchemaVersionsRequest& request,
                                            const Page& page) {
  const auto uses_of = [&](const std::vector<SchemaKey>& keys) {
    return UsesOf(state, keys, request.deleted(), page);
  };
  if (request.has_schema()) {
    const Outcome<SchemaKey> key = FindSchema(state, request.schema());
    if (!key) return std::unexpected(key.error());
    if (request.schema().guid().empty()) return uses_of({*key});
    return uses_of(Linked(state.by_guid, Digest::Of(StoredAt(state, *key).guid())));
  }
  if (request.has_referencing()) {
    const auto target = FindVersion(state, request.referencing().subject(), request.referencing());
    if (!target) return std::unexpected(target.error());
    return uses_of(Linked(state.referrers, target->key));
  }
  const bool hides = request.deleted() == v1::DELETED_SCHEMAS_UNSPECIFIED;
  auto all = VersionsOf(state, request.subject(), hides ? Deleted::kHidden : Deleted::kIncluded);
  if (all.empty()) return SubjectNotFound(request.subject());
  return all;
}

bool HasProperties(const node::v1::StoredSchema& stored, const v1::GetSchemaVersionRequest& asked) {
  return std::ranges::all_of(asked.properties(), [&](const auto& property) {
    return PropertyOf(stored.schema().metadata(), property.first) == property.second;
  });
}

}  // namespace

v1::SchemaVersion Described(const FoundVersion& found, const node::v1::StoredSchema& stored,
                            Detail detail) {
  v1::SchemaVersion described;
  described.set_subject(found.key.subject);
  described.set_version(found.key.version);
  described.set_id(found.version.id);
  described.set_guid(schema::GuidText(Digest::Of(stored.guid()).bits));
  described.set_deleted(found.version.is_deleted);
  described.set_created_at_ms(found.version.created_at_ms);
  described.mutable_schema()->set_type(stored.schema().type());
  if (detail == Detail::kWhole) *described.mutable_schema() = stored.schema();
  return described;
}

Outcome<SchemaKey> FindSchema(const State& state, const v1::GetSchemaRequest& request) {
  schema::SchemaId id = request.id();
  if (!request.guid().empty()) {
    const std::optional<Uuid> guid = schema::ParseGuid(request.guid());
    if (!guid) return Reject(Code::kSchemaNotFound, Quoted(request.guid()) + " is no GUID");
    id = *guid;
  }
  if (auto key = FindSchema(state, id, request.subject())) return *std::move(key);
  const std::string name = request.guid().empty() ? std::to_string(request.id()) : request.guid();
  return Missing(Code::kSchemaNotFound, "Schema " + name + " not found.");
}

Outcome<FoundVersion> FindVersion(const State& state, const std::string& subject,
                                  const v1::GetSchemaVersionRequest& request) {
  const Deleted deleted = request.include_deleted() ? Deleted::kIncluded : Deleted::kHidden;
  const int32_t version = request.version() == 0 ? kLatest : request.version();
  auto found = FindVersion(state, subject, version, deleted);
  if (!found || version != kLatest || request.properties().empty()) return found;
  std::vector<FoundVersion> versions = VersionsOf(state, subject, deleted);
  std::ranges::reverse(versions);
  for (const FoundVersion& each : versions) {
    if (HasProperties(StoredAt(state, each.schema_key()), request)) return each;
  }
  return Missing(Code::kSchemaNotFound, "No version of " + Quoted(subject) + " has that metadata.");
}

Outcome<v1::ListSubjectsResponse> ListSubjects(const State& state,
                                               const v1::ListSubjectsRequest& request) {
  Outcome<Page> page = Page::Of(request);
  if (!page) return std::unexpected(page.error());
  v1::ListSubjectsResponse response;
  const auto add = [&](std::vector<FoundVersion> versions) {
    const FoundVersion highest = versions.back();
    std::erase_if(versions, [](const FoundVersion& each) { return each.version.is_deleted; });
    if (!IsListed(versions.empty(), request.deleted())) return true;
    if (!page->HasRoomFor(highest.key)) return false;
    const FoundVersion& latest = versions.empty() ? highest : versions.back();
    const Settings settings = EffectiveSettings(state, latest.key.subject);
    auto& added = *response.add_subjects();
    *added.mutable_latest() =
        Described(latest, StoredAt(state, latest.schema_key()), Detail::kTypeOnly);
    added.set_version_count(static_cast<int32_t>(versions.size()));
    added.set_compatibility(settings.compatibility());
    added.set_mode(settings.mode());
    page->Count(added);
    return true;
  };
  ForEachSubject(state, request.prefix(), page->first().subject, add);
  response.set_next_page_token(page->next_token());
  return response;
}

Outcome<v1::ListSchemaVersionsResponse> ListVersions(const State& state,
                                                     const v1::ListSchemaVersionsRequest& request) {
  Outcome<Page> page = Page::Of(request);
  if (!page) return std::unexpected(page.error());
  const Detail detail = request.include_schemas() ? Detail::kWhole : Detail::kTypeOnly;
  v1::ListSchemaVersionsResponse response;
  const auto add = [&](std::vector<FoundVersion> versions) {
    std::erase_if(versions, [&](const FoundVersion& each) {
      return !IsListed(each.version.is_deleted, request.deleted());
    });
    for (auto at = versions.begin(); at != versions.end(); ++at) {
      const bool is_latest = at + 1 == versions.end() || at[1].key.subject != at->key.subject;
      if (at->key < page->first() || (request.latest_only() && !is_latest)) continue;
      if (!page->HasRoomFor(at->key)) return false;
      page->Count(*response.add_versions() =
                      Described(*at, StoredAt(state, at->schema_key()), detail));
    }
    return true;
  };
  if (request.has_prefix() || request.of_case() == v1::ListSchemaVersionsRequest::OF_NOT_SET) {
    ForEachSubject(state, request.prefix(), page->first().subject, add);
  } else if (auto selected = Selected(state, request, *page)) {
    add(*std::move(selected));
  } else {
    return std::unexpected(selected.error());
  }
  response.set_next_page_token(page->next_token());
  return response;
}

}  // namespace weir::registry
