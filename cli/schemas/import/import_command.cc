// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include "cli/command/dry_run.h"
#include "cli/connection/secret_input.h"
#include "cli/schemas/import/commands.h"
#include "cli/schemas/import/importer.h"
#include "cli/schemas/import/source_reader.h"
#include "cli/schemas/schema_words.h"
#include "common/base/strings.h"
#include "common/host/endpoint.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct ImportOptions {
  std::string url;
  std::string user;
  std::string password_file;
  std::string token_file;
  std::string authority;
  std::vector<std::string> subjects;
  std::string context = ".";
  bool skips_settings = false;
};

Result<std::string> SourcePassword(const ImportOptions& options) {
  if (!options.password_file.empty()) return ReadSecretFile(options.password_file);
  if (CanPrompt()) return PromptForSecret("Password at the source: ");
  return Fail(Error::Kind::kInvalid, "--source-user needs --source-password-file FILE");
}

Result<std::string> AuthorizationOf(const ImportOptions& options) {
  if (options.user.empty() && options.token_file.empty()) return "";
  const auto secret =
      options.user.empty() ? ReadSecretFile(options.token_file) : SourcePassword(options);
  if (!secret) return secret;
  if (options.user.empty()) return "Bearer " + *secret;
  return "Basic " + EncodeBase64(options.user + ":" + *secret);
}

Result<SourceAccess> AccessOf(const Common& common, const ImportOptions& options) {
  const auto url = http::ParseBaseUrl(options.url);
  // The message leaves the URL out, because it may hold a password.
  if (!url) {
    return Fail(Error::Kind::kInvalid,
                "write the URL as https://HOST[:PORT][/PATH] or with http://, and a login with "
                "--source-user and --source-password-file");
  }
  if (!options.authority.empty()) {
    if (!url->is_https) return Fail(Error::Kind::kInvalid, "--source-ca needs an https:// URL");
    const auto usable = host::CheckAuthorityFile(options.authority);
    if (!usable) return std::unexpected(usable.error());
  }
  const auto authorization = AuthorizationOf(options);
  if (!authorization) return std::unexpected(authorization.error());
  if (!authorization->empty() && !url->is_https && !host::IsLoopback(url->host)) {
    std::cerr << Terminal::Errors().Painted(Colour::kYellow, "weir: warning:")
              << " the login is sent unencrypted to " << url->host << "; use an https:// URL\n";
  }
  return SourceAccess{*url, options.authority, *authorization,
                      std::chrono::seconds(common.timeout_seconds)};
}

void PrintImport(const Common& common, const ImportReport& report) {
  const auto number = [](std::optional<int32_t> each) { return each ? Json(*each) : Json(); };
  Listing conflicts({"subject", "version", "id", "reason"});
  for (const ImportConflict& each : report.conflicts) {
    conflicts.Add({each.subject, number(each.version), number(each.id), each.reason});
  }
  const bool has_failed = report.failure || conflicts.size() > 0;
  Json sheet = {{"status", has_failed ? "FAILED" : StatusOf(common)},
                {"versions_imported", report.imported},
                {"versions_unchanged", report.unchanged},
                {"versions_soft_deleted", report.soft_deleted},
                {"settings_copied", report.settings},
                {"conflicts", common.for_programs() ? conflicts.ToJson() : Json(conflicts.size())}};
  PrintObject(common, sheet);
  if (!common.for_programs() && conflicts.size() > 0) {
    std::cout << '\n';
    Print(common, conflicts);
  }
  std::cout.flush();
}

int ConcludeImport(const Common& common, const ImportReport& report) {
  PrintImport(common, report);
  for (const std::string& each : report.warnings) Complain("warning: " + each);
  if (report.other_guids > 0) {
    std::cerr << "weir: warning: " << report.other_guids << " of the versions get another GUID "
              << "here, so a record that names its schema by GUID in a header will not find it\n";
  }
  if (report.failure) {
    Complain(*report.failure);
    return Complain("the import is incomplete; run it again to continue");
  }
  if (report.conflicts.empty()) return kOk;
  return Complain(common.dry_run ? "there are conflicts; nothing was changed"
                                 : "there are conflicts; everything else was imported");
}

host::Task<int> Import(Cluster& cluster, Common common, ImportOptions options) {
  const auto context = ParseSchemaContext(options.context);
  if (!context) co_return Complain(context.error().message, kUsage);
  const auto access = AccessOf(common, options);
  if (!access) co_return Complain(access.error().message, kUsage);
  // Reading the source can take minutes, so a cluster that cannot be used is found first.
  const auto reached = co_await Ask<admin::GetSchemaSettingsResponse>(
      cluster, "Schemas/GetSchemaSettings", admin::GetSchemaSettingsRequest());
  if (!reached) co_return Complain(reached.error());
  SourceClient client(cluster.host.work, *access);
  const auto source =
      co_await ReadSource(cluster.host, client, {options.subjects, !options.skips_settings});
  if (!source) {
    co_return Complain("cannot read " + access->url.ToString() + ": " + source.error().message +
                       "; nothing was changed");
  }
  Importer importer(cluster, client, *source, *context, common.dry_run);
  co_return ConcludeImport(common, co_await importer.Run());
}

}  // namespace

void AddSchemaImportCommand(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<ImportOptions>();
  CLI::App* verb = noun->add_subcommand("import", "Copy another registry, with its ids");
  verb->footer(
      "It overwrites nothing, and exits with 1 if something conflicts. Run it again to copy what\n"
      "is new, or to continue after an interruption. Until the last run, keep applications from\n"
      "taking the source's ids here: weir schema mode set IMPORT\n"
      "Examples:\n"
      "  weir schema import http://registry.example.com:8081 --dry-run\n"
      "  weir schema import https://registry.example.com --source-user KEY \\\n"
      "    --source-password-file secret.txt\n"
      "  weir schema import http://legacy:8081 --subject 'orders-*' --context .legacy");
  verb->add_option("URL", options->url, "A registry with Confluent's REST API")->required();
  const auto add = [&](const char* name, auto& value, const char* help) {
    return verb->add_option(name, value, help)->check(NotEmpty());
  };
  CLI::Option* user = add("--source-user", options->user, "The user or API key at the source");
  add("--source-password-file", options->password_file,
      "A file with its password; at a terminal, the default is a prompt")
      ->needs(user);
  add("--source-token-file", options->token_file, "A file with a bearer token for the source")
      ->excludes(user);
  add("--source-ca", options->authority,
      "A PEM file of the authorities that sign the source's certificate");
  add("--subject", options->subjects,
      "Only NAME or 'PREFIX*', and the versions that they reference; may be repeated")
      ->allow_extra_args(false);
  add("--context", options->context, "Import into this context, which has its own ids");
  verb->add_flag("--skip-settings", options->skips_settings,
                 "Do not copy compatibility levels, modes and other settings");
  AddFormat(verb, invocation);
  AddDryRun(verb, invocation, "Only report what would be copied, and what conflicts");
  OnCluster(verb, invocation, [options](Cluster& cluster, Common common) {
    return Import(cluster, std::move(common), *options);
  });
}

}  // namespace weir::cli
