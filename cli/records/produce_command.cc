// SPDX-License-Identifier: Apache-2.0
#include <unistd.h>

#include <fstream>
#include <iostream>
#include <optional>

#include "cli/records/commands.h"
#include "cli/records/input_options.h"
#include "cli/records/leader_call.h"
#include "cli/records/producing.h"
#include "cli/words/moment.h"
#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

struct ProduceOptions {
  std::string topic;
  std::string file;
  InputShape shape;
  std::string acks = "all";
  int partition = -1;
  std::vector<std::string> headers;
  std::string timestamp;
  std::string compression = "none";
  std::string rate;
  std::string report;
  bool progress = false;
  // Empty for the topic's default subject.
  std::optional<std::string> key_schema;
  std::optional<std::string> value_schema;
  std::string message;
  std::optional<std::string> key;
  const PrimitiveCodec* key_type = nullptr;
  const PrimitiveCodec* value_type = nullptr;
  bool keeps_partitions = false;
};

// Fetches the schema that the options name for `part`, if they do. Returns an exit code.
host::Task<int> ChooseSchema(Cluster& cluster, const ProduceOptions& options, schema::Part part,
                             std::optional<FieldEncoding>& encoding) {
  const bool is_key = part == schema::Part::kKey;
  const std::optional<std::string>& word = is_key ? options.key_schema : options.value_schema;
  if (!word) co_return kOk;
  const auto named = ParseSubjectVersion(*word, schema::DefaultSubjectOf(options.topic, part));
  if (!named) co_return Complain(named.error().message, kUsage);
  SchemaFetcher fetcher(cluster);
  auto fetched = co_await fetcher.ByVersion(options.topic, named->subject, named->version);
  if (!fetched) co_return Complain(fetched.error());
  const std::string message = is_key && options.value_schema ? "" : options.message;
  if (!message.empty() && fetched->schema->format() != schema::Format::kProtobuf) {
    co_return Complain(named->subject + " has no Protobuf schema: leave out --message", kUsage);
  }
  encoding = FieldEncoding{*std::move(fetched), message};
  co_return kOk;
}

// What holds for every record, as typed. Refused with words for whoever typed it.
Result<Producing::Config> ConfigOf(const ProduceOptions& options, WallTime now) {
  Producing::Config config{
      .topic = options.topic,
      .acks = options.acks == "all" ? -1 : std::stoi(options.acks),
      .progress = options.progress || !options.report.empty(),
      .encoder = {.key_type = options.key_type, .value_type = options.value_type},
      .key = options.key};
  if (options.shape.empty_is_null && options.key == "") config.key.reset();
  if (options.partition >= 0) config.partition = PartitionIndex(options.partition);
  for (codec::Compression each : codec::kCompressions) {
    if (codec::NameOf(each) == options.compression) config.compression = each;
  }
  if (!options.rate.empty()) {
    auto rate = ParseBytes(options.rate);
    if (!rate) return std::unexpected(rate.error());
    config.rate = *rate;
  }
  if (!options.timestamp.empty()) {
    auto timestamp = ParseMoment(options.timestamp, now);
    if (!timestamp) return std::unexpected(timestamp.error());
    config.timestamp = *timestamp;
  }
  for (const std::string& text : options.headers) {
    auto header = ParseSetting(text);
    if (!header) {
      return Fail(Error::Kind::kInvalid, "'" + text + "' is no header: write name=value");
    }
    config.headers.push_back({header->first, Bytes::FromString(std::move(header->second))});
  }
  return config;
}

host::Task<int> Produce(Cluster& cluster, ProduceOptions options, std::istream& in) {
  auto config = ConfigOf(options, cluster.host.clock.WallNow());
  if (!config) co_return Complain(config.error().message, kUsage);
  // A topic that is not there is worth more than a refusal of each record.
  auto topic = co_await LocateTopic(cluster, options.topic);
  if (!topic) co_return co_await ComplainOfTopic(cluster, options.topic, topic.error(), "write");
  if (config->partition && config->partition->value() >= topic->partitions_size()) {
    co_return Complain(client::NoPartition(client::RouteOf(*topic), *config->partition).message);
  }
  if (options.keeps_partitions) config->kept_partitions = topic->partitions_size();
  int code = co_await ChooseSchema(cluster, options, schema::Part::kKey, config->encoder.key);
  if (code == kOk) {
    code = co_await ChooseSchema(cluster, options, schema::Part::kValue, config->encoder.value);
  }
  if (code != kOk) co_return code;
  const bool parses_values = options.value_schema || options.value_type != nullptr;
  options.shape.skips_blank_lines = parses_values && !options.shape.single_record;
  auto* input = new InputThread(cluster.host.strand, in, options.shape);
  Producing run(cluster.host, cluster.routing, *config, *input);
  co_await host::AwaitDone([&](auto done) { run.Run(std::move(done)); });
  if (!options.report.empty()) {
    std::ofstream out(options.report, std::ios::trunc);
    out << Dumped(run.Report()) << '\n';
    out.close();
    if (!out) co_return Complain("cannot write " + options.report);
  }
  if (run.failed()) {
    const std::string advice =
        co_await AccessAdviceOnTopic(cluster, options.topic, run.last_failure(), "write");
    co_return Complain(run.Trouble() + advice);
  }
  if (!config->progress) std::cerr << run.Summary() << '\n' << run.Positions();
  co_return kOk;
}

