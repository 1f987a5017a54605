// SPDX-License-Identifier: Apache-2.0
// The controller's process: flags in, a Controller on the real host.
#include <gflags/gflags.h>
#include <glog/logging.h>

#include <string>
#include <utility>

#include "common/access/process/process_security.h"
#include "common/access/process/security_flags.h"
#include "common/flags/addresses.h"
#include "common/flags/flags.h"
#include "common/flags/paths.h"
#include "common/flags/values.h"
#include "common/host/posix/service.h"
#include "common/identity/process_id.h"
#include "common/telemetry/build_version.h"
#include "common/telemetry/introspection.h"
#include "common/telemetry/memory_limit.h"
#include "common/telemetry/service_log.h"
#include "controller/controller.h"
#include "controller/metrics/scrape.h"
#include "controller/quorum/rocksdb/rocksdb_quorum_log.h"

DEFINE_string(id, "",
              "This controller's id, 0 or more. auto: the number at the end of the host name.");
DEFINE_string(listen, "127.0.0.1:9190", "The host:port to listen on.");
DEFINE_string(advertise, "",
              "The host:port that other processes are told to connect to. Empty: --listen.");
DEFINE_string(advertise_direct, "",
              "A host:port that reaches this process without DNS until it restarts, such as a "
              "pod's IP address. Other processes prefer it to --advertise while it responds.");
DEFINE_string(controller_seeds, "",
              "Stable addresses that reach any controller, such as a Kubernetes Service: "
              "host:port,... They are asked for the controllers' --advertise_direct addresses. "
              "Empty: each controller is asked at its own name.");
DEFINE_uint32(stop_wait_s, 0,
              "After SIGTERM, keep running for up to this many seconds while stopping would leave "
              "the quorum without a majority.");
DEFINE_string(data, "",
              "The data directory for the metadata log. It is created if it does not exist.");
DEFINE_bool(trust_older_copy, false,
            "Vote even though other controllers know that --data was restored from an older copy. "
            "Use it for one start, and only if no leader can be elected otherwise: changes "
            "committed after the copy may be lost.");
DEFINE_string(moved, "",
              "Use when all controllers changed address at once: OLD=NEW,... maps each host:port "
              "that the quorum has stored to the current one. Needed until `weir quorum add` has "
              "stored the new addresses.");
DEFINE_string(log_folder, "", "The directory for this process's log files. Empty: standard error.");
DEFINE_string(log_format, "text",
              "The format of log messages: text, or json for one object per line.");
DEFINE_string(log_level, "info",
              "debug, info, warning or error; `weir log level` changes it while the process runs.");
DEFINE_string(
    http_listen, "",
    "The host:port that serves /metrics, /livez and /readyz, as in :9194. Empty: disabled.");
DEFINE_bool(metrics_partitions, false,
            "Include per-partition series in /metrics, unless the request has ?partitions=.");
DEFINE_string(config, "",
              "A file of flags, one name=value per line. The command line overrides the "
              "environment (WEIR_NAME), which overrides the file.");
DEFINE_string(print_flags, "", "Print these flags as markdown, man or names, and exit.");

