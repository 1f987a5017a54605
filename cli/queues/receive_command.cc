// SPDX-License-Identifier: Apache-2.0
// weir queue receive. A record is acknowledged only after it was printed.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/output_pipe.h"
#include "cli/lines/record_format.h"
#include "cli/queues/commands.h"
#include "cli/queues/queue_call.h"
#include "cli/words/quantity.h"
#include "common/base/strings.h"
#include "common/text/utf8.h"
#include "proto/admin/queues.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;
using Received = std::vector<admin::ReceivedRecord>;

// The limits of one call.
constexpr int64_t kReceiveCountMax = 1000;
constexpr std::chrono::milliseconds kReceiveWaitMax = std::chrono::seconds(20);
// Short, because the records that an interrupted call still gets stay locked until they time out.
constexpr std::chrono::milliseconds kFollowWait = std::chrono::seconds(1);

struct ReceiveOptions {
  std::string queue;
  std::string topic;
  std::optional<int64_t> count;
  std::string wait = "1s";
  bool follow = false;
  bool accepts = false;
  bool releases = false;
  bool rejects = false;
  std::string print = "%v\\n";
};

std::optional<Bytes> BytesIf(bool is_present, const std::string& bytes) {
  return is_present ? std::optional(Bytes::FromString(bytes)) : std::nullopt;
}

client::ReadRecord ReadRecordOf(const admin::ReceivedRecord& record) {
  client::ReadRecord read{Offset(record.offset()),
                          WallTime{record.timestamp_ms()},
                          BytesIf(record.has_key(), record.key()),
                          BytesIf(record.has_value(), record.value()),
                          {}};
  for (const admin::RecordHeader& header : record.headers()) {
    read.headers.push_back({header.key(), BytesIf(header.has_value(), header.value())});
  }
  return read;
}

// JSON replaces the bytes of a text that are not UTF-8.
Json Base64IfBinary(const std::string& bytes) {
  return IsUtf8(bytes) ? Json() : Json(EncodeBase64(bytes));
}

Listing ListingOf(const Received& records) {
  auto text_if = [](bool is_present, const std::string& text) {
    return is_present ? Json(text) : Json();
  };
  Listing listing({"partition", "offset", "delivery_count", "timestamp_ms", "key", "value",
                   "headers", "key_base64", "value_base64"});
  for (const admin::ReceivedRecord& each : records) {
    Json headers = Json::array();
    for (const admin::RecordHeader& header : each.headers()) {
      headers.push_back({{"key", header.key()},
                         {"value", text_if(header.has_value(), header.value())},
                         {"value_base64", Base64IfBinary(header.value())}});
    }
    listing.Add({each.partition(), each.offset(), each.delivery_count(), each.timestamp_ms(),
                 text_if(each.has_key(), each.key()), text_if(each.has_value(), each.value()),
                 std::move(headers), Base64IfBinary(each.key()), Base64IfBinary(each.value())});
  }
  return listing;
}

class QueueReceiver {
 public:
  QueueReceiver(Cluster& cluster, Common common, ReceiveOptions options, RecordFormat format)
      : cluster_(cluster),
        common_(std::move(common)),
        options_(std::move(options)),
        format_(std::move(format)) {}

  host::Task<int> Run(std::chrono::milliseconds wait) {
    if (options_.topic.empty()) {
      if (const int code = co_await FindTopic(); code != kOk) co_return code;
    } else {
      starts_at_end_ = co_await StartsAtEnd();
    }
    co_return co_await (options_.follow ? Follow() : ReceiveOnce(wait));
  }

 private:
  host::Task<int> FindTopic() {
    const auto queue = co_await Ask<admin::Queue>(
        cluster_, "Queues/GetQueue", RequestForQueue<admin::GetQueueRequest>(options_.queue));
    if (!queue && queue.error().reason != "GROUP_ID_NOT_FOUND") co_return Complain(queue.error());
    if (!queue || queue->topics_size() != 1) {
      const bool is_new = !queue || queue->topics().empty();
      co_return Complain("give --topic: the queue " + options_.queue +
                             (is_new ? " has not read a topic yet" : " reads several"),
                         kUsage);
    }
    options_.topic = queue->topics(0).topic();
    co_return kOk;
  }

