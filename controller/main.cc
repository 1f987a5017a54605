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
              "This controller's number, 0 or more; auto: the number at the end of the "
              "host's name.");
DEFINE_string(listen, "127.0.0.1:9190", "Where to listen, host:port.");
DEFINE_string(advertise, "", "Where other processes reach this one, host:port; empty: --listen.");
DEFINE_string(advertise_direct, "",
              "Where this start of it is reached without DNS, host:port, as a pod's address. "
              "Others prefer it to --advertise while it answers.");
DEFINE_string(controller_seeds, "",
              "Addresses that stay and lead to any controller, host:port,...: asked for the "
              "controllers' --advertise_direct. Empty: their names are asked.");
DEFINE_uint32(stop_wait_s, 0,
              "After SIGTERM it stays for up to so many seconds while the quorum would have no "
              "majority without it.");
DEFINE_string(data, "", "The folder that holds the metadata log; made where it does not exist.");
DEFINE_bool(trust_older_copy, false,
            "Once, and only where no leader can be elected otherwise: vote though the others know "
            "that --data is an older copy. What was committed since may be lost.");
DEFINE_string(moved, "",
              "Controllers that have all moved at once, FROM=TO,...: with each host:port by which "
              "the quorum knows one, where it is instead. Until `weir quorum add` has told it.");
DEFINE_string(log_folder, "", "Where log files go; empty: the standard error.");
DEFINE_string(log_format, "text", "text, or json: one object a line.");
DEFINE_string(log_level, "info",
              "debug, info, warning or error; `weir log level` changes it while the process runs.");
DEFINE_string(
    http_listen, "",
    "Where /metrics, /livez and /readyz are served, host:port, as in :9194; empty: nowhere.");
DEFINE_bool(metrics_partitions, false,
            "/metrics has series for each partition, where the scraper does not say ?partitions=.");
DEFINE_string(config, "",
              "A file with a name=value on each line. The command line goes before the environment "
              "(WEIR_NAME), and that before the file.");
DEFINE_string(print_flags, "", "Prints these flags as markdown, man or names, and ends.");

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
                                       {{"internal", config.listen}, {"http", FLAGS_http_listen}}},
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
