// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/schemas/commands.h"
#include "cli/schemas/schema_file.h"
#include "cli/schemas/schema_output.h"
#include "cli/schemas/schema_words.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct SchemaOptions {
  // For `list` it is a prefix.
  std::string subject;
  // 0: none was given.
  int32_t version = 0;
  int32_t from_version = 0;
  std::optional<int32_t> id;
  std::string guid;
  std::string context = ".";
  SchemaArguments schema;
  bool with_deleted = false;
  bool normalize = false;
  bool permanent = false;
};

int ComplainOfSchema(client::Failure failure) {
  if (failure.reason == "RESOURCE_NOT_FOUND" && failure.message.starts_with("Subject ")) {
    failure.message += " See weir schema list --deleted";
  }
  return Complain(failure);
}

host::Task<client::Outcome<admin::ListSchemaVersionsResponse>> AskVersions(
    Cluster& cluster, std::string subject, admin::DeletedSchemas deleted) {
  admin::ListSchemaVersionsRequest request;
  request.set_subject(subject);
  request.set_deleted(deleted);
  return AskAllPages<admin::ListSchemaVersionsResponse>(cluster, "Schemas/ListSchemaVersions",
                                                        request);
}

// A version that is named by its number may be soft-deleted.
host::Task<client::Outcome<admin::SchemaVersion>> AskVersion(Cluster& cluster, std::string subject,
                                                             int32_t version) {
  admin::GetSchemaVersionRequest request;
  request.set_subject(subject);
  request.set_version(version);
  request.set_include_deleted(version > 0);
  const auto found =
      co_await Ask<admin::GetSchemaVersionResponse>(cluster, "Schemas/GetSchemaVersion", request);
  if (!found) co_return std::unexpected(found.error());
  co_return found->version();
}

host::Task<int> ListSubjects(Cluster& cluster, Common common, SchemaOptions options) {
  admin::ListSubjectsRequest request;
  request.set_prefix(options.subject);
  if (options.with_deleted) request.set_deleted(admin::DELETED_SCHEMAS_INCLUDED);
  const auto all =
      co_await AskAllPages<admin::ListSubjectsResponse>(cluster, "Schemas/ListSubjects", request);
  if (!all) co_return Complain(all.error());
  PrintSubjects(common, *all);
  co_return kOk;
}

host::Task<int> DescribeSubject(Cluster& cluster, Common common, SchemaOptions options) {
  const auto versions =
      co_await AskVersions(cluster, options.subject, admin::DELETED_SCHEMAS_INCLUDED);
  if (!versions) co_return ComplainOfSchema(versions.error());
  if (versions->versions().empty()) co_return Complain(options.subject + " has no versions");
  // The name may have been an alias.
  const std::string subject = versions->versions(0).subject();
  admin::GetSchemaSettingsRequest of_settings;
  of_settings.set_subject(subject);
  const auto settings = co_await Ask<admin::GetSchemaSettingsResponse>(
      cluster, "Schemas/GetSchemaSettings", of_settings);
  if (!settings) co_return Complain(settings.error());
  admin::ListSchemaUsageRequest of_usage;
  of_usage.set_subject(subject);
  const auto usage = co_await Ask<admin::ListSchemaUsageResponse>(
      cluster, "SchemaUsage/ListSchemaUsage", of_usage);
  if (!usage) co_return Complain(usage.error());
  PrintSubject(common, *versions, settings->effective(), *usage);
  if (!usage->unavailable_nodes().empty()) {
    std::cerr << "weir: what was produced at the nodes "
              << TextOf(ListOf(usage->unavailable_nodes()))
              << " is missing, because they did not respond\n";
  }
  co_return kOk;
}

host::Task<int> GetSchemaById(Cluster& cluster, Common common, SchemaOptions options) {
  const auto context = ParseSchemaContext(options.context);
  if (!context) co_return Complain(context.error().message, kUsage);
  admin::GetSchemaRequest request;
  request.set_id(options.id.value_or(0));
  request.set_guid(options.guid);
  if (!context->empty()) request.set_subject(":" + *context + ":");
  const auto found = co_await Ask<admin::GetSchemaResponse>(cluster, "Schemas/GetSchema", request);
  if (!found) co_return Complain(found.error());
  PrintSchema(common, {{"context", found->context()}, {"id", found->id()}, {"guid", found->guid()}},
              found->schema());
  co_return kOk;
}