  host::Task<bool> StartsAtEnd() {
    const auto queue = co_await Ask<admin::Queue>(
        cluster_, "Queues/GetQueue", RequestForQueue<admin::GetQueueRequest>(options_.queue));
    const bool is_new = queue ? std::ranges::count(queue->topics(), options_.topic,
                                                   &admin::Queue::Topic::topic) == 0
                              : queue.error().reason == "GROUP_ID_NOT_FOUND";
    if (!is_new) co_return false;
    co_return co_await OffsetResetOf(cluster_, options_.queue) == "latest";
  }

  // Holds all records until the end, so that a released one is not printed twice.
  host::Task<int> ReceiveOnce(std::chrono::milliseconds wait) {
    const int64_t count = options_.count.value_or(1);
    Received records;
    int code = kOk;
    for (int64_t before = -1; code == kOk && before < std::ssize(records);) {
      before = std::ssize(records);
      if (before == count) break;
      code = co_await Receive(count - before, before == 0 ? wait : wait.zero(), records);
    }
    if (code != kOk && records.empty()) co_return code;
    const int finished = co_await PrintAndAcknowledge(records);
    co_return code != kOk ? code : finished;
  }

  host::Task<int> Follow() {
    int code = kOk;
    for (int64_t left = options_.count.value_or(std::numeric_limits<int64_t>::max());
         left > 0 && code == kOk;) {
      Received records;
      code = co_await Receive(std::min(left, kReceiveCountMax), kFollowWait, records);
      if (!records.empty()) code = co_await PrintAndAcknowledge(records);
      left -= std::ssize(records);
    }
    co_return code;
  }

  host::Task<int> Receive(int64_t count, std::chrono::milliseconds wait, Received& records) {
    auto request = RequestForQueue<admin::ReceiveRecordsRequest>(options_.queue);
    request.set_topic(options_.topic);
    request.set_max_records(static_cast<int32_t>(count));
    request.set_wait_ms(static_cast<int32_t>(wait.count()));
    const auto response = co_await AskQueues<admin::ReceiveRecordsResponse>(
        cluster_, "ReceiveRecords", request, wait);
    if (!response) {
      co_return co_await ComplainOfTopic(cluster_, options_.topic, response.error(), "read");
    }
    if (std::exchange(starts_at_end_, false)) {
      Complain("the queue began at the end of " + options_.topic +
               "; for earlier records: weir group seek " + options_.queue + " --topic " +
               options_.topic + " --to start");
    }
    records.insert(records.end(), response->records().begin(), response->records().end());
    for (const admin::PartitionError& each : response->unavailable()) {
      if (!reported_.insert(each.partition()).second) continue;
      Complain("partition " + std::to_string(each.partition()) + " is left out: " + each.message());
    }
    co_return kOk;
  }

  // False if the output cannot be written.
  bool PrintRecords(const Received& records) const {
    if (common_.format == Format::kText) {
      std::string text;
      for (const admin::ReceivedRecord& each : records) {
        format_.Print(text, options_.topic, PartitionIndex(each.partition()), ReadRecordOf(each));
      }
      std::cout << text;
    } else {
      Print(common_, ListingOf(records));
    }
    return std::cout.flush().good();
  }

