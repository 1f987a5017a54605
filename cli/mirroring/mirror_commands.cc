// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/mirroring/commands.h"
#include "cli/mirroring/mirror_call.h"
#include "cli/mirroring/mirror_output.h"
#include "cli/mirroring/spec_arguments.h"
#include "common/base/strings.h"
#include "proto/admin/schemas.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct MirrorOptions {
  std::string name;
  SpecArguments spec;
  std::string topic;
  bool copies_roles_and_quotas = false;
};

template <class Response>
int PrintMirrorStatus(const Common& common, const std::string& mirror,
                      const client::Outcome<Response>& changed) {
  if (!changed) return ComplainOfMirror(changed.error());
  Listing listing({"mirror", "status"});
  listing.Add({mirror, StatusOf(common)});
  Print(common, listing);
  return kOk;
}

template <class Response, class Request>
host::Task<int> ChangeMirror(Cluster& cluster, Common common, std::string mirror,
                             std::string method) {
  auto request = MirrorRequest<Request>(mirror);
  request.set_validate_only(common.dry_run);
  const auto changed = co_await AskToChange<Response>(cluster, method, std::move(request));
  co_return PrintMirrorStatus(common, mirror, changed);
}

template <class Request>
Request WithDefinition(Request request, MirrorDefinition definition) {
  *request.mutable_spec() = std::move(definition.spec);
  *request.mutable_secrets() = std::move(definition.secrets);
  return request;
}

host::Task<int> CheckMirror(Cluster& cluster, Common common, MirrorOptions options) {
  const auto definition = NewDefinition(options.spec);
  if (!definition) co_return Complain(definition.error().message, kUsage);
  const auto checked = co_await AskWithSource<admin::CheckMirrorResponse>(
      cluster, "Mirrors/CheckMirror", WithDefinition(admin::CheckMirrorRequest(), *definition));
  if (!checked) co_return Complain(checked.error());
  PrintMirrorCheck(common, *checked);
  const auto is_blocking = [](const auto& finding) { return finding.is_blocking(); };
  co_return std::ranges::any_of(checked->findings(), is_blocking) ? kFailed : kOk;
}

void WarnOfUncopiedTopics(const std::string& mirror, const admin::CreateMirrorResponse& response) {
  std::cout.flush();
  if (response.topic_count() == 0) {
    std::cerr << "weir: warning: the source has no matching topic that this login may see; a "
                 "filter is no regular expression, so write orders* and not orders.*\n";
  }
  const auto& existing = response.existing_topics();
  if (existing.empty()) return;
  std::cerr << "weir: these topics exist here already, and are not copied: "
            << Joined(existing, ", ") << "\nTo make them follow the source: weir mirror failback "
            << mirror << '\n';
}

host::Task<void> WarnOfOwnSchemaIds(Cluster& cluster) {
  admin::UpdateSchemaSettingsRequest request;
  request.set_source_max_id(0);
  request.set_validate_only(true);
  const auto planned = co_await Ask<admin::UpdateSchemaSettingsResponse>(
      cluster, "Schemas/UpdateSchemaSettings", request);
  if (!planned || planned->own_max_id() == 0) co_return;
  std::cerr << "weir: warning: this cluster has chosen the schema ids up to "
            << planned->own_max_id()
            << " itself. Copied records with one of them are misread, unless --source-registry "
               "finds the conflict. If one was deleted permanently, that flag gives it the "
               "source's schema, which misreads older records.\n";
}

host::Task<int> CreateMirror(Cluster& cluster, Common common, MirrorOptions options) {
  const auto definition = NewDefinition(options.spec);
  if (!definition) co_return Complain(definition.error().message, kUsage);
  auto request =
      WithDefinition(MirrorRequest<admin::CreateMirrorRequest>(options.name), *definition);
  request.set_validate_only(common.dry_run);
  co_await WarnOfOwnSchemaIds(cluster);
  const auto created = co_await AskWithSource<admin::CreateMirrorResponse>(
      cluster, "Mirrors/CreateMirror", std::move(request));
  if (!created) co_return Complain(created.error());
  Listing listing({"mirror", "status", "topics", "source_cluster_id"});
  listing.Add(
      {options.name, StatusOf(common), created->topic_count(), created->source_cluster_id()});
  Print(common, listing);
  WarnOfUncopiedTopics(options.name, *created);
  co_return kOk;
}

