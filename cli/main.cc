// SPDX-License-Identifier: Apache-2.0
// The `weir` command.
#include <glog/logging.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <iostream>

#include "cli/bench/commands.h"
#include "cli/certs/commands.h"
#include "cli/check/commands.h"
#include "cli/cluster/commands.h"
#include "cli/command/help_formatter.h"
#include "cli/command/usage.h"
#include "cli/consume/commands.h"
#include "cli/debug/commands.h"
#include "cli/dev/commands.h"
#include "cli/dev/run/commands.h"
#include "cli/generate/commands.h"
#include "cli/manifest/commands.h"
#include "cli/mirroring/commands.h"
#include "cli/output/standard_output.h"
#include "cli/placement/commands.h"
#include "cli/queues/commands.h"
#include "cli/quorum/commands.h"
#include "cli/records/commands.h"
#include "cli/routes/commands.h"
#include "cli/schemas/commands.h"
#include "cli/schemas/import/commands.h"
#include "cli/security/commands.h"
#include "cli/tiering/commands.h"
#include "cli/topics/commands.h"
#include "common/telemetry/build_version.h"

namespace weir::cli {
namespace {

void AddCommonOptions(CLI::App& app, Invocation& invocation) {
  app.formatter(std::make_shared<HelpFormatter>());
  app.require_subcommand(1);
  app.fallthrough();
  app.add_option("-b,--bootstrap", invocation.common.bootstrap,
                 "Storage nodes, host:port,...; see weir profile current --help");
  app.add_option("--profile", invocation.common.profile,
                 "Use this profile's cluster and credentials")
      ->check([](const std::string& name) { return name.empty() ? "the name is empty" : ""; });
  app.add_option("--timeout", invocation.common.timeout_seconds,
                 "Give up when the cluster is unreachable for this many seconds")
      ->check(CLI::PositiveNumber)
      ->capture_default_str();
  AddCredentialOptions(app, invocation);
  app.set_version_flag("--version", DescribeBuild(), "Print this program's version and exit");
  app.footer(
      "Exit codes: 0 success, 1 failure, 2 usage error, 3 unhealthy.\n"
      "Examples:\n"
      "  weir dev start\n"
      "  weir topic create orders --partitions 6\n"
      "  echo hello | weir produce orders && weir consume orders");
}

void AddCommands(CLI::App& app, Invocation& invocation) {
  AddClusterCommands(app, invocation);
  AddPlacementCommands(app, invocation);
  AddQuorumCommands(app, invocation);
  AddTopicCommands(app, invocation);
  AddSetReplicasCommand(*app.get_subcommand("topic"), invocation);
  AddRecordsCommands(app, invocation);
  AddGroupCommands(app, invocation);
  AddQueueCommands(app, invocation);
  AddRouteCommands(app, invocation);
  AddMirrorCommands(app, invocation);
  AddSchemaCommands(app, invocation);
  AddSchemaImportCommand(app.get_subcommand("schema"), invocation);
  AddBucketCommands(app, invocation);
  AddTransactionCommands(app, invocation);
  AddConfigCommands(app, invocation);
  AddFeatureCommands(app, invocation);
  AddUserCommands(app, invocation);
  AddAclCommands(app, invocation);
  AddRoleCommands(app, invocation);
  AddQuotaCommands(app, invocation);
  AddExportCommand(app, invocation);
  AddApplyCommand(app, invocation);
  AddCertCommands(app, invocation);
  AddProduceCommand(app, invocation);
  AddConsumeCommand(app, invocation);
  AddVerifyCommand(app, invocation);
  AddBenchCommands(app, invocation);
  AddInspectCommands(app, invocation);
  AddProfileCommands(app, invocation);
  AddGenerateCommands(app, invocation);
  AddDevCommands(app, invocation);
  AddRunCommand(app.get_subcommand("dev"), invocation);
  AddCheckCommand(app, invocation);
  AddDebugCommands(app, invocation);
  AddLevelCommand(app.get_subcommand("log"), invocation);
  AddVersionCommand(app, invocation);
}

int Main(int argc, char** argv) {
  Invocation invocation;
  CLI::App app("Weir: event streaming. Clusters, topics and records from the command line.",
               "weir");
  AddCommonOptions(app, invocation);
  AddCommands(app, invocation);
  TakeDecimalNumbers(app);
  TakePaths(app);
  GatherExamples(app);
  try {
    app.parse(WordsToParse({argv + 1, argv + argc}));
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    return Complain(MistakeOf(error, app), kUsage);
  }
  invocation.common.is_timeout_given = app.count("--timeout") > 0;
  return invocation.run();
}

}  // namespace

}  // namespace weir::cli

#if __has_feature(thread_sanitizer)
// A symbolizer takes longer to start than most commands run, and tests run thousands of them. To
// read a report, repeat its command with TSAN_OPTIONS=symbolize=1.
extern "C" const char* __tsan_default_options();
extern "C" const char* __tsan_default_options() { return "symbolize=0"; }
#endif

int main(int argc, char** argv) {
  // Or how much of stdin is there already cannot be told.
  std::ios::sync_with_stdio(false);
  weir::cli::StandardOutput output(STDOUT_FILENO);
  std::cout.rdbuf(&output);
  // Whoever reads the one on a thread of its own would write the other there.
  std::cin.tie(nullptr);
  FLAGS_logtostderr = true;
  FLAGS_minloglevel = google::GLOG_ERROR;
  google::InitGoogleLogging(argv[0]);
  int code = weir::cli::Main(argc, argv);
  std::cout.flush();
  if (output.error() != 0) {
    weir::cli::Complain("cannot write to standard output: " +
                        std::string(std::strerror(output.error())));
    if (code == weir::cli::kOk) code = weir::cli::kFailed;
  }
  std::cerr.flush();
  // Without unwinding: a thread may still wait for stdin, and calls may be under way.
  std::_Exit(code);
}