namespace {

constexpr char kProgram[] = "controller";

weir::Result<weir::quorum::MovedEndpoints> MovedFlag() {
  weir::quorum::MovedEndpoints moved;
  for (const std::string& pair : weir::flags::ItemsOf(FLAGS_moved)) {
    if (pair.empty()) continue;
    const size_t equals = pair.find('=');
    const std::string from = weir::flags::Unquoted(pair.substr(0, equals));
    const std::string to =
        equals == std::string::npos ? "" : weir::flags::Unquoted(pair.substr(equals + 1));
    if (!from.contains(':') || !weir::flags::IsReachable(to)) {
      return weir::Fail(weir::Error::Kind::kInvalid,
                        "--moved: '" + pair + "' is not host:port=host:port");
    }
    moved[from] = to;
  }
  return moved;
}

weir::Result<weir::controller::ControllerConfig> ConfigFromFlags() {
  auto id = weir::identity::ProcessId(FLAGS_id, weir::host::MachineName());
  if (!id) return std::unexpected(id.error());
  auto moved = MovedFlag();
  if (!moved) return std::unexpected(moved.error());
  auto seeds = weir::flags::AddressesIn("--controller_seeds", FLAGS_controller_seeds);
  if (!seeds) return std::unexpected(seeds.error());
  for (const auto& [flag, endpoint] : {std::pair("--advertise=", FLAGS_advertise),
                                       std::pair("--advertise_direct=", FLAGS_advertise_direct)}) {
    if (endpoint.empty() || weir::flags::IsReachable(endpoint)) continue;
    return weir::Fail(weir::Error::Kind::kInvalid,
                      flag + endpoint + " is not host:port, as in 10.0.0.1:9190");
  }
  if (FLAGS_advertise_direct.empty() && !seeds->empty()) {
    LOG(WARNING) << "--controller_seeds is not used without --advertise_direct";
  }
  weir::controller::ControllerConfig config;
  config.id = weir::ControllerId(*id);
  config.listen = FLAGS_listen;
  config.advertised = FLAGS_advertise.empty() ? FLAGS_listen : FLAGS_advertise;
  config.version = weir::BuildVersion();
  config.trusts_older_copy = FLAGS_trust_older_copy;
  config.moved = *std::move(moved);
  config.advertised_direct = FLAGS_advertise_direct;
  config.seeds = *std::move(seeds);
  config.stop_wait = std::chrono::seconds(FLAGS_stop_wait_s);
  return config;
}

int Run(const weir::flags::Loaded& loaded) {
  auto read = ConfigFromFlags();
  if (!read) return weir::host::Complain(kProgram, read.error());
  weir::controller::ControllerConfig& config = *read;
  const int32_t id = config.id.value();
  const auto directories = weir::flags::SingleDataDirectoryIn(loaded.as_written.at("data"));
  if (!directories) return weir::host::Complain(kProgram, directories.error());
  for (const std::string& warning : directories->warnings) LOG(WARNING) << warning;
  const auto settings =
      weir::access::ReadSecurityFlags({weir::security::ProcessRole::kController,
                                       id,
                                       {{"internal", config.listen}, {"http", FLAGS_http_listen}},
                                       {weir::host::MachineName(), config.advertised}},
                                      loaded);
  if (!settings) return weir::host::Complain(kProgram, settings.error());
  const auto transport = LoadTransportSecurity(*settings);
  if (!transport) return weir::host::Complain(kProgram, transport.error());
  const std::string& data = directories->paths.front();
  auto service = weir::host::Service::Open({.program = kProgram,
                                            .data = {data},
                                            .client_id = "controller-" + std::to_string(id),
                                            .security = *transport});
  if (!service) return weir::host::Complain(kProgram, service.error());
  weir::host::Service& process = **service;
  const auto opened = weir::access::ProcessSecurity::Open(process.host(), *settings);
  if (!opened) return weir::host::Complain(kProgram, opened.error());
  weir::access::ProcessSecurity& security = **opened;
  config.security = security.config();

  weir::telemetry::Introspection introspection(process.hosts(),
                                               {.program = kProgram,
                                                .id = id,
                                                .flags = loaded.flags,
                                                .listen = FLAGS_http_listen,
                                                .advertised = config.advertised,
                                                .memory_limit = weir::telemetry::MemoryLimit(),
                                                .shows_partitions = FLAGS_metrics_partitions});
  config.methods = introspection.Methods();
  weir::quorum::RocksdbQuorumLog log(data + "/quorum", process.loop());
  weir::controller::Controller controller(process.host(), log, config, process.Failure());
  security.Start({.image = [&]() -> auto& { return controller.image(); },
                  .active_controller = [&] { return controller.active_controller(); }});
  auto served =
      introspection.Start({.read = [&] { return security.WithMetrics(Scrape(controller)); },
                           .is_ready = [&] { return controller.TakesPart(); }},
                          controller.security());
  if (!served) return weir::host::Complain(kProgram, served.error());
  controller.Start([&](weir::Result<weir::host::Endpoint> started) {
    if (!started) return process.Fail(started.error());
    LOG(INFO) << "listening at " << *started;
  });
  process.TellWhetherReady([&] { return controller.TakesPart(); });
  return process.Run([&](auto stopped) { controller.Stop(std::move(stopped)); });
}

}  // namespace

int main(int argc, char** argv) {
  gflags::SetUsageMessage(
      "a Weir controller: one voter of the metadata quorum\n"
      "  controller --id=1 --listen=127.0.0.1:9190 --data=/var/lib/weir");
  gflags::SetVersionString(std::string(weir::BuildVersion()));
  const weir::flags::Loaded loaded = weir::flags::Load(kProgram, argc, argv);
  const auto log_folder = weir::flags::PathIn(loaded.as_written.at("log_folder"));
  if (!log_folder) return weir::host::Complain(kProgram, log_folder.error().While("--log_folder"));
  auto log =
      weir::telemetry::StartServiceLog(argv[0], {*log_folder, FLAGS_log_format, FLAGS_log_level});
  if (!log) return weir::host::Complain(kProgram, log.error());
  for (const std::string& warning : loaded.warnings) LOG(WARNING) << warning;
  return Run(loaded);
}