int RunProduce(const Common& common, const ProduceOptions& options) {
  if (!options.message.empty() && !options.key_schema && !options.value_schema) {
    return Complain("--message needs --value-schema or --key-schema", kUsage);
  }
  const InputShape& shape = options.shape;
  const bool splits = !shape.key_separator.empty() || !shape.stanza_field.empty();
  if (shape.is_json && (splits || shape.empty_is_null))
    return Complain("--format json excludes --key-separator, --stanzas and --empty-is-null",
                    kUsage);
  if (shape.key_separator.contains('\n') && !shape.single_record)
    return Complain("no line contains a line break, so --key-separator cannot be one", kUsage);
  if (options.keeps_partitions && !shape.is_json)
    return Complain("--keep-partitions needs --format json", kUsage);
  if ((options.key_schema || options.key_type != nullptr) && !splits && !options.key &&
      !shape.is_json)
    return Complain("a key's schema or type requires --key-separator, --key or --format json",
                    kUsage);
  static std::ifstream file;
  auto in = OpenInput(options.file, file);
  if (!in) return Complain(in.error().message, kUsage);
  return RunOnCluster(common, [&](Cluster& cluster) {
    // After the prompt for a password, if there is one.
    if (*in == &std::cin && isatty(STDIN_FILENO) != 0) {
      std::cerr << "Type one record a line; end with Ctrl-D.\n";
    }
    return Produce(cluster, options, **in);
  });
}

void AddRecordOptions(CLI::App* produce, ProduceOptions& options) {
  produce
      ->add_option("-p,--partition", options.partition,
                   "Write to this partition; default: by key, or spread if there is no key")
      ->check(CLI::NonNegativeNumber);
  produce
      ->add_flag("--keep-partitions", options.keeps_partitions,
                 "With --format json, write each record to the partition that it names")
      ->excludes("--partition");
  produce
      ->add_option_function<std::string>(
          "-k,--key", [&options](const std::string& key) { options.key = key; },
          "The key of every record")
      ->excludes("--key-separator", "--stanzas");
  produce
      ->add_option("-H,--header", options.headers,
                   "A header of every record, name=value; may be repeated")
      ->allow_extra_args(false);
  produce
      ->add_option("--timestamp", options.timestamp,
                   "The timestamp of every record: 2026-05-01T13:45:00Z, -90m, milliseconds "
                   "since 1970, or @SECONDS; default: the current time")
      ->check(NotEmpty());
  std::vector<std::string> compressions;
  for (codec::Compression each : codec::kCompressions) {
    compressions.emplace_back(codec::NameOf(each));
  }
  produce->add_option("-z,--compression", options.compression, "The compression codec")
      ->check(CLI::IsMember(compressions))
      ->capture_default_str();
}

void AddSchemaOption(CLI::App* produce, const std::string& part, std::optional<std::string>& word) {
  produce
      ->add_option_function<std::string>(
          "--" + part + "-schema", [&word](const std::string& given) { word = given; },
          "The " + part +
              " is JSON, to be encoded with this schema; default: the latest of TOPIC-" + part)
      ->type_name("[SUBJECT[:VERSION]]")
      ->expected(0, 1);
}

void AddSchemaOptions(CLI::App* produce, ProduceOptions& options) {
  AddSchemaOption(produce, "value", options.value_schema);
  AddSchemaOption(produce, "key", options.key_schema);
  AddTypeOption(produce, "key", options.key_type)->excludes("--key-schema");
  AddTypeOption(produce, "value", options.value_type)->excludes("--value-schema");
  produce->add_option("--message", options.message,
                      "The Protobuf message of the value, or of the key if only that has a schema; "
                      "default: the one that the member @type names, or else the first");
}

}  // namespace

void AddProduceCommand(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<ProduceOptions>();
  CLI::App* produce = app.add_subcommand("produce", "Write records to a topic");
  produce->add_option("TOPIC", options->topic, "The topic")->required();
  produce->add_option("FILE", options->file, "The input file; default or -: standard input");
  AddInputOptions(produce, options->shape);
  produce
      ->add_flag("--single-record", options->shape.single_record,
                 "The whole input is one record, byte for byte, including its line breaks")
      ->excludes("--stanzas");
  AddRecordFormat(produce, options->shape.is_json);
  AddRecordOptions(produce, *options);
  AddSchemaOptions(produce, *options);
  produce
      ->add_option("--acks", options->acks,
                   "all: every in-sync replica has it; 1: the leader has it; 0: no acknowledgement")
      ->check(CLI::IsMember({"all", "0", "1"}))
      ->capture_default_str();
  produce->add_option("--rate", options->rate,
                      "The maximum bytes per second, as in 3MB; 0: no limit");
  produce->add_flag("--progress", options->progress, "Print progress to stderr every second");
  produce->add_option("--report", options->report, "Write the measurements to this file, as JSON");
  produce->footer(
      "Each line is one record. Blank lines are skipped if lines have keys, a schema or a type.\n"
      "An invalid line is reported, and the other lines are still written. If the cluster rejects "
      "a\n"
      "record, it rejects the other lines of that batch too, and they are reported as well. After "
      "an\n"
      "error that affects all records, the command stops and prints the line to resume from.\n"
      "A line of --format json has value or value_base64, and may have key or key_base64, "
      "headers,\n"
      "timestamp_ms and partition.\n"
      "Examples:\n"
      "  echo hello | weir produce orders\n"
      "  echo 42 | weir produce counts --key apples --value-type int64\n"
      "  weir produce copy saved.jsonl --format json --keep-partitions\n"
      "  weir produce orders orders.txt --key-separator : --acks all --progress\n"
      "  echo 17: | weir produce orders --key-separator : --empty-is-null     # deletes key 17\n"
      "  weir produce orders orders.jsonl --value-schema     # the latest of orders-value\n"
      "  apt-cache dumpavail | weir produce packages --stanzas Package --rate 3MB --progress");
  produce->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return RunProduce(invocation.common, *options); };
  });
}

}  // namespace weir::cli