host::Task<int> UpdateMirror(Cluster& cluster, Common common, MirrorOptions options) {
  auto get = MirrorRequest<admin::GetMirrorRequest>(options.name);
  get.mutable_read_mask()->add_paths("mirror.spec");
  const auto before = co_await Ask<admin::GetMirrorResponse>(cluster, "Mirrors/GetMirror", get);
  if (!before) co_return ComplainOfMirror(before.error());
  const admin::MirrorSpec& spec = before->mirror().spec();
  auto definition = ChangedDefinition(options.spec, spec);
  if (!definition) co_return Complain(definition.error().message, kUsage);
  if (spec.predates_roles_and_quotas()) {
    if (options.copies_roles_and_quotas) {
      definition->spec.set_predates_roles_and_quotas(false);
      definition->spec.set_exclude_quotas(!options.spec.copies_quotas.value_or(true));
    } else if (options.spec.copies_quotas.value_or(false)) {
      co_return Complain(
          "this mirror was created before mirrors copied roles and quotas; to copy "
          "both, give --roles-and-quotas",
          kUsage);
    }
  }
  if (definition->spec.SerializeAsString() == spec.SerializeAsString() &&
      definition->secrets.ByteSizeLong() == 0) {
    std::cerr << "weir: warning: this changes nothing; see weir mirror update --help\n";
  }
  auto request =
      WithDefinition(MirrorRequest<admin::UpdateMirrorRequest>(options.name), *definition);
  if (spec.source().schema_registry_url().empty() &&
      !definition->spec.source().schema_registry_url().empty())
    co_await WarnOfOwnSchemaIds(cluster);
  const auto call = [&cluster](admin::UpdateMirrorRequest each) {
    return AskWithSource<admin::UpdateMirrorResponse>(cluster, "Mirrors/UpdateMirror",
                                                      std::move(each));
  };
  const auto [declined, updated] = co_await CallWithConsent<admin::UpdateMirrorResponse>(
      common, call, std::move(request), {"Change the mirror " + options.name + "?"});
  if (declined) co_return *declined;
  const int code = PrintMirrorStatus(common, options.name, updated);
  if (!updated && updated.error().message.contains("stored secret")) {
    std::cerr << "Give it with --source-password-file, --source-key, "
                 "--source-registry-password-file or --source-config.\n";
  }
  co_return code;
}

host::Task<int> ListMirrors(Cluster& cluster, Common common, MirrorOptions) {
  const auto all = co_await AskAllPages<admin::ListMirrorsResponse>(cluster, "Mirrors/ListMirrors",
                                                                    admin::ListMirrorsRequest());
  if (!all) co_return Complain(all.error());
  PrintMirrors(common, *all);
  co_return kOk;
}

host::Task<int> DescribeMirror(Cluster& cluster, Common common, MirrorOptions options) {
  auto request = MirrorRequest<admin::GetMirrorRequest>(options.name);
  request.set_topic(options.topic);
  const auto mirror = co_await Ask<admin::GetMirrorResponse>(cluster, "Mirrors/GetMirror", request);
  if (!mirror) co_return ComplainOfMirror(mirror.error());
  PrintMirror(common, *mirror);
  co_return kOk;
}

host::Task<int> PauseMirror(Cluster& cluster, Common common, MirrorOptions options) {
  return ChangeMirror<admin::PauseMirrorResponse, admin::PauseMirrorRequest>(
      cluster, std::move(common), options.name, "Mirrors/PauseMirror");
}

host::Task<int> ResumeMirror(Cluster& cluster, Common common, MirrorOptions options) {
  return ChangeMirror<admin::ResumeMirrorResponse, admin::ResumeMirrorRequest>(
      cluster, std::move(common), options.name, "Mirrors/ResumeMirror");
}

