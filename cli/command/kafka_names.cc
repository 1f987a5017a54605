// SPDX-License-Identifier: Apache-2.0
#include "cli/command/kafka_names.h"

#include <algorithm>
#include <array>

namespace weir::cli {
namespace {

struct KafkaName {
  // The command after which it is typed; empty: any. An option may also follow its subcommands.
  std::string_view at;
  std::string_view theirs;
  std::string_view ours;
};

constexpr std::string_view kBootstrap =
    "--bootstrap, with a storage node's gRPC port (9292, not Kafka's 9092)";
constexpr std::string_view kTopic = "the topic's name as an argument, without an option";
constexpr std::string_view kSeek = "weir group seek GROUP --to start|end|OFFSET|TIME";
constexpr std::string_view kLogin =
    "--tls-ca FILE and --user NAME, or --profile NAME; see weir profile --help";
constexpr std::string_view kAllow = "weir acl allow PRINCIPAL OPERATION RESOURCE";
constexpr std::string_view kDeny = "weir acl deny PRINCIPAL OPERATION RESOURCE";

// The first row that fits is used.
constexpr auto kKafkaNames = std::to_array<KafkaName>({
    {"mirror", "--bootstrap-server", "--source, for the cluster to copy from"},
    {"mirror", "--command-config", "--source-config, for the cluster to copy from"},
    {"", "--bootstrap-server", kBootstrap},
    {"", "--bootstrap-servers", kBootstrap},
    {"", "--broker-list", kBootstrap},
    {"", "--brokers", kBootstrap},
    {"", "--zookeeper", kBootstrap},
    {"", "--command-config", "--profile NAME; see weir profile --help"},
    {"", "--producer.config", kLogin},
    {"", "--consumer.config", kLogin},
    {"acl", "--add", "weir acl allow, or weir acl deny"},
    {"acl", "add", "weir acl allow, or weir acl deny"},
    {"acl", "--remove", "weir acl delete"},
    {"acl", "remove", "weir acl delete"},
    {"acl", "--list", "weir acl list"},
    {"acl", "--allow-principal", kAllow},
    {"acl", "--deny-principal", kDeny},
    {"acl", "--allow-host", "--host"},
    {"acl", "--deny-host", "--host"},
    {"acl", "--operation", "the operation as an argument, as in read,describe"},
    {"acl", "--topic", "the argument topic:NAME"},
    {"acl", "--group", "the argument group:NAME"},
    {"acl", "--transactional-id", "the argument transactional-id:NAME"},
    {"acl", "--cluster", "the argument cluster"},
    {"acl", "--resource-pattern-type", "a star for a prefix, as in 'topic:orders-*'"},
    {"acl", "--producer", "weir acl allow PRINCIPAL write topic:NAME"},
    {"acl", "--consumer", "weir acl allow PRINCIPAL read topic:NAME group:NAME"},
    {"quota", "--add-config", "weir quota set ENTITY KEY=VALUE"},
    {"quota", "--delete-config", "weir quota delete ENTITY KEY"},
    {"quota", "--entity-type", "an argument such as user:alice, client:app or ip:10.0.0.1"},
    {"quota", "--entity-default", "a star for the name, as in 'user:*'"},
    {"", "--replication-factor", "--replicas"},
    {"", "--replica-assignment", "weir partition reassign, once the topic exists"},
    {"", "--compression-codec", "--compression"},
    {"", "--request-required-acks", "--acks"},
    {"", "--max-messages", "--count"},
    {"", "--add-config", "weir config set KEY=VALUE"},
    {"", "--delete-config", "weir config reset KEY"},
    {"", "--entity-type",
     "--topic NAME or --node ID, and neither for the cluster; for users, clients and addresses, "
     "weir user and weir quota"},
    {"", "--entity-name", "--topic NAME or --node ID"},
    {"", "--broker", "--node, or the node's id as an argument"},
    {"", "--reset-offsets", kSeek},
    {"seek", "--to-earliest", "--to start"},
    {"seek", "--to-latest", "--to end"},
    {"seek", "--to-offset", "--to OFFSET"},
    {"seek", "--to-datetime", "--to TIME"},
    {"seek", "--by-duration", "--to with a time before now, as in -2h"},
    {"trim", "--to-latest", "--before end"},
    {"trim", "--to-offset", "--before OFFSET"},
    {"trim", "--to-datetime", "--before TIME"},
    {"trim", "--by-duration", "--before with a time before now, as in -2h"},
    {"records delete", "--to-latest", "--before end"},
    {"records delete", "--to-offset", "--before OFFSET"},
    {"records delete", "--to-datetime", "--before TIME"},
    {"consume", "--to-offset", "--offset to start there, or --until-offset to stop there"},
    {"consume", "--to-datetime", "--from-time to start there, or --until-time to stop there"},
    {"group", "--to-earliest", kSeek},
    {"group", "--to-latest", kSeek},
    {"group", "--to-offset", kSeek},
    {"group", "--to-datetime", kSeek},
    {"group", "--by-duration", kSeek},
    {"", "--execute", "no option: a change is made unless --dry-run is given"},
    {"group", "--all-topics", "no option: all topics are meant unless --topic is given"},
    {"", "--under-replicated-partitions", "weir cluster health"},
    {"", "--unavailable-partitions", "weir cluster health"},
    {"produce", "--property", "--key-separator, for keys"},
    {"consume", "--property", "--print"},
    {"consume", "--value-deserializer", "--value-type, and --key-type for keys"},
    {"group", "--group", "the group's name as an argument, without an option"},
    {"topic", "--topic", kTopic},
    {"produce", "--topic", kTopic},
    {"consume", "--topic", kTopic},
    {"config", "--describe", "weir config get"},
    {"config", "describe", "weir config get"},
    {"config", "--alter", "weir config set"},
    {"config", "alter", "weir config set"},
    {"topic", "--alter", "weir topic configure, or weir topic add-partitions"},
    {"topic", "alter", "weir topic configure, or weir topic add-partitions"},
    {"topic", "--create", "weir topic create"},
    {"topic", "--delete", "weir topic delete"},
    {"topic", "--describe", "weir topic describe"},
    {"topic", "--list", "weir topic list"},
    {"group", "--delete", "weir group delete"},
    {"group", "--delete-offsets", "weir group delete-offsets GROUP --topic TOPIC"},
    {"group", "--describe", "weir group describe"},
    {"group", "--list", "weir group list"},
    {"group", "reset-offsets", kSeek},
    {"weir", "reset-offsets", kSeek},
    {"weir", "acls", "weir acl"},
    {"weir", "client-quotas", "weir quota"},
    {"weir", "scram", "weir user"},
    {"weir", "delegation-tokens", "kafka-delegation-tokens.sh, on a Kafka listener"},
    {"weir", "broker", "weir node"},
    {"weir", "brokers", "weir node"},
    {"weir", "consumer-group", "weir group"},
    {"weir", "consumer-groups", "weir group"},
    {"weir", "share-groups", "weir queue"},
    {"weir", "console-share-consumer", "weir queue receive"},
    {"weir", "console-consumer", "weir consume"},
    {"weir", "console-producer", "weir produce"},
    {"weir", "delete-records", "weir records delete"},
    {"weir", "get-offsets", "weir topic offsets"},
    {"weir", "leader-election", "weir partition elect"},
    {"weir", "log-dirs", "weir node disks"},
    {"weir", "metadata-quorum", "weir quorum"},
    {"weir", "reassign-partitions", "weir partition reassign"},
});

}  // namespace

std::vector<std::string> HintsForKafkaNames(std::string_view command,
                                            const std::vector<std::string>& unknown) {
  std::vector<std::string> hints;
  for (const std::string& word : unknown) {
    const std::string name = word.substr(0, word.find('='));
    const auto* found = std::ranges::find_if(kKafkaNames, [&](const KafkaName& each) {
      if (each.theirs != name) return false;
      return name.starts_with('-') ? command.contains(each.at) : command.ends_with(each.at);
    });
    if (found == kKafkaNames.end()) continue;
    hints.push_back("'" + name + "' is Kafka's name; here use " + std::string(found->ours));
  }
  return hints;
}

}  // namespace weir::cli
