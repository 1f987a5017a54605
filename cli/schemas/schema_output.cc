// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_output.h"

#include <algorithm>
#include <cctype>
#include <iostream>
#include <set>
#include <vector>

#include "cli/schemas/schema_diff.h"
#include "cli/schemas/schema_words.h"
#include "cli/words/moment.h"
#include "common/base/strings.h"
#include "common/schema/schema_json.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

// Others write schemas, and a comment in one must not steer the terminal.
std::string ForOutput(std::string text) {
  const auto steers = [](unsigned char each) {
    return std::iscntrl(each) != 0 && each != '\n' && each != '\t';
  };
  if (!Terminal::Output().can_redraw) return text;
  std::erase(text, '\r');
  std::ranges::replace_if(text, steers, '?');
  return text;
}

Json AnnotationOf(const std::string& text) { return schema::ParseJson(text).value_or(Json()); }

Listing VersionsOf(const admin::ListSchemaVersionsResponse& response,
                   const admin::ListSchemaUsageResponse& usage) {
  Listing listing(
      {"version", "id", "type", "deleted", "created", "last_produced", "topics", "guid"});
  listing.OnlyIfWide({"guid"});
  for (const admin::SchemaVersion& each : response.versions()) {
    int64_t last_ms = 0;
    std::set<std::string> topics;
    for (const admin::ProducedSchema& produced : usage.schemas()) {
      if (produced.id() != each.id()) continue;
      last_ms = std::max(last_ms, produced.last_produced_at_ms());
      topics.insert(produced.topic());
    }
    listing.Add({each.version(), each.id(), WordOf(each.schema().type()), each.deleted(),
                 FormatMoment({each.created_at_ms()}),
                 topics.empty() ? Json() : Json(FormatMoment({last_ms})), ListOf(topics),
                 each.guid()});
  }
  return listing;
}

Listing ValidatedTopicsOf(const admin::ListSchemaUsageResponse& usage) {
  Listing listing({"topic", "validation", "invalid", "unchecked", "latest_problem"});
  listing.OnlyIfWide({"unchecked"});
  for (const admin::TopicValidation& each : usage.topics()) {
    listing.Add({each.topic(), each.mode(), each.invalid_records(), each.unchecked_records(),
                 each.latest_problem().empty() ? Json() : Json(each.latest_problem())});
  }
  return listing;
}

std::string PaintedDiffLine(const Terminal& terminal, const std::string& line) {
  if (line.starts_with(' ')) return line;
  const Colour change = line.starts_with('+') ? Colour::kGreen : Colour::kRed;
  return terminal.Painted(line.starts_with('@') ? Colour::kCyan : change, line);
}

}  // namespace

void PrintSubjects(const Common& common, const admin::ListSubjectsResponse& response) {
  Listing listing(
      {"subject", "type", "versions", "latest", "id", "compatibility", "mode", "deleted"});
  const auto is_deleted = [](const auto& subject) { return subject.latest().deleted(); };
  if (std::ranges::none_of(response.subjects(), is_deleted)) listing.OnlyIfWide({"deleted"});
  for (const auto& subject : response.subjects()) {
    const admin::SchemaVersion& latest = subject.latest();
    listing.Add({latest.subject(), WordOf(latest.schema().type()), subject.version_count(),
                 latest.version(), latest.id(), WordOf(subject.compatibility()),
                 WordOf(subject.mode()), latest.deleted()});
  }
  Print(common, listing);
}

void PrintSubject(const Common& common, const admin::ListSchemaVersionsResponse& versions,
                  const admin::SchemaSettings& settings,
                  const admin::ListSchemaUsageResponse& usage) {
  Json sheet = {{"subject", versions.versions(0).subject()}, {"mode", WordOf(settings.mode())}};
  for (const std::string& key : SchemaConfigKeys()) {
    const auto value = SchemaSettingOf(settings, key);
    if (value || common.for_programs()) sheet[key] = value ? Json(*value) : Json();
  }
  const Listing listing = VersionsOf(versions, usage);
  const Listing topics = ValidatedTopicsOf(usage);
  if (common.for_programs()) {
    sheet["versions"] = listing.ToJson();
    sheet["validated_topics"] = topics.ToJson();
    return PrintObject(common, sheet);
  }
  PrintObject(common, sheet);
  for (const Listing* each : {&listing, &topics}) {
    if (each->size() == 0) continue;
    std::cout << '\n';
    Print(common, *each);
  }
}

void PrintSchema(const Common& common, Json identity, const admin::Schema& schema) {
  if (!common.for_programs()) {
    const auto json = schema::ParseJson(schema.text());
    const std::string text = json ? Dumped(*json) : schema.text();
    std::cout << ForOutput(text) << (text.ends_with('\n') ? "" : "\n");
    return;
  }
  Listing references({"name", "subject", "version"});
  for (const auto& each : schema.references()) {
    references.Add({each.name(), each.subject(), each.version()});
  }
  identity["type"] = WordOf(schema.type());
  identity["schema"] = schema.text();
  identity["references"] = references.ToJson();
  identity["metadata"] = AnnotationOf(schema.metadata());
  identity["rule_set"] = AnnotationOf(schema.rule_set());
  PrintObject(common, identity);
}

void PrintCompatibility(const Common& common, const std::string& subject,
                        const admin::TestCompatibilityResponse& response) {
  Json sheet = {{"subject", subject},
                {"compatibility", WordOf(response.compatibility())},
                {"compatible", response.compatible()},
                {"incompatibilities", Json::array()}};
  for (const auto& each : response.incompatibilities()) {
    sheet["incompatibilities"].push_back({{"version", each.version()},
                                          {"path", each.path()},
                                          {"reason", each.reason()},
                                          {"cure", each.cure()}});
  }
  if (common.for_programs()) return PrintObject(common, sheet);
  const Json incompatibilities = sheet["incompatibilities"];
  sheet.erase("incompatibilities");
  PrintObject(common, sheet);
  for (const Json& each : incompatibilities) {
    std::cout << '\n';
    PrintObject(common, each);
  }
}

void PrintSchemaDiff(const Common& common, const NamedSchema& from, const NamedSchema& to) {
  std::vector<std::string> lines =
      UnifiedDiff(ComparableLines(from.schema), ComparableLines(to.schema));
  if (!lines.empty()) lines.insert(lines.begin(), {"--- " + from.name, "+++ " + to.name});
  if (common.for_programs()) {
    return PrintObject(common, {{"from", from.name},
                                {"to", to.name},
                                {"identical", lines.empty()},
                                {"diff", Joined(lines, "\n")}});
  }
  if (lines.empty()) std::cerr << "They do not differ.\n";
  const Terminal terminal = Terminal::Output();
  for (const std::string& line : lines) {
    std::cout << PaintedDiffLine(terminal, ForOutput(line)) << '\n';
  }
}

}  // namespace weir::cli
