// SPDX-License-Identifier: Apache-2.0
#include "cli/records/schema_fetcher.h"

#include <variant>
#include <vector>

#include "common/schema/limits.h"
#include "common/schema/parse.h"

namespace weir::cli {
namespace {

namespace schemas = weir::admin::v1;

schema::Format SchemaFormatOf(schemas::Schema::Type type) {
  if (type == schemas::Schema::TYPE_PROTOBUF) return schema::Format::kProtobuf;
  return type == schemas::Schema::TYPE_JSON ? schema::Format::kJson : schema::Format::kAvro;
}

std::unexpected<client::Failure> Unparsed(int32_t id, const std::string& why) {
  return std::unexpected(
      client::Failure{.code = host::StatusCode::kInvalidArgument,
                      .message = "cannot parse the schema " + std::to_string(id) + ": " + why});
}

}  // namespace

std::string_view ContextPrefixOf(std::string_view subject) {
  const size_t end = subject.starts_with(":.") ? subject.find(':', 1) : std::string_view::npos;
  return end == std::string_view::npos ? std::string_view() : subject.substr(0, end + 1);
}

SchemaFetcher::Fetch SchemaFetcher::ById(schema::SchemaId id, std::string subject) {
  schemas::GetSchemaRequest request;
  request.set_strict_context(true);
  request.set_subject(std::move(subject));
  if (const Uuid* guid = std::get_if<Uuid>(&id)) {
    request.set_guid(schema::GuidText(*guid));
  } else {
    request.set_id(std::get<int32_t>(id));
  }
  const auto found =
      co_await Ask<schemas::GetSchemaResponse>(cluster_, "Schemas/GetSchema", request);
  if (!found) co_return std::unexpected(found.error());
  const std::string context = found->context() == "." ? "" : ":" + found->context() + ":";
  co_return co_await Parse(found->id(), found->schema(), context, 0);
}

SchemaFetcher::Fetch SchemaFetcher::ByVersion(const std::string& topic, std::string subject,
                                              int32_t version) {
  schemas::GetSchemaVersionRequest request;
  request.set_subject(std::move(subject));
  request.set_version(version);
  request.set_topic(topic);
  return Version(std::move(request), 0);
}

SchemaFetcher::Fetch SchemaFetcher::Version(schemas::GetSchemaVersionRequest request, int depth) {
  const auto found = co_await Ask<schemas::GetSchemaVersionResponse>(
      cluster_, "Schemas/GetSchemaVersion", std::move(request));
  if (!found) co_return std::unexpected(found.error());
  const schemas::SchemaVersion& version = found->version();
  const std::string context(ContextPrefixOf(version.subject()));
  co_return co_await Parse(version.id(), version.schema(), context, depth);
}

SchemaFetcher::Fetch SchemaFetcher::Parse(int32_t id, schemas::Schema source, std::string context,
                                          int depth) {
  if (depth > schema::kReferenceDepthMax) co_return Unparsed(id, "its references nest too deeply");
  std::vector<schema::Reference> references;
  for (const schemas::SchemaReference& each : source.references()) {
    const bool has_context = !ContextPrefixOf(each.subject()).empty();
    const Reference target{(has_context ? "" : context) + each.subject(), each.version()};
    if (!referenced_.contains(target)) {
      schemas::GetSchemaVersionRequest request;
      request.set_subject(target.first);
      request.set_version(target.second);
      request.set_include_deleted(true);
      const auto fetched = co_await Version(std::move(request), depth + 1);
      if (!fetched) co_return fetched;
      referenced_[target] = fetched->schema;
    }
    references.push_back({each.name(), referenced_.at(target)});
  }
  auto parsed = schema::Parse(SchemaFormatOf(source.type()), source.text(), references);
  if (!parsed) co_return Unparsed(id, parsed.error().ToString());
  co_return FetchedSchema{id, *std::move(parsed)};
}

}  // namespace weir::cli
