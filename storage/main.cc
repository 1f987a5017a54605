// SPDX-License-Identifier: Apache-2.0
// The storage node's process: flags in, a StorageNode on the real host.
#include <gflags/gflags.h>
#include <glog/logging.h>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "common/access/process/process_security.h"
#include "common/access/process/security_flags.h"
#include "common/access/session/console_login_config.h"
#include "common/flags/addresses.h"
#include "common/flags/flags.h"
#include "common/flags/paths.h"
#include "common/flags/values.h"
#include "common/host/posix/bucket/bucket.h"
#include "common/host/posix/outbound/posix_outbound.h"
#include "common/host/posix/service.h"
#include "common/identity/data_folders.h"
#include "common/identity/process_id.h"
#include "common/telemetry/build_version.h"
#include "common/telemetry/cpu_limit.h"
#include "common/telemetry/introspection.h"
#include "common/telemetry/memory_limit.h"
#include "common/telemetry/service_log.h"
#include "storage/console/embedded_files.h"
#include "storage/console/flags.h"
#include "storage/descriptor_plan.h"
#include "storage/features/feature_flags.h"
#include "storage/kafka_listener.h"
#include "storage/memory_plan.h"
#include "storage/storage_node.h"

DEFINE_string(id, "", "This node's id, 0 or more. auto: the number at the end of the host name.");
DEFINE_string(client_listen, "127.0.0.1:9292",
              "The host:port to listen on for gRPC clients, such as weir.");
DEFINE_string(internal_listen, "127.0.0.1:9293",
              "The host:port to listen on for replication and other calls between nodes.");
DEFINE_string(advertise_client, "",
              "The host:port that gRPC clients are told to connect to. Empty: --client_listen.");
DEFINE_string(advertise_internal, "",
              "The host:port that other nodes are told to connect to. Empty: --internal_listen.");
DEFINE_string(kafka_listen, "127.0.0.1:9092",
              "The listeners for Kafka clients: host:port, or :port for all interfaces. Several "
              "listeners need names, the same on every node, as in "
              "inside=10.0.0.1:9092,outside=:9094 or PLAINTEXT://:9092. Empty: none.");
DEFINE_string(advertise_kafka, "",
              "The addresses that Kafka clients are told to connect to (advertised.listeners), in "
              "the form of --kafka_listen. Empty: --kafka_listen, with the host name for a "
              "listener on all interfaces.");
DEFINE_string(
    data, "",
    "The data directories, one for each disk: /a,/b,/c. They are created if they do not exist.");
DEFINE_int32(
    threads, 0,
    "The number of threads that share the partitions and the connections. It may differ at "
    "each start. 0: one fewer than the cores that the CPU limit allows, and at most one "
    "for each 8 MiB of the append, read and Kafka memory budgets.");
DEFINE_int64(
    min_free_mib, -1,
    "The free space to reserve on each disk, in MiB. Below it produce requests are rejected, and "
    "below half of it followers stop replicating. -1: 5% of the disk, up to 1024.");
DEFINE_int64(journal_mib, 256,
             "The maximum size of each data directory's journal, in MiB. The journal holds "
             "acknowledged records until their segment files are synced.");
DEFINE_bool(direct_io, true,
            "Large appends under heavy load, and large reads of old data, bypass the page cache, "
            "which saves CPU. false: only the scrubber bypasses it.");
DEFINE_uint32(background_io_ms, 2,
              "How long reads, reassignments and compaction may delay a sync that producers wait "
              "for, in milliseconds. More favours replays on a disk with a high latency. 0: no "
              "limit.");
DEFINE_string(controllers, "", "The addresses of the controllers: host:port,host:port,...");
DEFINE_string(controller_seeds, "",
              "Stable addresses that reach any controller, such as a Kubernetes Service: "
              "host:port,... They are asked for the controllers' --advertise_direct addresses. "
              "Empty: only --controllers is used.");
DEFINE_uint32(stop_wait_s, 0,
              "After SIGTERM, keep running for up to this many seconds while stopping would take a "
              "partition below min.insync.replicas.");
DEFINE_string(
    rack, "",
    "This node's rack (broker.rack). The replicas of a partition are spread across racks.");
DEFINE_int64(
    memory_mib, 0,
    "The memory limit of this process, in MiB. The --*_memory_mib budgets that are not set shrink "
    "to fit it. 0: the limit of its container or systemd unit, if there is one.");