  host::Task<int> PrintAndAcknowledge(const Received& records) {
    bool is_printed = PrintRecords(records);
    if (records.empty()) co_return kOk;
    if (is_printed && !options_.releases)
      is_printed = co_await AwaitReaderOfOutput(cluster_.host, records.size() == 1);
    if (!is_printed)
      Complain(
          "the output was not read to its end, so its last records are released; limit them with "
          "--count");
    auto request = RequestForQueue<admin::AcknowledgeRecordsRequest>(options_.queue);
    request.set_topic(options_.topic);
    auto* receipts = options_.releases || !is_printed ? request.mutable_release()
                     : options_.rejects               ? request.mutable_reject()
                                                      : request.mutable_accept();
    for (const admin::ReceivedRecord& each : records) *receipts->Add() = each.receipt();
    const auto response = co_await AskQueues<admin::AcknowledgeRecordsResponse>(
        cluster_, "AcknowledgeRecords", request);
    if (!response) co_return Complain(response.error());
    const auto& results = response->results();
    auto has_failed = [](const auto& result) { return !result.reason().empty(); };
    if (const auto first = std::ranges::find_if(results, has_failed); first != results.end()) {
      Complain(std::to_string(std::ranges::count_if(results, has_failed)) +
               " of these records were not acknowledged, and may be delivered again: " +
               first->message());
      // A follower goes on through a failover.
      if (!options_.follow) co_return kFailed;
    }
    co_return is_printed ? kOk : kFailed;
  }

  Cluster& cluster_;
  const Common common_;
  ReceiveOptions options_;
  const RecordFormat format_;
  // The partitions that were reported as unavailable.
  std::set<int32_t> reported_;
  bool starts_at_end_ = false;
};

int RunReceive(const Common& common, const ReceiveOptions& options) {
  const auto format = RecordFormat::Parse(options.print);
  if (!format) return Complain(format.error().message, kUsage);
  const auto wait = ParseWait(options.wait);
  if (!wait) return Complain("--wait: " + wait.error().message, kUsage);
  if (*wait > kReceiveWaitMax) {
    return Complain("--wait is at most 20s; to wait longer, use --follow -n 1", kUsage);
  }
  if (!options.follow && options.count > kReceiveCountMax) {
    return Complain("--count is at most 1000 without --follow", kUsage);
  }
  if (options.follow && common.format != Format::kText) {
    return Complain("--follow prints only text; choose its form with --print", kUsage);
  }
  std::optional<QueueReceiver> receiver;
  return RunOnCluster(common, [&](Cluster& cluster) {
    receiver.emplace(cluster, common, options, *format);
    return receiver->Run(std::chrono::ceil<std::chrono::milliseconds>(*wait));
  });
}

}  // namespace

void AddReceiveCommand(CLI::App* queue_noun, Invocation& invocation) {
  const auto options = std::make_shared<ReceiveOptions>();
  CLI::App* verb = queue_noun->add_subcommand(
      "receive", "Print records from a queue, and accept, release or reject them");
  verb->add_option("QUEUE", options->queue, "Its group.id; the first use creates it")->required();
  verb->add_option("-t,--topic", options->topic, "The topic; default: the queue's only one");
  verb->add_option("-n,--count", options->count,
                   "At most this many records; default: 1, or no limit with --follow")
      ->check(CLI::PositiveNumber);
  auto* follow = verb->add_flag("--follow", options->follow, "Keep waiting for new records");
  verb->add_option("--wait", options->wait, "How long to wait for the first record: 0 to 20s")
      ->capture_default_str()
      ->excludes(follow);
  auto* accept = verb->add_flag("--accept", options->accepts,
                                "Never deliver the printed records again; this is the default");
  auto* release = verb->add_flag("--release", options->releases,
                                 "Let them be delivered again; this delivery still counts")
                      ->excludes(accept, follow);
  verb->add_flag("--reject", options->rejects,
                 "Send them to the dead-letter topic, if there is one")
      ->excludes(accept, release);
  verb->add_option("-f,--print", options->print, "How a record is printed, as in weir consume")
      ->capture_default_str();
  AddFormat(verb, invocation);
  verb->footer(
      "A new queue begins at the end of the topic, unless its share.auto.offset.reset is "
      "earliest.\n"
      "--format wide and json also show how often a record was delivered.\n"
      "Examples:\n"
      "  weir queue receive workers --topic jobs\n"
      "  weir queue receive workers -n 10 --release --format wide\n"
      "  weir queue receive workers --follow -f '%k %v\\n'");
  OnNamed(verb, invocation,
          [options](const Common& common) { return RunReceive(common, *options); });
}

}  // namespace weir::cli
