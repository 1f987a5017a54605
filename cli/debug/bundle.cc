// SPDX-License-Identifier: Apache-2.0
#include "cli/debug/bundle.h"

#include <google/protobuf/util/json_util.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <sstream>

#include "cli/command/pages.h"
#include "cli/debug/redaction.h"
#include "cli/debug/tar.h"
#include "cli/output/progress_bar.h"
#include "cli/words/moment.h"
#include "common/codec/compression.h"
#include "common/input/bounded_read.h"
#include "common/telemetry/build_version.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/operations.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

// A cluster that is in trouble is not asked for more.
constexpr size_t kDetailsMax = 1000;
constexpr size_t kErrandsAtOnce = 8;
constexpr uintmax_t kLogBytesMax = 4 << 20;

Json JsonOf(const google::protobuf::Message& message) {
  google::protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = true;
  options.always_print_primitive_fields = true;
  std::string text;
  if (!google::protobuf::util::MessageToJsonString(message, &text, options).ok()) return nullptr;
  Json json = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return nullptr;
  json.erase("next_page_token");
  return json;
}

// One part of a path, whatever a process calls itself.
std::string FileNameOf(std::string name) {
  name.resize(std::min<size_t>(name.size(), 70));
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-'; }, '_');
  return name;
}

std::string RedactedLine(const std::string& line) {
  const Json parsed = Json::parse(line, nullptr, /*allow_exceptions=*/false);
  return (parsed.is_object() ? TextOf(Redacted(parsed)) : RedactedText(line)) + "\n";
}

host::Task<void> RunAll(host::Host at, std::string label, std::vector<host::Task<bool>> errands) {
  ProgressBar bar(std::move(label));
  for (size_t done = 0; done < errands.size();) {
    std::vector<host::Task<bool>> some;
    while (done < errands.size() && some.size() < kErrandsAtOnce)
      some.push_back(std::move(errands[done++]));
    co_await host::All(std::move(some));
    bar.Show(at.clock.Now(), static_cast<int64_t>(done), std::ssize(errands), "");
  }
}

}  // namespace

void Bundle::Put(const std::string& path, Json value) {
  files_[path] = Dumped(Redacted(std::move(value))) + "\n";
}

bool Bundle::Miss(const std::string& what, const client::Failure& failure) {
  missing_.push_back(what + ": " + failure.message);
  return false;
}

Bundle::Errand Bundle::AddProcess(const Survey& survey, Surveyed each) {
  const std::string folder = "processes/" + FileNameOf(each.name);
  Put(folder + "/process.json", JsonOf(*each.process));
  const auto log = co_await AskProcess<admin::GetLogResponse>(survey, each.endpoint,
                                                              "weir.admin.v1.Processes/GetLog");
  if (log) {
    for (const std::string& line : log->lines())
      files_[folder + "/log.jsonl"] += RedactedLine(line);
  } else {
    Miss("the log of " + each.name, log.error());
  }
  const auto metrics = co_await AskProcess<admin::GetMetricsResponse>(
      survey, each.endpoint, "weir.admin.v1.Processes/GetMetrics");
  if (!metrics) co_return Miss("the metrics of " + each.name, metrics.error());
  files_[folder + "/metrics.txt"] = RedactedText(metrics->text());
  co_return log.has_value();
}

template <class Response, class Request>
Bundle::Errand Bundle::AddAnswer(Cluster& cluster, std::string name, std::string method,
                                 Request request) {
  client::Outcome<Response> answer;
  if constexpr (requires { request.page_token(); }) {
    answer = co_await AskAllPages<Response>(cluster, method, request);
  } else {
    answer = co_await Ask<Response>(cluster, method, request);
  }
  if (!answer) co_return Miss(name, answer.error());
  answers_[name] = JsonOf(*answer);
  co_return true;
}

template <class Response, class Request>
Bundle::Errand Bundle::AddDetails(Cluster& cluster, std::string name, std::string method,
                                  std::vector<std::string> of) {
  Json& details = answers_[name] = Json::object();
  for (const std::string& each : of) {
    if (details.size() == kDetailsMax) {
      co_return Miss(name, {.message = "all after the first " + std::to_string(kDetailsMax)});
    }
    Request request;
    request.set_name(each);
    const auto answer = co_await Ask<Response>(cluster, method, request);
    if (answer) {
      details[each] = JsonOf(*answer);
    } else if (answer.error().is_transient()) {
      co_return Miss(name + " from " + each + " on", answer.error());
    } else {
      Miss(each, answer.error());
    }
  }
  co_return details.size() == of.size();
}