host::Task<int> GetSchema(Cluster& cluster, Common common, SchemaOptions options) {
  const bool is_by_id = options.id || !options.guid.empty();
  if (is_by_id != options.subject.empty() || (!is_by_id && options.context != ".")) {
    co_return Complain("give either a subject, as NAME or :.CONTEXT:NAME, or --id or --guid",
                       kUsage);
  }
  if (is_by_id) co_return co_await GetSchemaById(cluster, common, options);
  const auto found = co_await AskVersion(cluster, options.subject, options.version);
  if (!found) co_return ComplainOfSchema(found.error());
  PrintSchema(common,
              {{"subject", found->subject()},
               {"version", found->version()},
               {"deleted", found->deleted()},
               {"id", found->id()},
               {"guid", found->guid()}},
              found->schema());
  co_return kOk;
}

host::Task<int> RegisterSchema(Cluster& cluster, Common common, SchemaOptions options) {
  const auto schema = ReadSchema(options.schema);
  if (!schema) co_return Complain(schema.error().message, kUsage);
  admin::RegisterSchemaRequest request;
  request.set_subject(options.subject);
  *request.mutable_schema() = *schema;
  request.set_normalize(options.normalize);
  request.set_validate_only(common.dry_run);
  const auto registered =
      co_await Ask<admin::RegisterSchemaResponse>(cluster, "Schemas/RegisterSchema", request);
  if (!registered) co_return Complain(registered.error());
  if (!registered->warning().empty()) Complain("warning: " + registered->warning());
  const admin::SchemaVersion& version = registered->version();
  Listing listing({"subject", "version", "id", "type", "status"});
  listing.Add({version.subject(), version.version(), version.id(), WordOf(version.schema().type()),
               registered->created() ? StatusOf(common) : "EXISTS"});
  Print(common, listing);
  co_return kOk;
}

host::Task<int> CheckSchema(Cluster& cluster, Common common, SchemaOptions options) {
  const auto schema = ReadSchema(options.schema);
  if (!schema) co_return Complain(schema.error().message, kUsage);
  admin::TestCompatibilityRequest request;
  request.set_subject(options.subject);
  *request.mutable_schema() = *schema;
  request.set_version(options.version);
  const auto tested =
      co_await Ask<admin::TestCompatibilityResponse>(cluster, "Schemas/TestCompatibility", request);
  if (!tested) co_return ComplainOfSchema(tested.error());
  PrintCompatibility(common, options.subject, *tested);
  if (!tested->compatible()) co_return kUnhealthy;
  // A misspelt subject would pass every check.
  const auto latest = co_await AskVersion(cluster, options.subject, kLatestVersion);
  if (!latest && latest.error().reason == "RESOURCE_NOT_FOUND") {
    std::cerr << "weir: " << options.subject << " has no versions, so any valid schema passes\n";
  }
  co_return kOk;
}

NamedSchema Named(const admin::SchemaVersion& version) {
  return {version.subject() + " version " + std::to_string(version.version()), version.schema()};
}

host::Task<int> DiffFile(Cluster& cluster, Common common, SchemaOptions options) {
  auto schema = ReadSchema(options.schema);
  if (!schema) co_return Complain(schema.error().message, kUsage);
  const auto from = co_await AskVersion(cluster, options.subject, options.from_version);
  if (!from) co_return ComplainOfSchema(from.error());
  // A file has only the text, so the rest is no difference.
  admin::Schema edited = from->schema();
  edited.set_text(schema->text());
  PrintSchemaDiff(common, Named(*from), {options.schema.file, edited});
  co_return kOk;
}

host::Task<int> DiffVersions(Cluster& cluster, Common common, SchemaOptions options) {
  if (!options.schema.file.empty()) co_return co_await DiffFile(cluster, common, options);
  const auto to = co_await AskVersion(cluster, options.subject, options.version);
  if (!to) co_return ComplainOfSchema(to.error());
  if (options.from_version == 0) {
    const auto all =
        co_await AskVersions(cluster, options.subject, admin::DELETED_SCHEMAS_UNSPECIFIED);
    if (!all) co_return ComplainOfSchema(all.error());
    for (const admin::SchemaVersion& each : all->versions()) {
      if (each.version() < to->version()) options.from_version = each.version();
    }
  }
  if (options.from_version == 0) {
    co_return Complain("no version comes before " + Named(*to).name + ": give --from or a file");
  }
  const auto from = co_await AskVersion(cluster, options.subject, options.from_version);
  if (!from) co_return ComplainOfSchema(from.error());
  PrintSchemaDiff(common, Named(*from), Named(*to));
  co_return kOk;
}

