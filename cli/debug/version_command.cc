// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <set>

#include "cli/debug/commands.h"
#include "cli/debug/survey.h"
#include "cli/words/moment.h"
#include "common/base/strings.h"
#include "common/telemetry/build_version.h"

namespace weir::cli {
namespace {

const char* StateOf(const Surveyed& each) {
  if (each.process) return "running";
  return each.is_inaccessible() ? "unknown" : "unreachable";
}

int Show(const Common& common, const std::vector<Surveyed>& processes) {
  Listing listing({"name", "state", "version", "endpoint", "started"});
  listing.OnlyIfWide({"started"});
  std::set<std::string> versions;
  for (const Surveyed& each : processes) {
    if (!each.version.empty()) versions.insert(each.version);
    listing.Add({each.name, StateOf(each), each.version.empty() ? Json() : Json(each.version),
                 each.endpoint,
                 each.process ? Json(FormatMoment({each.process->start_time_ms()})) : Json()});
  }
  if (common.for_programs()) {
    PrintObject(common, {{"version", BuildVersion()},
                         {"build", DescribeBuild()},
                         {"mixed", versions.size() > 1},
                         {"processes", listing.ToJson()}});
    return kOk;
  }
  std::cout << DescribeBuild() << (processes.empty() ? "\n" : "\n\n");
  if (!processes.empty()) Print(common, listing);
  if (versions.size() > 1) {
    std::cout << "\nThe cluster runs mixed versions: " << Joined(versions, ", ")
              << ". Bring each process to the newest, then: weir cluster upgrade\n";
  }
  return kOk;
}

host::Task<int> ShowSurvey(Common common, Survey survey) {
  const auto first = std::ranges::find_if(survey.processes, &Surveyed::is_inaccessible);
  if (first != survey.processes.end()) Complain(first->Trouble());
  co_return Show(common, survey.processes);
}

int Version(const Common& common) {
  const auto meant = FindDestination(common);
  // The survey fails only if the credentials cannot be read.
  if (meant && RunOnSurvey(common, *meant, std::bind_front(ShowSurvey, common)) == kOk) return kOk;
  if (!meant && meant.error().kind != Error::Kind::kNotFound) Complain(meant.error().message);
  return Show(common, {});
}

}  // namespace

void AddVersionCommand(CLI::App& app, Invocation& invocation) {
  auto alone = std::make_shared<bool>(false);
  CLI::App* version = app.add_subcommand(
      "version", "Show the version of this program and of the cluster's processes");
  version->add_flag("--client", *alone, "Do not contact a cluster");
  version->footer(
      "It succeeds even if no cluster responds.\n"
      "Examples:\n"
      "  weir version\n"
      "  weir version --client");
  AddFormat(version, invocation);
  OnNamed(version, invocation,
          [alone](const Common& common) { return *alone ? Show(common, {}) : Version(common); });
}

}  // namespace weir::cli
