// SPDX-License-Identifier: Apache-2.0
#include <unistd.h>

#include <filesystem>
#include <iostream>
#include <memory>
#include <utility>

#include "cli/dev/run/commands.h"
#include "cli/dev/run/foreground_cluster.h"
#include "cli/dev/run/kafka_environment.h"
#include "cli/dev/run/startup_settings.h"
#include "cli/words/setting_units.h"

namespace weir::cli {
namespace {

// A large log is recovered after a crash, and giving up would only repeat that.
constexpr int kStartTimeoutSeconds = 3600;

struct RunArguments {
  RunOptions options;
  std::vector<std::string> configs;
  bool reads_kafka_environment = false;
};

// Options take precedence.
Result<void> AddKafkaEnvironment(RunOptions& options) {
  std::map<std::string, std::string> variables;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string_view text(*each);
    variables.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  }
  auto read = ReadKafkaEnvironment(std::move(variables));
  if (!read) return std::unexpected(read.error());
  for (const std::string& name : read->ignored) std::cerr << "weir: " << name << " has no effect\n";
  if (options.listen.empty() && options.advertise.empty()) {
    options.listen = read->listeners;
    options.advertise = read->advertised;
  }
  options.settings.merge(read->settings);
  for (const auto& [key, value] : read->settings)
    std::cerr << "weir: the variable for " << key << " has no effect, because an option sets it\n";
  if (options.listen != read->listeners)
    std::cerr << "weir: any variables for listeners have no effect beside --listen\n";
  options.defaults["auto.create.topics.enable"] = "true";
  if (read->log_directory.empty() || !options.dev.folder.empty()) return {};
  if (std::error_code ignored;
      std::filesystem::exists(read->log_directory + "/meta.properties", ignored)) {
    return Fail(Error::Kind::kInvalid,
                read->log_directory +
                    " holds Kafka's data, which Weir cannot read; use a new volume, and copy the "
                    "topics with weir mirror if you need them");
  }
  options.dev.folder = read->log_directory + "/weir";
  return {};
}

int RunDev(Common common, RunArguments arguments) {
  if (common.credentials != Credentials())
    return Complain("weir dev run has no security; use weir dev start --secure", kUsage);
  if (!common.is_timeout_given) common.timeout_seconds = kStartTimeoutSeconds;
  RunOptions& options = arguments.options;
  // One node gains nothing from spreading coordinators, nor a test from waiting for more members.
  options.defaults = {{"group.initial.rebalance.delay.ms", "0"},
                      {"group.streams.initial.rebalance.delay.ms", "0"},
                      {"offsets.topic.num.partitions", "4"},
                      {"transaction.state.log.num.partitions", "4"}};
  if (options.dev.auto_create_topics) options.settings["auto.create.topics.enable"] = "true";
  for (const std::string& text : arguments.configs) {
    const auto setting = ParseConfig(text);
    if (!setting) return Complain(setting.error().message, kUsage);
    options.settings[setting->first] = setting->second;
  }
  options.settings = WithoutAliases(options.settings);
  if (arguments.reads_kafka_environment) {
    if (auto added = AddKafkaEnvironment(options); !added)
      return Complain(added.error().message, kUsage);
  }
  return RunInForeground(common, std::move(options));
}

void AddAddressOptions(CLI::App* run, RunOptions& options) {
  run->add_option("--listen", options.listen,
                  "Kafka's listeners: HOST:PORT, :PORT for all interfaces, or several as "
                  "NAME=HOST:PORT,... Default: port 9092 if it is free");
  run->add_option("--advertise", options.advertise,
                  "The addresses that Kafka's clients are told, in the same form")
      ->needs("--listen");
  run->add_option("--host", options.host, "Where the other listeners accept connections")
      ->check(CLI::IsMember({"127.0.0.1", "0.0.0.0"}))
      ->capture_default_str();
  const auto add_port = [&](const char* name, std::optional<int>& port, const char* help) {
    run->add_option(name, port, help)->check(CLI::Range(1024, 65535));
  };
  add_port("--console-port", options.dev.console_port,
           "The web console's port. Default: 9295 if it is free");
  add_port("--schema-registry-port", options.dev.schema_registry_port,
           "The schema registry's port. Default: 8081 if it is free");
  add_port("--client-port", options.client_port,
           "The gRPC port, which weir uses. Default: 9292 if it is free");
}

}  // namespace

void AddRunCommand(CLI::App* dev_noun, Invocation& invocation) {
  auto arguments = std::make_shared<RunArguments>();
  RunOptions& options = arguments->options;
  CLI::App* run =
      dev_noun->add_subcommand("run", "Run one controller and one node in the foreground");
  run->add_option("--dir", options.dev.folder,
                  "Keep the data in this directory. Default: it is deleted at the end")
      ->check(NotEmpty());
  AddAddressOptions(run, options);
  run->add_option("-c,--config", arguments->configs,
                  "A cluster setting, key=value; may be repeated");
  run->add_flag("--auto-create-topics", options.dev.auto_create_topics,
                "Create a topic when a Kafka client first uses it");
  run->add_option("-f,--file", options.manifests,
                  "Apply this manifest at the start, as weir apply does; may be repeated")
      ->check(NotEmpty());
  run->add_flag("--kafka-environment", arguments->reads_kafka_environment,
                "Behave as Kafka's images do: read KAFKA_* variables, listen on all interfaces, "
                "and create topics on first use");
  run->add_option("--bin", options.dev.binaries,
                  "The directory that contains weir-controller and weir-storage");
  AddYes(run, invocation);
  run->footer(
      "The logs go to standard error. When clients can connect, standard output gets one line "
      "that\n"
      "begins with \"Weir is ready:\" and has the addresses. Ctrl-C or SIGTERM ends it.\n"
      "Examples:\n"
      "  weir dev run --auto-create-topics\n"
      "  weir dev run --dir .weir -f topics.yaml -c num.partitions=3\n"
      "  weir dev run --listen in=:19092,out=:9092 --advertise in=weir:19092,out=localhost:9092");
  OnNamed(run, invocation,
          [arguments](const Common& common) { return RunDev(common, *arguments); });
}

}  // namespace weir::cli
