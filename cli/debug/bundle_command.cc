// SPDX-License-Identifier: Apache-2.0
#include <unistd.h>

#include <iostream>

#include "cli/debug/bundle.h"
#include "cli/debug/commands.h"
#include "cli/dev/processes/dev_state.h"
#include "cli/output/whole_file.h"
#include "cli/words/moment.h"

namespace weir::cli {
namespace {

struct BundleOptions {
  std::string output;
  std::vector<std::string> logs;
};

// "weir-bundle-20260501T134500Z".
std::string NameAt(WallTime now) {
  std::string moment = FormatMoment(now);
  std::erase_if(moment, [](char c) { return c == '-' || c == ':'; });
  return "weir-bundle-" + moment.substr(0, moment.find_first_of(".Z")) + "Z";
}

host::Task<int> Write(Common common, std::string path, Bundle bundle, Survey survey) {
  co_await bundle.Collect(survey);
  for (const std::string& each : bundle.missing()) std::cerr << "Missing: " << each << '\n';
  if (bundle.file_count() == 0) {
    co_return Complain(
        "there is nothing to pack: name a node or a controller that runs with --bootstrap, or "
        "files with --log");
  }
  const WallTime now = survey.host.clock.WallNow();
  const std::string archive = bundle.Pack(NameAt(now), now);
  if (path == "-") {
    std::cout << archive;
    co_return kOk;
  }
  if (path.empty()) path = NameAt(now) + ".tar.gz";
  if (auto written = WriteWholeFile(path, archive, Readers::kOwner); !written) {
    co_return Complain(written.error().message + "; name another with --output");
  }
  PrintObject(common, {{"path", path},
                       {"files", bundle.file_count()},
                       {"bytes", archive.size()},
                       {"missing", common.for_programs() ? Json(bundle.missing())
                                                         : Json(bundle.missing().size())}});
  co_return kOk;
}

// Those that have ended cannot be asked, and are the ones that matter.
void AddDevCluster(Bundle& bundle, Destination& meant) {
  const DevState state = LoadDevState(NearestDevFolder()).value_or(DevState());
  for (const DevProcess& process : state.processes) {
    if (auto added = bundle.AddLogFile(process.log_path()); !added) Complain(added.error().message);
    if (process.is_controller()) meant.endpoints.push_back(process.endpoint);
  }
}

int RunBundle(const Common& common, const BundleOptions& options) {
  if (options.output == "-" && isatty(STDOUT_FILENO) != 0) {
    return Complain("an archive is nothing for a terminal: add > bundle.tar.gz", kUsage);
  }
  auto meant = FindDestination(common);
  if (!meant) return Complain(meant.error().message, kUsage);
  Bundle bundle;
  for (const std::string& path : options.logs) {
    if (auto added = bundle.AddLogFile(path); !added)
      return Complain(added.error().message, kUsage);
  }
  if (meant->chosen_by == kDevFolder) AddDevCluster(bundle, *meant);
  return RunOnSurvey(common, *meant,
                     std::bind_front(Write, common, options.output, std::move(bundle)));
}

}  // namespace

void AddDebugCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<BundleOptions>();
  CLI::App* noun = app.add_subcommand("debug", "Collect diagnostics");
  noun->require_subcommand(1);
  CLI::App* bundle = noun->add_subcommand(
      "bundle", "Write an archive of health, metadata, flags, metrics and logs");
  bundle->add_option("-o,--output", options->output,
                     "The file, or - for standard output; default: weir-bundle-TIME.tar.gz");
  bundle->add_option(
      "--log", options->logs,
      "Add the last 4 MiB of these log files, for example of a process that has exited");
  bundle->footer(
      "It contains the names of topics, groups and hosts, but no records. Values with a name\n"
      "like password or token are redacted. summary.json lists what could not be collected.\n"
      "Examples:\n"
      "  weir debug bundle\n"
      "  weir debug bundle --log crashed.txt -o - > bundle.tar.gz");
  AddFormat(bundle, invocation);
  OnNamed(bundle, invocation,
          [options](const Common& common) { return RunBundle(common, *options); });
}

}  // namespace weir::cli
