// SPDX-License-Identifier: Apache-2.0
#include "cli/command/commands.h"

#include <unistd.h>

#include <iostream>
#include <map>
#include <utility>

#include "common/input/bounded_read.h"

namespace weir::cli {

namespace {

int AskPerson(const std::string& question) {
  std::cout.flush();
  std::cerr << Terminal::Errors().Painted(Colour::kYellow, question) << " [y/N] " << std::flush;
  const auto line = input::ReadTypedLine(STDIN_FILENO);
  if (!line) std::cerr << '\n';
  for (const char* yes : {"y", "Y", "yes", "Yes", "YES"}) {
    if (line == yes) return kOk;
  }
  return Complain("nothing was changed");
}

}  // namespace

void AddCredentialOptions(CLI::App& app, Invocation& invocation) {
  Credentials& credentials = invocation.common.credentials;
  app.add_flag("--tls", credentials.tls, "Use TLS, and trust the system's certificate authorities");
  for (const CredentialField& field : kCredentialFields) {
    app.add_option(field.option, credentials.*field.member, field.help)->check(NotEmpty());
  }
}

CLI::Validator NotEmpty() {
  return {[](const std::string& value) { return value.empty() ? "the value is empty" : ""; }, ""};
}

void AddFormat(CLI::App* command, Invocation& invocation) {
  static const std::map<std::string, Format> kFormats = {{"text", Format::kText},
                                                         {"wide", Format::kWide},
                                                         {"json", Format::kJson},
                                                         {"yaml", Format::kYaml}};
  auto take = [&common = invocation.common](const std::string& name) {
    common.format = kFormats.at(name);
  };
  command
      ->add_option_function<std::string>("--format", take,
                                         "The output format; wide is text with all columns")
      ->check(CLI::IsMember({"text", "wide", "json", "yaml"}))
      ->default_str("text");
}

void AddWatch(CLI::App* command, Invocation& invocation) {
  auto* watch = command->add_flag("-w,--watch", invocation.common.watch, "Refresh until Ctrl-C");
  command->add_option("--interval", invocation.common.interval_seconds, "Seconds between refreshes")
      ->check(CLI::PositiveNumber)
      ->needs(watch)
      ->capture_default_str();
}

void AddDryRun(CLI::App* command, Invocation& invocation, const std::string& help) {
  command->add_flag("--dry-run", invocation.common.dry_run, help);
}

void AddYes(CLI::App* command, Invocation& invocation) {
  command->add_flag("-y,--yes", invocation.common.yes, "Do not ask for confirmation");
}

void AddAllowUnusualNames(CLI::App* command, Invocation& invocation) {
  command->add_flag("--allow-unusual-names", invocation.common.allows_unusual_names,
                    "Store a name that looks like a mistake, such as the group 'Sales, EMEA'");
}

void OnNamed(CLI::App* command, Invocation& invocation, std::function<int(const Common&)> run) {
  command->callback([&invocation, run = std::move(run)] {
    invocation.run = [&] { return run(invocation.common); };
  });
}

void OnCluster(CLI::App* command, Invocation& invocation, ClusterCommand run) {
  OnNamed(command, invocation, [run = std::move(run)](const Common& common) {
    return RunOnCluster(common, [&](Cluster& cluster) { return run(cluster, common); });
  });
}

int Confirmed(const Common& common, const std::string& danger, const std::string& question) {
  if (common.yes || common.dry_run) return kOk;
  if (isatty(STDIN_FILENO) != 0) return AskPerson(question);
  return Complain(danger + "; there is no terminal to confirm on, so give --yes", kUsage);
}

int ConfirmedIfAttended(const Common& common, const std::string& question) {
  return common.yes || common.dry_run || !IsAttended() ? kOk : AskPerson(question);
}

}  // namespace weir::cli
