// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "cli/debug/commands.h"
#include "cli/debug/survey.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct LevelOptions {
  std::string level;
  std::vector<int> nodes;
  std::vector<int> controllers;

  std::vector<std::string> Names() const {
    std::vector<std::string> names;
    for (int id : controllers) names.push_back("controller-" + std::to_string(id));
    for (int id : nodes) names.push_back("node-" + std::to_string(id));
    return names;
  }
};

host::Task<int> Level(Common common, LevelOptions options, Survey survey) {
  const std::vector<std::string> names = options.Names();
  for (const std::string& name : names) {
    if (std::ranges::count(survey.processes, name, &Surveyed::name) > 0) continue;
    co_return Complain(name + " is not found; see which there are: weir log level");
  }
  admin::SetLogLevelRequest request;
  request.set_level(options.level);
  Listing listing({"name", "log_level"});
  int code = kOk;
  for (Surveyed& each : survey.processes) {
    if (!names.empty() && std::ranges::count(names, each.name) == 0) continue;
    if (each.process && !options.level.empty()) {
      each.process = co_await AskProcess<admin::Process>(survey, each.endpoint,
                                                         "weir.admin.v1.Processes/SetLogLevel",
                                                         request.SerializeAsString());
    }
    if (!each.process) code = Complain(each.Trouble());
    listing.Add({each.name, each.process ? Json(each.process->log_level()) : Json()});
  }
  Print(common, listing);
  co_return code;
}

}  // namespace

void AddLevelCommand(CLI::App* log_noun, Invocation& invocation) {
  auto options = std::make_shared<LevelOptions>();
  CLI::App* level = log_noun->add_subcommand("level", "Show or set how much the processes log");
  level->add_option("LEVEL", options->level, "The new level; omit it to show the current levels")
      ->check(CLI::IsMember({"debug", "info", "warning", "error"}));
  level->add_option("--node", options->nodes, "Only these storage nodes")
      ->delimiter(',')
      ->allow_extra_args(false);
  level->add_option("--controller", options->controllers, "Only these controllers")
      ->delimiter(',')
      ->allow_extra_args(false);
  level->footer(
      "A new level lasts until the process exits. The command works without a quorum.\n"
      "Examples:\n"
      "  weir log level\n"
      "  weir log level debug --node 2\n"
      "  weir log level info");
  AddFormat(level, invocation);
  OnNamed(level, invocation, [options](const Common& common) {
    return RunOnSurvey(common, std::bind_front(Level, common, *options));
  });
}

}  // namespace weir::cli
