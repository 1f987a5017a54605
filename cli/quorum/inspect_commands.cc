// SPDX-License-Identifier: Apache-2.0
// weir log inspect, weir snapshot inspect. The active controller prints what it has.
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "cli/quorum/commands.h"
#include "cli/quorum/folder_program.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr int32_t kPageMost = 1000;

struct InspectOptions {
  // A folder or a file; empty: the cluster is asked.
  std::string path;
  // 0: the first that there is, the last that there is.
  int64_t from = 0;
  int64_t to = 0;
  std::string format = "text";
};

int InspectPath(const std::string& what, const InspectOptions& options) {
  std::vector<std::string> words = {what, options.path, "--format=" + options.format};
  if (options.from > 0) words.push_back("--from=" + std::to_string(options.from));
  if (options.to > 0) words.push_back("--to=" + std::to_string(options.to));
  return BecomeFolderProgram(std::move(words));
}

// What helps when no cluster answers, which is when one looks into logs.
int NameFolder(const std::string& what, int code) {
  std::cerr << "A controller's " << what << " can be read without a cluster: name its data folder, "
            << "as in\n  weir " << what << " inspect /var/lib/weir" << std::endl;
  return code;
}

// Page after page, as they come.
template <class Response, class Request>
host::Task<int> PrintPages(Cluster& cluster, std::string what, std::string method, Request request,
                           InspectOptions options) {
  request.set_json(options.format == "json");
  request.set_page_size(kPageMost);
  do {
    auto answer = co_await Ask<Response>(cluster, method, request);
    if (!answer) {
      const int code = Complain(answer.error());
      const bool is_away = answer.error().code == host::StatusCode::kUnavailable;
      co_return is_away ? NameFolder(what, code) : code;
    }
    std::cout << answer->text() << std::flush;
    request.set_page_token(answer->next_page_token());
  } while (!request.page_token().empty() && std::cout.good());
  co_return kOk;
}

host::Task<int> InspectCluster(Cluster& cluster, const std::string& what,
                               const InspectOptions& options) {
  if (what == "snapshot") {
    return PrintPages<admin::InspectSnapshotResponse>(cluster, what, "Cluster/InspectSnapshot",
                                                      admin::InspectSnapshotRequest(), options);
  }
  admin::InspectLogRequest request;
  request.set_from_index(options.from);
  request.set_to_index(options.to);
  return PrintPages<admin::InspectLogResponse>(cluster, what, "Cluster/InspectLog", request,
                                               options);
}

CLI::App* AddInspect(CLI::App* noun, const std::string& what, const std::string& about,
                     Invocation& invocation, const std::shared_ptr<InspectOptions>& options) {
  CLI::App* command = noun->add_subcommand("inspect", about);
  command->add_option("path", options->path,
                      "A controller's data directory, or its subdirectory 'quorum'; default: ask "
                      "the active controller");
  command->add_option("--format", options->format, "text or json")
      ->check(CLI::IsMember({"text", "json"}))
      ->capture_default_str();
  command->callback([&invocation, what, options] {
    invocation.run = [&invocation, what, options] {
      if (!options->path.empty()) return InspectPath(what, *options);
      const int code = RunOnCluster(invocation.common, [&](Cluster& cluster) {
        return InspectCluster(cluster, what, *options);
      });
      return code == kUsage ? NameFolder(what, code) : code;
    };
  });
  return command;
}

}  // namespace

void AddInspectCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* log = app.add_subcommand("log", "Inspect the metadata log, and set log levels");
  log->require_subcommand(1);
  auto of_log = std::make_shared<InspectOptions>();
  CLI::App* command =
      AddInspect(log, "log", "Print the metadata log, one record per line", invocation, of_log);
  command->add_option("--from", of_log->from, "The first entry to print")
      ->check(CLI::NonNegativeNumber);
  command->add_option("--to", of_log->to, "The last entry to print")->check(CLI::PositiveNumber);
  command->footer(
      "Changes nothing. Without a path, it prints the cluster's committed entries. With a data\n"
      "directory, it also prints that controller's last vote; the controller may be running.\n"
      "Examples:\n"
      "  weir log inspect\n"
      "  weir log inspect --from 100 --to 120 --format json\n"
      "  weir log inspect /var/lib/weir --from 100");

  CLI::App* snapshot = app.add_subcommand("snapshot", "Inspect metadata snapshots");
  snapshot->require_subcommand(1);
  AddInspect(snapshot, "snapshot", "Print the latest snapshot, or the one in a directory or file",
             invocation, std::make_shared<InspectOptions>())
      ->footer(
          "Changes nothing, so it is safe on the data directory of a running controller.\n"
          "Examples:\n"
          "  weir snapshot inspect\n"
          "  weir snapshot inspect /var/lib/weir\n"
          "  weir snapshot inspect founding.snapshot --format json");
}

}  // namespace weir::cli