host::Task<int> DeleteSchemas(Cluster& cluster, Common common, SchemaOptions options) {
  admin::DeleteSchemasRequest request;
  request.set_subject(options.subject);
  request.set_version(options.version);
  request.set_permanent(options.permanent);
  if (options.version == -1) {
    // Another version would be the latest when the call is repeated.
    request.set_validate_only(true);
    const auto latest =
        co_await Ask<admin::DeleteSchemasResponse>(cluster, "Schemas/DeleteSchemas", request);
    if (!latest) co_return ComplainOfSchema(latest.error());
    request.set_version(latest->versions(0));
  }
  const auto [declined, deleted] = co_await AskWithConsent<admin::DeleteSchemasResponse>(
      cluster, common, "Schemas/DeleteSchemas", request,
      options.permanent ? Question{"Delete these versions permanently?", Asks::kAlways}
                        : Question{"Soft-delete these versions?", Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!deleted) co_return ComplainOfSchema(deleted.error());
  Listing listing({"subject", "versions", "destroyed_ids", "status"});
  if (!options.permanent) listing.OnlyIfWide({"destroyed_ids"});
  listing.Add({options.subject, ListOf(deleted->versions()), ListOf(deleted->destroyed_ids()),
               StatusOf(common)});
  Print(common, listing);
  co_return kOk;
}

CLI::Option* AddVersion(CLI::App* verb, const char* name, int32_t& version, const char* help) {
  const auto take = [&version](const std::string& text) { version = *ParseSchemaVersion(text); };
  const auto check = [](const std::string& text) {
    return ParseSchemaVersion(text) ? "" : "write a number from 1, or latest";
  };
  return verb->add_option_function<std::string>(name, take, help)->check(check);
}

CLI::Option* AddSchemaFile(CLI::App* verb, SchemaArguments& schema) {
  CLI::Option* file =
      verb->add_option("FILE", schema.file, "The schema; - is standard input")->check(NotEmpty());
  verb->add_option("--type", schema.type,
                   "avro, protobuf or json; by default from the file's extension or content")
      ->check(NotEmpty());
  return file;
}

void AddWholeSchema(CLI::App* verb, SchemaArguments& schema) {
  AddSchemaFile(verb, schema)->required();
  verb->add_option("--reference", schema.references,
                   "NAME=SUBJECT@VERSION: a type, import or $ref that another subject has; may be "
                   "repeated")
      ->allow_extra_args(false);
  verb->add_option("--metadata", schema.metadata, "Confluent's metadata, as JSON or @FILE")
      ->check(NotEmpty());
  verb->add_option("--rule-set", schema.rule_set, "Confluent's rule set, as JSON or @FILE")
      ->check(NotEmpty());
}

void AddListSubjectsOptions(CLI::App* verb, SchemaOptions& options) {
  verb->footer("Examples:\n  weir schema list\n  weir schema list orders --deleted");
  verb->add_option("PREFIX", options.subject,
                   "Only subjects that begin with this; :.CONTEXT: selects a context");
  verb->add_flag("--deleted", options.with_deleted, "Also list soft-deleted subjects");
}

void AddGetSchemaOptions(CLI::App* verb, SchemaOptions& options) {
  verb->footer(
      "--format json also has the id, the references, the metadata and the rule set.\n"
      "Examples:\n"
      "  weir schema get orders-value > order.avsc\n"
      "  weir schema get orders-value --version 1\n"
      "  weir schema get --id 7 --format json");
  CLI::Option* subject =
      verb->add_option("SUBJECT", options.subject, "The subject")->check(NotEmpty());
  AddVersion(verb, "--version", options.version, "Its version; default: latest")->needs(subject);
  CLI::Option* id =
      verb->add_option("--id", options.id, "The schema's id")->check(CLI::NonNegativeNumber);
  verb->add_option("--guid", options.guid, "The schema's GUID")->check(NotEmpty())->excludes(id);
  verb->add_option("--context", options.context, "The context of --id")->check(NotEmpty());
}

void AddRegisterOptions(CLI::App* verb, SchemaOptions& options) {
  verb->footer(
      "If the subject has the schema already, it prints that version.\n"
      "Examples:\n"
      "  weir schema register orders-value order.avsc\n"
      "  weir schema register orders-value order.proto --reference money.proto=money@1\n"
      "  echo '{\"type\": \"string\"}' | weir schema register orders-key - --type json");
  AddWholeSchema(verb, options.schema);
  verb->add_flag("--normalize", options.normalize, "Store the schema in its normalized form");
}

void AddCheckSchemaOptions(CLI::App* verb, SchemaOptions& options) {
  verb->footer(
      "The exit code is 0 if it is compatible and 3 if it is not. It needs only read access.\n"
      "Examples:\n"
      "  weir schema check orders-value order.avsc\n"
      "  weir schema check orders-value order.avsc --version 1 --format json");
  AddWholeSchema(verb, options.schema);
  AddVersion(verb, "--version", options.version,
             "Compare with this version alone; default: as a registration would");
}

void AddDiffOptions(CLI::App* verb, SchemaOptions& options) {
  verb->footer(
      "Examples:\n"
      "  weir schema diff orders-value\n"
      "  weir schema diff orders-value --from 1 --to 3\n"
      "  weir schema diff orders-value order.avsc");
  CLI::Option* file = AddSchemaFile(verb, options.schema);
  AddVersion(verb, "--from", options.from_version,
             "The older version; default: the one before --to, or the latest for a file");
  AddVersion(verb, "--to", options.version, "The newer version; default: latest")->excludes(file);
}

void AddDeleteSchemasOptions(CLI::App* verb, SchemaOptions& options) {
  verb->footer(
      "A soft delete hides versions, and their records can still be decoded.\n"
      "Examples:\n"
      "  weir schema delete orders-value --version 1\n"
      "  weir schema delete orders-value\n"
      "  weir schema delete orders-value --permanent --dry-run");
  AddVersion(verb, "--version", options.version, "Only this version, or latest; default: all");
  verb->add_flag("--permanent", options.permanent,
                 "Destroy what is soft-deleted already; it first says which ids it destroys");
}

}  // namespace