std::vector<std::string> Bundle::NamesIn(const std::string& list, const std::string& prefix) {
  std::vector<std::string> names;
  if (!answers_.contains(list)) return names;
  for (const Json& each : answers_[list][list]) names.push_back(prefix + each.value("name", ""));
  return names;
}

std::vector<Bundle::Errand> Bundle::Overviews(Cluster& cluster) {
  std::vector<Errand> all;
  admin::ListPartitionsRequest partitions;
  partitions.set_parent("topics/-");
  all.push_back(AddAnswer<admin::GetHealthResponse>(cluster, "health", "Cluster/GetHealth",
                                                    admin::GetHealthRequest()));
  all.push_back(AddAnswer<admin::DescribeQuorumResponse>(
      cluster, "quorum", "Cluster/DescribeQuorum", admin::DescribeQuorumRequest()));
  all.push_back(AddAnswer<admin::ListFeaturesResponse>(cluster, "features", "Features/ListFeatures",
                                                       admin::ListFeaturesRequest()));
  all.push_back(AddAnswer<admin::ListNodesResponse>(cluster, "nodes", "Nodes/ListNodes",
                                                    admin::ListNodesRequest()));
  all.push_back(AddAnswer<admin::ListTopicsResponse>(cluster, "topics", "Topics/ListTopics",
                                                     admin::ListTopicsRequest()));
  all.push_back(AddAnswer<admin::ListPartitionsResponse>(cluster, "partitions",
                                                         "Partitions/ListPartitions", partitions));
  all.push_back(AddAnswer<admin::ListOperationsResponse>(
      cluster, "operations", "Operations/ListOperations", admin::ListOperationsRequest()));
  all.push_back(AddAnswer<admin::ListGroupsResponse>(cluster, "groups", "Groups/ListGroups",
                                                     admin::ListGroupsRequest()));
  all.push_back(AddAnswer<admin::ListTransactionsResponse>(
      cluster, "transactions", "Transactions/ListTransactions", admin::ListTransactionsRequest()));
  return all;
}

host::Task<void> Bundle::Collect(Survey survey) {
  std::vector<Errand> errands =
      survey.cluster != nullptr ? Overviews(*survey.cluster) : std::vector<Errand>();
  for (const Surveyed& each : survey.processes) {
    if (each.process) {
      errands.push_back(AddProcess(survey, each));
    } else {
      missing_.push_back(each.Trouble());
    }
  }
  co_await RunAll(survey.host, "Collecting", std::move(errands));
  if (survey.cluster == nullptr) {
    missing_.emplace_back("the cluster's metadata: no active controller answers");
    co_return;
  }
  Cluster& cluster = *survey.cluster;
  std::vector<std::string> configs = NamesIn("topics", "configs/");
  configs.insert(configs.begin(), "configs/cluster");
  co_await AddDetails<admin::GetConfigsResponse, admin::GetConfigsRequest>(
      cluster, "configs", "Configs/GetConfigs", configs);
  co_await AddDetails<admin::GetNodeResponse, admin::GetNodeRequest>(
      cluster, "disks", "Nodes/GetNode", NamesIn("nodes"));
  co_await AddDetails<admin::Group, admin::GetGroupRequest>(cluster, "offsets", "Groups/GetGroup",
                                                            NamesIn("groups"));
  for (auto& [name, answer] : std::exchange(answers_, {}))
    Put("cluster/" + name + ".json", std::move(answer));
}

Result<void> Bundle::AddLogFile(const std::string& path) {
  // A part of a line could be a secret without its name.
  const auto tail = input::ReadLastLines(path, kLogBytesMax);
  if (!tail) return std::unexpected(tail.error());
  std::istringstream lines(*tail);
  std::string text;
  for (std::string line; std::getline(lines, line);) text += RedactedLine(line);
  // Segments of partitions are called .log too.
  if (text.contains('\0')) {
    return Fail(Error::Kind::kInvalid,
                path + " is no text, and may hold records: name the log of a process");
  }
  if (text.contains("PRIVATE KEY-----")) {
    return Fail(Error::Kind::kInvalid, path + " holds a private key: name the log of a process");
  }
  std::string name = "logs/" + FileNameOf(std::filesystem::path(path).stem());
  if (files_.contains(name + ".log")) name += "." + std::to_string(files_.size());
  files_[name + ".log"] = std::move(text);
  return {};
}

std::string Bundle::Pack(const std::string& folder, WallTime now) {
  utsname machine{};
  uname(&machine);
  Put("summary.json",
      {{"made_at", FormatMoment(now)},
       {"made_by", DescribeBuild()},
       {"made_on", std::string(machine.sysname) + " " + machine.release + " " + machine.machine},
       {"missing", missing_}});
  return codec::Compress(codec::Compression::kGzip, TarOf(folder, files_, now));
}

}  // namespace weir::cli