DEFINE_int64(append_memory_mib, 256,
             "The memory budget for produced records that are not yet written to disk, in MiB. "
             "When it is used up, producers get backpressure.");
DEFINE_int64(read_memory_mib, 128,
             "The memory budget for fetch responses, in MiB. Responses get smaller as it fills, "
             "and fetches wait when it is used up.");
DEFINE_int64(kafka_memory_mib, 192,
             "The memory budget for Kafka requests in progress, in MiB. When it is used up, the "
             "node stops reading from connections.");
DEFINE_int64(scrub_mib_per_s, 4,
             "How fast each data directory is scanned for checksum errors in the background, in "
             "MiB per second. Corrupt batches are repaired from other replicas. 0: no scanning.");
DEFINE_int64(compact_mib_per_s, 32,
             "The I/O limit for log compaction in each data directory, reads plus writes, in MiB "
             "per second. 0: no limit.");
DEFINE_int64(compact_memory_mib, 32,
             "The memory for log compaction's key map in each data directory, in MiB. One MiB "
             "holds about 40000 keys; more keys take several passes.");
DEFINE_string(
    bucket, "",
    "The bucket for tiered storage, as s3://NAME/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX: the "
    "same on every node, and used by no other cluster. Empty: no tiered storage.");
DEFINE_string(bucket_endpoint, "",
              "The URL of the store, as in https://minio.example.com:9000. Empty: AWS S3 in "
              "--bucket_region, or Azure's public cloud.");
DEFINE_string(bucket_region, "",
              "The bucket's region. Empty: AWS_REGION, or else us-east-1 if --bucket_endpoint is "
              "set.");
DEFINE_string(
    bucket_addressing, "",
    "Where a URL names the bucket: path or virtual-host. Empty: path if --bucket_endpoint "
    "is set or the name has a dot, and otherwise virtual-host.");
DEFINE_string(bucket_credentials, "",
              "Where the bucket's credentials come from: file:PATH or environment; on AWS also "
              "web-identity, container or instance; on Azure also managed-identity or "
              "workload-identity. Required with --bucket. No other source is tried.");
DEFINE_string(bucket_ca, "",
              "A PEM file of the authorities that sign the store's certificate. Empty: the "
              "system's.");
DEFINE_int64(
    sasl_session_max_s, 0,
    "A Kafka client must reauthenticate after this many seconds. 0: only when its token expires.");
DEFINE_string(kerberos_keytab, "", "The keytab of this node's Kerberos service. Empty: no GSSAPI.");
DEFINE_string(kerberos_service_name, "kafka",
              "The service name in this node's Kerberos principal.");
DEFINE_string(kerberos_principal_rules, "DEFAULT",
              "How a Kerberos principal becomes a user name, as Kafka's "
              "sasl.kerberos.principal.to.local.rules.");
DEFINE_string(delegation_token_secret_file, "",
              "A file with the secret from which delegation tokens are derived, the same on every "
              "node. Empty: delegation tokens are disabled.");
DEFINE_int64(delegation_token_renewal_s, 86400,
             "A delegation token expires after this many seconds, unless it is renewed.");
DEFINE_int64(delegation_token_lifetime_s, 604800,
             "The maximum lifetime of a delegation token, including renewals, in seconds.");
DEFINE_string(log_folder, "", "The directory for this process's log files. Empty: standard error.");
DEFINE_string(log_format, "text",
              "The format of log messages: text, or json for one object per line.");
DEFINE_string(log_level, "info",
              "debug, info, warning or error; `weir log level` changes it while the process runs.");
DEFINE_string(
    http_listen, "",
    "The host:port that serves /metrics, /livez and /readyz, as in :9294. Empty: disabled.");
DEFINE_string(console_listen, "",
              "The host:port that serves the web console and the HTTP API, as in 127.0.0.1:9295. "
              "It has the client listener's protocol, unless --listener_security names console. "
              "Empty: disabled.");
DEFINE_string(console_url, "",
              "The URL at which users reach the console through a proxy or a DNS alias, as in "
              "https://example.com/weir/.");
DEFINE_bool(console_read_only, false, "The console and the HTTP API refuse every change.");
DEFINE_string(console_oidc_client_id, "",
              "The console's client id at the OpenID Connect provider of --oauth_issuer. Empty: "
              "no single sign-on.");