void AddSchemaCommands(CLI::App& app, Invocation& invocation) {
  using SchemaCommand = host::Task<int> (*)(Cluster&, Common, SchemaOptions);
  auto options = std::make_shared<SchemaOptions>();
  CLI::App* noun = app.add_subcommand("schema", "Manage the schema registry");
  noun->require_subcommand(1);
  auto add = [&](const char* name, const char* help, SchemaCommand command) {
    CLI::App* verb = noun->add_subcommand(name, help);
    AddFormat(verb, invocation);
    OnCluster(verb, invocation, [options, command](Cluster& cluster, Common common) {
      return command(cluster, std::move(common), *options);
    });
    return verb;
  };
  auto add_named = [&](const char* name, const char* help, SchemaCommand command) {
    CLI::App* verb = add(name, help, command);
    verb->add_option("SUBJECT", options->subject, "The subject, such as TOPIC-value")
        ->required()
        ->check(NotEmpty());
    return verb;
  };
  CLI::App* list = add("list", "List the subjects", ListSubjects);
  AddListSubjectsOptions(list, *options);
  CLI::App* describe =
      add_named("describe", "Show a subject's versions, settings and recent use", DescribeSubject)
          ->footer("Examples:\n  weir schema describe orders-value");
  AddGetSchemaOptions(add("get", "Print a schema", GetSchema), *options);
  CLI::App* enter = add_named("register", "Add a version to a subject", RegisterSchema);
  AddRegisterOptions(enter, *options);
  AddCheckSchemaOptions(add_named("check", "Test whether a schema is compatible", CheckSchema),
                        *options);
  AddDiffOptions(add_named("diff", "Compare two versions, or a file with one", DiffVersions),
                 *options);
  CLI::App* remove = add_named("delete", "Delete a subject or a version", DeleteSchemas);
  AddDeleteSchemasOptions(remove, *options);
  AddYes(remove, invocation);
  for (CLI::App* verb : {list, describe}) AddWatch(verb, invocation);
  for (CLI::App* verb : {enter, remove}) AddDryRun(verb, invocation);
  AddSchemaSettingsCommands(noun, invocation);
}

}  // namespace weir::cli
