// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <charconv>
#include <iostream>
#include <map>

#include "cli/check/commands.h"
#include "cli/check/verdicts.h"
#include "cli/dev/processes/dev_programs.h"
#include "cli/tiering/commands.h"
#include "cli/words/quantity.h"
#include "common/base/strings.h"
#include "common/flags/assignments.h"
#include "common/flags/paths.h"
#include "common/flags/values.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

struct CheckOptions {
  std::string service = "storage";
  std::string config;
  std::vector<std::string> folders;
  std::vector<std::string> endpoints;
};

using Values = std::map<std::string, std::string>;

Values DefaultsOf(const std::string& service) {
  if (service == "controller") return {{"data", "."}, {"listen", "127.0.0.1:9190"}};
  return {{"data", "."},
          {"client_listen", "127.0.0.1:9292"},
          {"internal_listen", "127.0.0.1:9293"},
          {"kafka_listen", "127.0.0.1:9092"}};
}

Result<Values> ValuesOf(const CheckOptions& options) {
  Values values = DefaultsOf(options.service);
  if (options.config.empty()) return values;
  const auto path = flags::PathIn(options.config);
  if (!path) return std::unexpected(path.error());
  const auto text = input::ReadFile(*path, input::kConfig);
  if (!text) return std::unexpected(text.error());
  const auto program = FindService(options.service, "");
  if (!program) {
    return Fail(Error::Kind::kNotFound, "only weir-" + options.service +
                                            " knows what may stand in that file: install it, or "
                                            "give --data and --listen");
  }
  const auto assignments = flags::ParseFile(options.config, *text, FlagsOf(*program));
  if (!assignments)
    return std::unexpected(assignments.error().While("for weir-" + options.service));
  for (const auto& each : *assignments) values[each.flag] = each.value.value_or("");
  return values;
}

// Without the names that Kafka's listeners may have: "inside=host:port", "PLAINTEXT://:9092".
void AddEndpoints(const std::string& listeners, std::vector<std::string>& endpoints) {
  for (const std::string& each : flags::ItemsOf(listeners)) {
    if (!each.empty()) endpoints.push_back(each.substr(each.find_last_of("=/ ") + 1));
  }
}

Result<Needs> NeedsOf(const CheckOptions& options) {
  const auto values = ValuesOf(options);
  if (!values) return std::unexpected(values.error());
  const bool is_storage = options.service == "storage";
  const std::string data = options.folders.empty() ? values->at("data") : Joined(options.folders);
  const auto read =
      is_storage ? flags::DataDirectoriesIn(data) : flags::SingleDataDirectoryIn(data);
  if (!read) return std::unexpected(read.error());
  Needs needs{is_storage, read->paths, options.endpoints};
  for (const auto& [flag, value] : *values) {
    if (flag.ends_with("listen") && options.endpoints.empty()) AddEndpoints(value, needs.endpoints);
    if (flag != "memory_mib" && flag != "min_free_mib") continue;
    int32_t mib = 0;
    const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), mib);
    if (error != std::errc() || *end != '\0')
      return Fail(Error::Kind::kInvalid, flag + " takes a number of MiB, not '" + value + "'");
    (flag == "memory_mib" ? needs.memory_mib : needs.min_free_mib) = mib;
  }
  if (std::ranges::count(needs.folders, "") > 0)
    return Fail(Error::Kind::kInvalid, "a data folder has no name: write /a or /a,/b");
  for (const std::string& each : needs.endpoints) {
    const auto parsed = ParseEndpoints(each.starts_with(':') ? "0.0.0.0" + each : each);
    if (!parsed) return std::unexpected(parsed.error());
  }
  return needs;
}

int CheckBucketOfCluster(const Common& common, const CheckOptions& options) {
  if (!options.config.empty() || !options.folders.empty() || !options.endpoints.empty()) {
    return Complain(
        "weir check bucket asks the running storage nodes, which use their own flags: leave out "
        "--config, --data and --listen, and name the cluster with --bootstrap",
        kUsage);
  }
  return RunOnCluster(common, [&](Cluster& cluster) { return CheckBucket(cluster, common); });
}

int Check(const Common& common, const CheckOptions& options) {
  if (options.service == "bucket") return CheckBucketOfCluster(common, options);
  const auto needs = NeedsOf(options);
  if (!needs) return Complain(needs.error().message, kUsage);
  constexpr std::array kStatuses = {"OK", "WARNING", "FAILED"};
  Listing listing({"check", "subject", "status", "found", "advice"});
  listing.OnlyIfWide({"advice"});
  std::string advice;
  int code = kOk;
  for (const Verdict& each : Judge(ExamineMachine(needs->folders, needs->endpoints), *needs)) {
    listing.Add({each.check, each.subject, kStatuses[static_cast<size_t>(each.status)], each.found,
                 each.advice});
    if (each.status == Verdict::Status::kOk) continue;
    advice += each.check + (each.subject.empty() ? "" : " (" + each.subject + ")") + ": " +
              each.advice + "\n";
    if (each.status == Verdict::Status::kFailed) code = kUnhealthy;
  }
  Print(common, listing);
  if (common.format == Format::kText && !advice.empty()) std::cout << '\n' << advice;
  return code;
}

}  // namespace

void AddCheckCommand(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<CheckOptions>();
  CLI::App* check = app.add_subcommand(
      "check", "Check this machine, or the cluster's bucket; exit code 3 if it fails");
  check->add_option("SERVICE", options->service, "The service that will run here, or bucket")
      ->check(CLI::IsMember({"storage", "controller", "bucket"}))
      ->capture_default_str();
  check->add_option("--config", options->config,
                    "Its config file, for directories, ports and memory");
  check
      ->add_option("--data", options->folders,
                   "Its data directories, /a,/b; default: those of --config, or the current one")
      ->delimiter(',')
      ->allow_extra_args(false);
  check
      ->add_option("--listen", options->endpoints,
                   "Its addresses, host:port,...; default: those of --config, or the default ports")
      ->delimiter(',')
      ->allow_extra_args(false);
  check->footer(
      "Checks resource limits, memory, clock, disks and ports. Run it before the service starts,\n"
      "as the service's user, because it sees only its own limits. Warnings alone exit with 0.\n"
      "With bucket, each running storage node tries the operations that tiered storage needs.\n"
      "Examples:\n"
      "  weir check --data /mnt/a,/mnt/b\n"
      "  weir check controller --config /etc/weir/controller.conf\n"
      "  weir check bucket");
  AddFormat(check, invocation);
  OnNamed(check, invocation, [options](const Common& common) { return Check(common, *options); });
}

}  // namespace weir::cli