host::Task<int> DeleteMirror(Cluster& cluster, Common common, MirrorOptions options) {
  const auto [declined, deleted] = co_await AskWithConsent<admin::DeleteMirrorResponse>(
      cluster, common, "Mirrors/DeleteMirror",
      MirrorRequest<admin::DeleteMirrorRequest>(options.name),
      {"Delete the mirror " + options.name + " and its secrets?", Asks::kIfAttended});
  co_return declined ? *declined : PrintMirrorStatus(common, options.name, deleted);
}

constexpr char kCheckFooter[] =
    "It takes the options of create, changes nothing, and exits with 1 if a finding is blocking.\n"
    "Examples:\n"
    "  weir mirror check --source kafka-1:9092\n"
    "  weir mirror check --source-config client.properties --topic 'orders*'";
constexpr char kCreateFooter[] =
    "The storage nodes connect to the source. The topics keep their names and offsets, and are\n"
    "read-only until they are promoted. Options for topics, groups and settings may be repeated.\n"
    "Examples:\n"
    "  weir mirror create main --source kafka-1:9092\n"
    "  weir mirror create main --source-config client.properties --topic 'orders*'\n"
    "  weir mirror create main --source kafka-1:9093 --source-ca ca.crt \\\n"
    "    --source-mechanism SCRAM-SHA-512 --source-user weir --source-password-file password.txt";
constexpr char kUpdateFooter[] =
    "It changes only what is given. A list, such as that of --topic, is replaced as a whole.\n"
    "After a change of the source's addresses, URLs or TLS settings, give its secrets again.\n"
    "Examples:\n"
    "  weir mirror update main --throttle 50MB\n"
    "  weir mirror update main --source-password-file new-password.txt\n"
    "  weir mirror update main --no-skip-expired --reset exclude-topic";

}  // namespace

void AddMirrorCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<MirrorOptions>();
  CLI::App* noun = app.add_subcommand(
      "mirror", "Manage mirrors, which copy another cluster's topics at their offsets");
  noun->require_subcommand(1);
  const auto add = [&](const std::string& name, const char* help, auto command) {
    return AddMirrorVerb(noun, invocation, name, help, options, command);
  };
  const auto add_named = [&](const std::string& name, const char* help, auto command) {
    CLI::App* verb = add(name, help, command);
    verb->footer("Examples:\n  weir mirror " + name + " main");
    verb->add_option("NAME", options->name, "The mirror")->required()->check(NotEmpty());
    return verb;
  };
  CLI::App* check = add("check", "Report what a mirror would copy, and what not", CheckMirror);
  AddSpecOptions(check->footer(kCheckFooter), options->spec);
  CLI::App* create = add_named("create", "Create a mirror", CreateMirror);
  AddSpecOptions(create->footer(kCreateFooter), options->spec);
  CLI::App* list = add("list", "List the mirrors and their lag", ListMirrors);
  AddWatch(list->footer("Examples:\n  weir mirror list"), invocation);
  CLI::App* describe = add_named("describe", "Show a mirror's topics and problems", DescribeMirror);
  describe->add_option("--topic", options->topic, "Show only this topic, with its partitions")
      ->check(NotEmpty());
  AddWatch(describe, invocation);
  CLI::App* update = add_named("update", "Change a mirror's options or login", UpdateMirror);
  AddSpecOptions(update->footer(kUpdateFooter), options->spec);
  AddResetOption(update, options->spec);
  update->add_flag("--roles-and-quotas", options->copies_roles_and_quotas,
                   "Let a mirror that predates the copying of roles and quotas copy them");
  CLI::App* pause = add_named("pause", "Stop copying; the topics stay read-only", PauseMirror);
  CLI::App* resume = add_named("resume", "Continue a paused mirror", ResumeMirror);
  AddCutoverCommands(noun, invocation);
  CLI::App* remove = add_named("delete", "Delete a mirror; its topics stay", DeleteMirror);
  AddYes(remove, invocation);
  for (CLI::App* verb : {create, update, pause, resume, remove}) AddDryRun(verb, invocation);
}

}  // namespace weir::cli