DEFINE_string(console_oidc_client_secret_file, "",
              "A file with the secret of that client. Empty: it is a public client.");
DEFINE_bool(metrics_partitions, false,
            "Include per-partition series in /metrics, unless the request has ?partitions=.");
DEFINE_string(config, "",
              "A file of flags, one name=value per line. The command line overrides the "
              "environment (WEIR_NAME), which overrides the file.");
DEFINE_string(print_flags, "", "Print these flags as markdown, man or names, and exit.");

namespace {

constexpr char kProgram[] = "storage";
constexpr int64_t kMinFreeMibMost = 1 << 30;
constexpr int64_t kMemoryMibMost = 1 << 20;
constexpr int64_t kRateMibMost = 1 << 20;

constexpr int kThreadsMost = 256;

// Each thread's cache of recent batches should hold a few large ones.
constexpr int64_t kRecentMibPerThread = 4;
constexpr int64_t kIoBuffersMib = 32;
// The threads divide the budgets, so each keeps less freed memory when there are more of them.
constexpr int64_t kFreedMibPerThread = 64;
constexpr int64_t kFreedMibMax = 256;

size_t ThreadsFor(const weir::storage::MemoryPlan& plan) {
  if (FLAGS_threads > 0) return static_cast<size_t>(FLAGS_threads);
  const size_t cores =
      std::min(weir::host::MachineProcessors(), weir::telemetry::CpuLimit().value_or(kThreadsMost));
  return weir::storage::DefaultThreads(cores, plan);
}

size_t ThreadsWithin(const weir::storage::KeepingConfig& budgets) {
  return ThreadsFor({.append = {budgets.bounds.append_bytes >> 20},
                     .read = {budgets.bounds.read_bytes >> 20},
                     .kafka = {budgets.request_bytes >> 20}});
}

// Without blanks and quotes around its items.
std::string PlainList(const std::string& flag) {
  std::string list;
  for (const std::string& item : weir::flags::ItemsOf(flag))
    list += (list.empty() ? "" : ",") + item;
  return list;
}

weir::Result<void> ReadKafkaFlags(weir::storage::StorageNodeConfig* config) {
  using weir::storage::ParseKafkaListeners;
  auto listen = ParseKafkaListeners("--kafka_listen", PlainList(FLAGS_kafka_listen));
  if (!listen) return std::unexpected(listen.error());
  auto told = ParseKafkaListeners("--advertise_kafka", PlainList(FLAGS_advertise_kafka));
  if (!told) return std::unexpected(told.error());
  const size_t said = told->size();
  told = weir::storage::CompleteAdvertised(*listen, std::move(*told), weir::host::MachineName());
  if (!told) return std::unexpected(told.error());
  for (size_t i = said; i < told->size(); ++i) {
    LOG(WARNING) << "--advertise_kafka does not say where clients find the listener "
                 << (*told)[i].name << ", which is every address of this machine: they are told "
                 << (*told)[i].endpoint << ", by the machine's name, which they have to know";
  }
  config->listen.kafka = std::move(*listen);
  config->advertised.kafka = std::move(*told);
  config->may_lack_kafka = !weir::flags::IsSet("kafka_listen");
  return {};
}

std::optional<int64_t> MemoryLimit() {
  return FLAGS_memory_mib > 0 ? FLAGS_memory_mib << 20 : weir::telemetry::MemoryLimit();
}

weir::Result<void> ReadMemoryFlags(weir::storage::KeepingConfig* keeping,
                                   const std::vector<weir::storage::MemoryFlag>& features) {
  using weir::flags::IsSet;
  using weir::storage::MemoryPlan;
  if (FLAGS_memory_mib < 0 || FLAGS_memory_mib > kMinFreeMibMost) {
    return weir::Fail(weir::Error::Kind::kInvalid,
                      "--memory_mib is from 0 to " + std::to_string(kMinFreeMibMost));
  }
  const int64_t folders = std::ssize(weir::flags::ItemsOf(FLAGS_data));
  MemoryPlan plan{.append = {FLAGS_append_memory_mib, IsSet("append_memory_mib")},
                  .read = {FLAGS_read_memory_mib, IsSet("read_memory_mib")},
                  .kafka = {FLAGS_kafka_memory_mib, IsSet("kafka_memory_mib")},
                  .compaction = {FLAGS_compact_memory_mib * folders, IsSet("compact_memory_mib")},
                  .recent = {static_cast<int64_t>(keeping->recent_bytes >> 20)}};
  for (const weir::storage::MemoryFlag& flag : features) {
    (flag.name != nullptr ? plan.features : plan.feature_overheads)
        .push_back({flag.is_used ? flag.mib : 0, flag.name != nullptr && IsSet(flag.name)});
  }
  const auto threads = static_cast<int64_t>(ThreadsFor(plan));
  plan.recent.mib = std::max(plan.recent.mib, kRecentMibPerThread * threads);
  plan.io_buffers = {kIoBuffersMib};
  plan.freed = {std::min(kFreedMibPerThread * threads, kFreedMibMax)};
  if (const auto limit = MemoryLimit()) {
    const auto fitted = FitInto(*limit >> 20, plan);
    if (!fitted && FLAGS_memory_mib > 0)
      return std::unexpected(fitted.error().While("--memory_mib"));
    LOG_IF(WARNING, !fitted) << "under load this process may be killed, for " << fitted.error();
    plan = fitted.value_or(plan);
    LOG(INFO) << "of " << (*limit >> 20) << " MiB of memory, appends have " << plan.append.mib
              << ", reads " << plan.read.mib << ", Kafka's requests " << plan.kafka.mib;
  }
  keeping->bounds = {.append_bytes = plan.append.mib << 20, .read_bytes = plan.read.mib << 20};
  keeping->request_bytes = plan.kafka.mib << 20;

  keeping->cleaning.run.map_bytes = static_cast<size_t>((plan.compaction.mib << 20) / folders);
  keeping->recent_bytes = static_cast<size_t>(plan.recent.mib) << 20;
  keeping->index_bytes = static_cast<size_t>(plan.index_mib) << 20;
  keeping->io_buffer_bytes = static_cast<size_t>(plan.io_buffers.mib) << 20;
  keeping->freed_memory_bytes = static_cast<size_t>(plan.freed.mib) << 20;
  auto budget = plan.features.begin();
  auto overhead = plan.feature_overheads.begin();
  for (const weir::storage::MemoryFlag& flag : features) {
    const int64_t mib = (flag.name != nullptr ? budget++ : overhead++)->mib;
    if (flag.is_used) *flag.bytes = mib << 20;
  }
  keeping->replication_divisor =
      static_cast<size_t>((MemoryPlan::kReplicationMib - 1) / plan.replication.mib + 1);
  return {};
}

weir::Result<void> ReadControllerFlags(weir::storage::StorageNodeConfig* config) {
  auto controllers = weir::flags::AddressesIn("--controllers", FLAGS_controllers);
  if (!controllers) return std::unexpected(controllers.error());
  if (controllers->empty()) {
    return weir::Fail(weir::Error::Kind::kInvalid,
                      "--controllers is missing: name them as host:port,host:port,...");
  }
  auto seeds = weir::flags::AddressesIn("--controller_seeds", FLAGS_controller_seeds);
  if (!seeds) return std::unexpected(seeds.error());
  config->controllers = *std::move(controllers);
  config->controller_seeds = *std::move(seeds);
  config->stop_wait = std::chrono::seconds(FLAGS_stop_wait_s);
  return {};
}

std::vector<weir::host::Endpoint> OwnEndpoints(const weir::storage::StorageNodeConfig& config) {
  std::vector<weir::host::Endpoint> endpoints = {weir::host::MachineName()};
  if (config.console.url) endpoints.push_back(config.console.url->host);
  for (const weir::storage::Listening* each : {&config.advertised, &config.listen}) {
    endpoints.insert(endpoints.end(), {each->client, each->internal});
    for (const auto& listener : each->kafka) endpoints.push_back(listener.endpoint);
  }
  return endpoints;
}

weir::Result<void> ReserveListenerName(const weir::storage::StorageNodeConfig& config,
                                       std::string_view name, const std::string& flag) {
  for (const weir::storage::KafkaListener& listener : config.listen.kafka) {
    if (listener.name != name) continue;
    return weir::Fail(weir::Error::Kind::kInvalid, "--kafka_listen: the name '" + listener.name +
                                                       "' belongs to " + flag + "; choose another");
  }
  return {};
}

weir::Result<void> ReadConsoleFlags(const weir::flags::Loaded& loaded,
                                    weir::storage::StorageNodeConfig* config) {
  auto console = weir::console::ReadFlags(loaded);
  if (!console) return std::unexpected(console.error());
  config->console = *std::move(console);
  config->console.files = weir::console::EmbeddedFiles();
  if (config->console.listen.empty()) return {};
  return ReserveListenerName(*config, weir::access::kConsoleListener, "--console_listen");
}

weir::Result<void> ReadFeatureListeners(weir::storage::StorageNodeConfig* config) {
  for (const weir::storage::ListenerFlag& flag : FeatureListenerFlags(config->features)) {
    if (flag.value.empty()) continue;
    const std::string name = std::string("--") + flag.name;
    *flag.endpoint = flag.value.starts_with(':') ? "0.0.0.0" + flag.value : flag.value;
    if (!flag.endpoint->ends_with(":0") && !weir::flags::IsReachable(*flag.endpoint)) {
      return weir::Fail(weir::Error::Kind::kInvalid,
                        name + ": " + weir::flags::Printable(flag.value) +
                            " is not host:port, or :port for all interfaces" +
                            weir::flags::AddressHint(flag.value));
    }
    if (auto free = ReserveListenerName(*config, flag.listener, name); !free) return free;
  }
  return {};
}

weir::Result<weir::storage::StorageNodeConfig> ConfigFromFlags(const weir::flags::Loaded& loaded) {
  auto invalid = [](std::string why) {
    return weir::Fail(weir::Error::Kind::kInvalid, std::move(why));
  };
  auto id = weir::identity::ProcessId(FLAGS_id, weir::host::MachineName());
  if (!id) return std::unexpected(id.error());
  if (FLAGS_min_free_mib < -1 || FLAGS_min_free_mib > kMinFreeMibMost) {
    return invalid("--min_free_mib=" + std::to_string(FLAGS_min_free_mib) + " is not -1 to " +
                   std::to_string(kMinFreeMibMost));
  }
  if (FLAGS_threads < 0 || FLAGS_threads > kThreadsMost) {
    return invalid("--threads=" + std::to_string(FLAGS_threads) + " is not 0 to " +
                   std::to_string(kThreadsMost));
  }
  for (const auto& [flag, endpoint] :
       {std::pair("--advertise_client", FLAGS_advertise_client),
        std::pair("--advertise_internal", FLAGS_advertise_internal)}) {
    if (endpoint.empty() || weir::flags::IsReachable(endpoint)) continue;
    return invalid(std::string(flag) + "=" + endpoint + " is not host:port, as in 10.0.0.1:9292");
  }
  weir::storage::StorageNodeConfig config;
  config.id = weir::NodeId(*id);
  config.listen = {FLAGS_client_listen, FLAGS_internal_listen};
  config.advertised = {FLAGS_advertise_client, FLAGS_advertise_internal};
  if (auto kafka = ReadKafkaFlags(&config); !kafka) return std::unexpected(kafka.error());
  if (auto read = ReadFeatureListeners(&config); !read) return std::unexpected(read.error());
  config.rack = FLAGS_rack;
  std::vector<std::pair<std::string, int64_t>> sizes = {
      {"--append_memory_mib", FLAGS_append_memory_mib},
      {"--read_memory_mib", FLAGS_read_memory_mib},
      {"--kafka_memory_mib", FLAGS_kafka_memory_mib},
      {"--journal_mib", FLAGS_journal_mib},
      {"--compact_memory_mib", FLAGS_compact_memory_mib}};
  const auto features = weir::storage::FeatureMemoryFlags(config.features, !FLAGS_bucket.empty());
  for (const auto& flag : features) {
    if (flag.name != nullptr) sizes.emplace_back(std::string("--") + flag.name, flag.mib);
  }
  for (const auto& [flag, mib] : sizes) {
    if (mib >= 1 && mib <= kMemoryMibMost) continue;
    return invalid(flag + " is from 1 to " + std::to_string(kMemoryMibMost) + ", not " +
                   std::to_string(mib));
  }
  weir::storage::KeepingConfig& keeping = config.keeping;
  if (auto memory = ReadMemoryFlags(&keeping, features); !memory)
    return std::unexpected(memory.error());
  for (const auto& [flag, mib] : {std::pair("--scrub_mib_per_s", FLAGS_scrub_mib_per_s),
                                  std::pair("--compact_mib_per_s", FLAGS_compact_mib_per_s)}) {
    if (mib >= 0 && mib <= kRateMibMost) continue;
    return invalid(std::string(flag) + "=" + std::to_string(mib) + " is not 0 to " +
                   std::to_string(kRateMibMost));
  }
  keeping.scrub.bytes_per_second = FLAGS_scrub_mib_per_s << 20;
  keeping.cleaning.bytes_per_second = static_cast<uint64_t>(FLAGS_compact_mib_per_s) << 20;
  keeping.journal.bytes = static_cast<uint64_t>(FLAGS_journal_mib) << 20;
  config.version = weir::BuildVersion();
  if (FLAGS_min_free_mib >= 0) {
    keeping.room.min_free = static_cast<uint64_t>(FLAGS_min_free_mib) << 20;
  }
  if (auto read = ReadControllerFlags(&config); !read) return std::unexpected(read.error());
  if (auto read = ReadConsoleFlags(loaded, &config); !read) return std::unexpected(read.error());
  return config;
}

weir::access::ProcessDescription Describe(weir::storage::StorageNodeConfig& config) {
  const weir::storage::Listening& bound = config.listen;
  const weir::storage::Listening& told = config.advertised;
  weir::access::ProcessDescription node{weir::security::ProcessRole::kNode, config.id.value(), {}};
  node.other_endpoints = OwnEndpoints(config);
  for (const weir::storage::KafkaListener& each : bound.kafka) {
    node.listeners.push_back(
        {each.name, each.endpoint, ToldToClients(each, told.kafka), "--advertise_kafka"});
  }
  node.listeners.push_back({"client", bound.client,
                            told.client.empty() ? bound.client : told.client,
                            "--advertise_client"});
  node.listeners.push_back({"internal", bound.internal});
  node.listeners.push_back({"http", FLAGS_http_listen});
  node.listeners.push_back({.name = std::string(weir::access::kConsoleListener),
                            .bound = config.console.listen,
                            .protocol_from = config.console.listen.empty() ? "" : "client"});
  for (const weir::storage::ListenerFlag& flag : FeatureListenerFlags(config.features)) {
    node.listeners.push_back({.name = flag.listener,
                              .bound = *flag.endpoint,
                              .protocol_from = flag.endpoint->empty() ? "" : "client"});
  }
  return node;
}

weir::Result<std::optional<weir::cloud::BucketConfig>> BucketFromFlags() {
  return weir::cloud::ReadBucketFlags({.bucket = FLAGS_bucket,
                                       .endpoint = FLAGS_bucket_endpoint,
                                       .region = FLAGS_bucket_region,
                                       .addressing = FLAGS_bucket_addressing,
                                       .credentials = FLAGS_bucket_credentials,
                                       .ca = FLAGS_bucket_ca});
}

// Gives each host a store, if the node has a bucket.
std::unique_ptr<weir::cloud::Bucket> OpenBucket(
    const std::optional<weir::cloud::BucketConfig>& config, std::vector<weir::host::Host>& hosts) {
  if (!config) return nullptr;
  LOG(INFO) << "tiered storage uses " << config->Location() << " at " << config->endpoint.Origin();
  auto bucket = std::make_unique<weir::cloud::Bucket>(*config);
  for (weir::host::Host& host : hosts) host.objects = &bucket->StoreFor(host.strand);
  return bucket;
}

void DivideDescriptors(size_t files_max, size_t folders, weir::storage::StorageNodeConfig* config) {
  weir::storage::DescriptorConfig& descriptors = config->descriptors;
  descriptors.limit = files_max;
  for (const weir::storage::ListenerFlag& flag : FeatureListenerFlags(config->features)) {
    if (flag.endpoint->empty()) continue;
    const size_t taken = FeatureConnections(descriptors, folders);
    descriptors.feature_connections += *flag.connections_max;
    *flag.connections_max = FeatureConnections(descriptors, folders) - taken;
  }
}

int Run(const weir::flags::Loaded& loaded) {
  auto config = ConfigFromFlags(loaded);
  if (!config) return weir::host::Complain(kProgram, config.error());
  const auto directories = weir::flags::DataDirectoriesIn(loaded.as_written.at("data"));
  if (!directories) return weir::host::Complain(kProgram, directories.error());
  for (const std::string& warning : directories->warnings) LOG(WARNING) << warning;
  const auto settings = weir::access::ReadSecurityFlags(Describe(*config), loaded);
  if (!settings) return weir::host::Complain(kProgram, settings.error());
  const auto transport = LoadTransportSecurity(*settings);
  if (!transport) return weir::host::Complain(kProgram, transport.error());
  const auto bucket_config = BucketFromFlags();
  if (!bucket_config) return weir::host::Complain(kProgram, bucket_config.error());
  const std::vector<std::string>& folders = directories->paths;
  using weir::host::DirectIo;
  auto service = weir::host::Service::Open(
      {.program = kProgram,
       .data = folders,
       .client_id = "node-" + std::to_string(config->id.value()),
       .threads = ThreadsWithin(config->keeping),
       .security = *transport,
       .direct_io = FLAGS_direct_io ? DirectIo::kOn : DirectIo::kOff,
       .freed_memory_bytes = config->keeping.freed_memory_bytes,
       .io_buffer_bytes = config->keeping.io_buffer_bytes,
       .background_delay = std::chrono::milliseconds(FLAGS_background_io_ms)});
  if (!service) return weir::host::Complain(kProgram, service.error());
  weir::host::Service& process = **service;
  const auto opened = weir::access::ProcessSecurity::Open(process.host(), *settings);
  if (!opened) return weir::host::Complain(kProgram, opened.error());
  weir::access::ProcessSecurity& security = **opened;
  config->security = security.config();
  DivideDescriptors(process.files_max(), folders.size(), &*config);
  config->descriptors.has_internal_tls =
      settings->security.tls.internal_mode != weir::security::InternalTls::kOff;
  if (*bucket_config)
    config->descriptors.bucket_connections = weir::cloud::ClientLimits().connections();

  std::vector<weir::storage::NodeFolder> data;
  for (const auto& folder : process.folders()) {
    data.push_back({{folder.path, folder.disk}, folder.of_threads});
  }
  weir::telemetry::Introspection introspection(
      process.hosts(),
      {.program = kProgram,
       .id = config->id.value(),
       .flags = loaded.flags,
       .listen = FLAGS_http_listen,
       .advertised = FLAGS_advertise_client.empty() ? FLAGS_client_listen : FLAGS_advertise_client,
       .memory_limit = MemoryLimit(),
       .shows_partitions = FLAGS_metrics_partitions});
  config->methods = introspection.Methods();
  std::vector<weir::host::Host> shards = process.hosts();
  const auto bucket = OpenBucket(*bucket_config, shards);
  std::deque<weir::host::PosixOutbound> outbounds;
  for (weir::host::Host& shard : shards) shard.outbound = &outbounds.emplace_back(shard);
  weir::storage::StorageNode node(std::move(shards), std::move(data), *config, process.Failure());
  security.Start({.image = [&]() -> auto& { return node.image(); },
                  .active_controller = [&] { return node.active_controller(); }});
  auto served =
      introspection.Start({.read = [&] { return security.WithMetrics(node.ReadMetrics()); },
                           .is_ready = [&] { return node.TakesPart(); },
                           .is_alive = [&] { return node.is_alive(); },
                           .console_endpoint = [&] { return node.console_endpoint(); }},
                          node.security());
  if (!served) return weir::host::Complain(kProgram, served.error());
  node.Start([&](weir::Result<weir::storage::Listening> started) {
    if (!started) return process.Fail(started.error());
    LOG(INFO) << "clients at " << started->client << ", nodes at " << started->internal;
    for (weir::storage::KafkaListener told : started->kafka) {
      told.endpoint = ToldToClients(told, config->advertised.kafka);
      LOG(INFO) << "Kafka's clients that come by the listener " << told.name
                << " are told to find this node at " << told.endpoint;
    }
  });
  process.TellWhetherReady([&] { return node.TakesPart(); });
  return process.Run([&](auto stopped) { node.Stop(std::move(stopped)); });
}

}  // namespace

int main(int argc, char** argv) {
  gflags::SetUsageMessage(
      "a Weir storage node: holds and serves partitions\n"
      "  storage --id=1 --controllers=127.0.0.1:9190 --data=/var/lib/weir");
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
