// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/queues/dead_letters.h"

#include <charconv>
#include <map>
#include <string_view>

namespace weir::checker {
namespace {

constexpr std::string_view kContextPrefix = "__dlq.errors.";

struct OpenedLetter {
  Message record;
  // The headers of KIP-1191, without their prefix.
  std::map<std::string, std::string> context;

  // -1 if it is missing.
  int64_t Number(const std::string& name) {
    const std::string& text = context[name];
    int64_t number = -1;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
  }
};

OpenedLetter OpenLetter(const Message& letter) {
  OpenedLetter opened{.record = {letter.key, letter.value}};
  for (const auto& [name, value] : letter.headers) {
    if (name.starts_with(kContextPrefix)) {
      opened.context[name.substr(kContextPrefix.size())] = value;
    } else {
      opened.record.headers.emplace_back(name, value);
    }
  }
  return opened;
}

Message WithoutDelay(Message message) {
  std::erase_if(message.headers, [](const Message::Header& header) {
    return header.first == "weir-delay-ms" || header.first == "weir-deliver-at";
  });
  return message;
}

}  // namespace

DeadLetters::DeadLetters(const QueueHistory& history, Findings& findings) : history_(history) {
  using enum Acknowledgement::Outcome;
  for (const ShareDelivery& delivery : history.deliveries) {
    const Source source{delivery.partition.index, delivery.offset, delivery.message.value};
    for (const Acknowledgement& ack : delivery.acknowledgements) {
      if (ack.type == share::AckType::kAccept && ack.outcome == kConfirmed)
        accepted_.insert(source);
      if (ack.type == share::AckType::kReject && ack.outcome != kRefused) rejected_.insert(source);
    }
  }
  for (const Message& letter : history.dead_letters) {
    const std::string flaw = FlawOf(letter);
    if (flaw.empty()) continue;
    findings.Add(Checker::kDeadLetters, "the dead letter of ", letter.value.value_or("no value"),
                 ' ', flaw);
  }
}

std::string DeadLetters::FlawOf(const Message& letter) {
  OpenedLetter opened = OpenLetter(letter);
  const Source source{PartitionIndex(static_cast<int32_t>(opened.Number("partition"))),
                      Offset(opened.Number("offset")), letter.value};
  written_.insert(source);
  if (opened.context["topic"] != history_.topic || opened.context["group"] != history_.group) {
    return "names another topic or group";
  }
  // After a reset the same record can be rejected again.
  if (written_.count(source) > 1 + history_.resets.size()) return "is written twice";
  // The record may have left the log before it was copied.
  if (!letter.value && !history_.keeps_records) return "";
  const auto sent = history_.sent.find(letter.value.value_or(""));
  if (sent == history_.sent.end() || WithoutDelay(sent->second.message) != opened.record) {
    return "differs from the record in its key, value or headers";
  }
  // After a reset the same record can end differently.
  if (accepted_.contains(source) && history_.resets.empty()) return "follows a confirmed accept";
  if (rejected_.contains(source)) return "";
  const bool is_exhausted = opened.Number("delivery.count") == history_.config.delivery_limit;
  return is_exhausted ? "" : "is of a record that was neither rejected nor exhausted";
}

}  // namespace weir::checker
