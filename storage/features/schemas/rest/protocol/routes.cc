// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/rest/protocol/routes.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "common/http/url.h"
#include "common/text/utf8.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/rest/protocol/arguments.h"
#include "storage/features/schemas/rest/protocol/content_negotiation.h"

namespace weir::registry::rest {
namespace {

using Item = VersionList::Item;

// Of GET /schemas, as in Confluent's registry.
constexpr size_t kEntriesMax = 1000;
// Other requests get a turn between two pages.
constexpr int kListPageSize = 1000;
// The versions of one schema or subject are collected anew for each page, so these pages are large.
constexpr int kSelectionPageSize = 10'000;

enum class Form : uint8_t { kJson, kBare };
using enum Form;
using enum SettingsPart;

template <Probe kProbe>
Operation ProbeOf(Arguments&) {
  return kProbe;
}

Operation PostVersion(Arguments& in) {
  Registration operation{in.SchemaBody()};
  operation.request.set_subject(in.Subject());
  operation.request.set_normalize(in.Flag("normalize"));
  operation.request.set_serialized(in.IsSerialized());
  return operation;
}

// Lookups and tests always compare normalized schemas, so they need no parameter "normalize".
Operation PostSubject(Arguments& in) {
  Lookup operation;
  operation.request.set_subject(in.Subject());
  operation.request.mutable_schema()->Swap(in.SchemaBody().mutable_schema());
  operation.request.set_normalize(in.Flag("normalize"));
  operation.request.set_include_deleted(in.Flag("deleted"));
  operation.request.set_serialized(in.IsSerialized());
  return operation;
}

Operation PostCompatibility(Arguments& in) {
  CompatibilityTest operation{.is_verbose = in.Flag("verbose")};
  operation.request.set_subject(in.Subject());
  operation.request.set_version(in.Version());
  operation.request.mutable_schema()->Swap(in.SchemaBody().mutable_schema());
  return operation;
}

template <Form kForm>
Operation GetById(Arguments& in) {
  return SchemaRead{in.SchemaById(), kForm == kBare, in.Flag("fetchMaxId")};
}

Operation GetByGuid(Arguments& in) { return SchemaRead{in.SchemaByGuid()}; }

v1::GetSchemaVersionRequest NamedVersion(Arguments& in) {
  v1::GetSchemaVersionRequest request;
  request.set_subject(in.Subject());
  request.set_version(in.Version());
  request.set_include_deleted(in.Flag("deleted"));
  request.set_serialized(in.IsSerialized());
  request.set_resolved(in.IsResolved());
  return request;
}

template <Form kForm>
Operation GetVersion(Arguments& in) {
  return VersionRead{NamedVersion(in), kForm == kBare};
}

Operation GetByMetadata(Arguments& in) {
  VersionRead operation{NamedVersion(in)};
  const std::vector<std::string_view> keys = in.Texts("key");
  const std::vector<std::string_view> values = in.Texts("value");
  if (keys.size() != values.size()) in.Fail(Code::kBadRequest, "each 'key' needs one 'value'");
  for (size_t i = 0; i < std::min(keys.size(), values.size()); ++i) {
    (*operation.request.mutable_properties())[std::string(keys[i])] = values[i];
  }
  return operation;
}

Operation DeleteVersions(Arguments& in) {
  Deletion operation;
  operation.request.set_subject(in.Subject());
  operation.request.set_version(in.Version());
  operation.request.set_permanent(in.Flag("permanent"));
  return operation;
}

Operation GetSubjects(Arguments& in) {
  SubjectList operation{.window = in.OffsetAndLimit()};
  operation.request.set_prefix(in.SubjectPrefix(":*:"));
  operation.request.set_deleted(in.Deleted());
  operation.request.set_page_size(kListPageSize);
  return operation;
}

VersionList SelectionOf(Arguments& in, Item item) {
  VersionList operation{.item = item, .window = in.OffsetAndLimit()};
  operation.request.set_deleted(in.Deleted());
  operation.request.set_page_size(kSelectionPageSize);
  return operation;
}

Operation GetVersions(Arguments& in) {
  VersionList operation =
      SelectionOf(in, in.Flag("deletedAsNegative") ? Item::kSignedNumber : Item::kNumber);
  operation.request.set_subject(in.Subject());
  return operation;
}

Operation GetReferencedBy(Arguments& in) {
  VersionList operation = SelectionOf(in, Item::kId);
  *operation.request.mutable_referencing() = NamedVersion(in);
  return operation;
}

template <Item kItem>
Operation GetUsesOfId(Arguments& in) {
  VersionList operation = SelectionOf(in, kItem);
  *operation.request.mutable_schema() = in.SchemaById();
  return operation;
}

// An id stays readable after a soft deletion.
Operation GetIdsOfGuid(Arguments& in) {
  VersionList operation = SelectionOf(in, Item::kContextAndId);
  *operation.request.mutable_schema() = in.SchemaByGuid();
  operation.request.set_deleted(v1::DELETED_SCHEMAS_INCLUDED);
  return operation;
}

Operation GetSchemas(Arguments& in) {
  VersionList operation{.item = Item::kEntry, .window = in.OffsetAndLimit(kEntriesMax)};
  operation.request.set_prefix(in.SubjectPrefix(""));
  operation.request.set_deleted(in.Deleted());
  operation.request.set_latest_only(in.Flag("latestOnly"));
  operation.request.set_include_schemas(true);
  operation.request.set_page_size(kListPageSize);
  return operation;
}

Operation GetContexts(Arguments& in) {
  return ContextList{.prefix = std::string(in.Text("contextPrefix").value_or("")),
                     .window = in.OffsetAndLimit()};
}

Operation DeleteContext(Arguments& in) {
  ContextDeletion operation;
  operation.request.set_prefix(in.Context());
  operation.request.set_deleted(v1::DELETED_SCHEMAS_INCLUDED);
  operation.request.set_page_size(1);
  return operation;
}

template <SettingsPart kPart>
Operation GetSettings(Arguments& in) {
  SettingsRead operation{.part = kPart};
  operation.request.set_subject(in.Subject());
  operation.shows_inherited = in.Flag("defaultToGlobal") || Canonical(in.Subject()).empty() ||
                              Canonical(in.Subject()) == kGlobalScope;
  return operation;
}

template <SettingsPart kPart>
Operation PutSettings(Arguments& in) {
  SettingsChange operation{.part = kPart};
  operation.request.set_subject(in.Subject());
  operation.request.set_force(in.Flag("force"));
  *operation.request.mutable_settings() = in.SettingsBody(kPart);
  return operation;
}

template <SettingsPart kPart>
Operation DeleteSettings(Arguments& in) {
  SettingsChange operation{.part = kPart};
  operation.request.set_subject(in.Subject());
  const auto& fields = *v1::SchemaSettings::descriptor();
  for (int i = 0; i < fields.field_count(); ++i) {
    const bool is_mode = fields.field(i)->number() == v1::SchemaSettings::kModeFieldNumber;
    if (is_mode == (kPart == kMode)) operation.request.add_reset(fields.field(i)->name());
  }
  return operation;
}

struct Route {
  std::string_view method;
  // A star is a variable.
  std::string_view pattern;
  Operation (*translate)(Arguments&);
};

// They are tried in this order, so the most frequent is the first.
constexpr Route kRoutes[] = {
    {"GET", "/schemas/ids/*", GetById<kJson>},
    {"GET", "/schemas/ids/*/schema", GetById<kBare>},
    {"GET", "/schemas/ids/*/subjects", GetUsesOfId<Item::kSubject>},
    {"GET", "/schemas/ids/*/versions", GetUsesOfId<Item::kSubjectAndNumber>},
    {"GET", "/schemas/guids/*", GetByGuid},
    {"GET", "/schemas/guids/*/ids", GetIdsOfGuid},
    {"GET", "/schemas/types", ProbeOf<Probe::kSchemaTypes>},
    {"GET", "/schemas", GetSchemas},
    {"GET", "/subjects", GetSubjects},
    {"POST", "/subjects/*", PostSubject},
    {"DELETE", "/subjects/*", DeleteVersions},
    {"GET", "/subjects/*/metadata", GetByMetadata},
    {"GET", "/subjects/*/versions", GetVersions},
    {"POST", "/subjects/*/versions", PostVersion},
    {"GET", "/subjects/*/versions/*", GetVersion<kJson>},
    {"DELETE", "/subjects/*/versions/*", DeleteVersions},
    {"GET", "/subjects/*/versions/*/schema", GetVersion<kBare>},
    {"GET", "/subjects/*/versions/*/referencedby", GetReferencedBy},
    {"POST", "/compatibility/subjects/*/versions", PostCompatibility},
    {"POST", "/compatibility/subjects/*/versions/*", PostCompatibility},
    {"GET", "/config", GetSettings<kConfig>},
    {"PUT", "/config", PutSettings<kConfig>},
    {"DELETE", "/config", DeleteSettings<kConfig>},
    {"GET", "/config/*", GetSettings<kConfig>},
    {"PUT", "/config/*", PutSettings<kConfig>},
    {"DELETE", "/config/*", DeleteSettings<kConfig>},
    {"GET", "/mode", GetSettings<kMode>},
    {"PUT", "/mode", PutSettings<kMode>},
    {"DELETE", "/mode", DeleteSettings<kMode>},
    {"GET", "/mode/*", GetSettings<kMode>},
    {"PUT", "/mode/*", PutSettings<kMode>},
    {"DELETE", "/mode/*", DeleteSettings<kMode>},
    {"GET", "/contexts", GetContexts},
    {"DELETE", "/contexts/*", DeleteContext},
    {"GET", "/v1/metadata/id", ProbeOf<Probe::kClusterId>},
    {"GET", "/v1/metadata/version", ProbeOf<Probe::kVersion>},
    {"GET", "", ProbeOf<Probe::kRoot>},
};

// It borrows the segments.
struct Target {
  std::optional<std::string_view> context;
  std::span<const std::string> segments;
};

// A client whose base URL ends in /contexts/NAME uses every route in that context.
Target TargetOf(std::span<const std::string> segments) {
  if (segments.size() <= 2 || segments[0] != "contexts") return {std::nullopt, segments};
  return {segments[1], segments.subspan(2)};
}

using Variables = std::vector<std::string_view>;

std::optional<Variables> Match(std::string_view pattern, const Target& target) {
  Variables variables;
  for (const std::string& segment : target.segments) {
    if (pattern.empty()) return std::nullopt;
    const std::string_view wanted = pattern.substr(1, pattern.find('/', 1) - 1);
    pattern.remove_prefix(1 + wanted.size());
    if (wanted != "*" && wanted != segment) return std::nullopt;
    if (wanted == "*") variables.push_back(segment);
  }
  return pattern.empty() ? std::optional(std::move(variables)) : std::nullopt;
}

// A page may send a form to any site, but JSON only where CORS allows it, which it never does here.
// A page whose own host name has been pointed at this node needs no CORS, but it has an Origin.
Outcome<void> CheckNotFromPage(const Request& request) {
  if (request.method == "GET") return {};
  if (request.has_origin) {
    return Reject(Code::kFromBrowser,
                  "web pages may only read from the schema registry: use the console, or send the "
                  "request without the header Origin");
  }
  if (request.method == "DELETE" || IsJsonType(request.content_type)) return {};
  return Reject(Code::kUnsupportedMediaType,
                "the request needs the header Content-Type: " + std::string(kJsonTypes[0]) +
                    " or application/json");
}

std::unexpected<Rejection> NoRoute(const Request& request) {
  const std::string methods = MethodsOf(request.path);
  if (methods.empty()) return Reject(Code::kNoSuchRoute, "HTTP 404 Not Found");
  return Reject(Code::kMethodNotAllowed, "this path takes only " + methods);
}

}  // namespace

Outcome<Operation> Translate(const Request& request) {
  const auto segments = http::SplitPath(request.path);
  const auto parameters = http::ParseQuery(request.query);
  const auto is_text = [](const auto& parameter) { return IsUtf8(parameter.second); };
  if (!segments || !parameters || !std::ranges::all_of(*segments, IsUtf8) ||
      !std::ranges::all_of(*parameters, is_text)) {
    return Reject(Code::kBadRequest, "the URL must be percent-encoded UTF-8: write % as %25");
  }
  const Target target = TargetOf(*segments);
  for (const Route& route : kRoutes) {
    if (route.method != request.method) continue;
    const std::optional<Variables> variables = Match(route.pattern, target);
    if (!variables) continue;
    RETURN_IF_ERROR(CheckNotFromPage(request));
    Arguments arguments(*variables, target.context, *parameters, request.body.view());
    Operation operation = route.translate(arguments);
    if (const auto& mistake = arguments.mistake()) return std::unexpected(*mistake);
    return operation;
  }
  return NoRoute(request);
}

std::string MethodsOf(std::string_view path) {
  const auto segments = http::SplitPath(path);
  std::string methods;
  for (const Route& route : kRoutes) {
    if (!segments || !Match(route.pattern, TargetOf(*segments))) continue;
    methods.append(methods.empty() ? "" : ", ").append(route.method);
  }
  return methods;
}

}  // namespace weir::registry::rest
