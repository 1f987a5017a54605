// SPDX-License-Identifier: Apache-2.0
// What subcommands of `weir` are put together from.
#pragma once

#include <CLI/CLI.hpp>

#include <functional>
#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// --tls, --user and the like, which every command takes.
void AddCredentialOptions(CLI::App& app, Invocation& invocation);
// Refuses an empty value, which an unset shell variable leaves.
CLI::Validator NotEmpty();

// --format text|wide|json|yaml.
void AddFormat(CLI::App* command, Invocation& invocation);
// --watch and --interval, for a command that changes nothing. RunOnCluster does the rest.
void AddWatch(CLI::App* command, Invocation& invocation);
// --dry-run, which the command finds in Common.
void AddDryRun(CLI::App* command, Invocation& invocation,
               const std::string& help = "Only say whether it can be done");
// --yes, for one of the questions below.
void AddYes(CLI::App* command, Invocation& invocation);
// --allow-unusual-names, for a command that stores the names of principals or resources.
void AddAllowUnusualNames(CLI::App* command, Invocation& invocation);

// What `command` does once it is named.
void OnNamed(CLI::App* command, Invocation& invocation, std::function<int(const Common&)> run);
// The same, with the cluster that the options name.
using ClusterCommand = std::function<host::Task<int>(Cluster&, Common)>;
void OnCluster(CLI::App* command, Invocation& invocation, ClusterCommand run);

// kOk with --yes or --dry-run, or if a person at the terminal agrees; else what to exit with.
int Confirmed(const Common& common, const std::string& danger, const std::string& question);
// The same, but kOk where nobody can be asked: for what scripts run without --yes.
int ConfirmedIfAttended(const Common& common, const std::string& question);

}  // namespace weir::cli
