// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/delivery.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::cli {
namespace {

constexpr int64_t kComplaintsMax = 10;
constexpr size_t kFailuresMax = 1000;
// Where so many were refused and none was written, the rest is no better.
constexpr int64_t kHopeless = 1000;

// The leader looked at the records, and does not want these.
bool IsForWhatTheyAre(ErrorCode code) {
  return code == ErrorCode::kMessageTooLarge || code == ErrorCode::kRecordListTooLarge ||
         code == ErrorCode::kInvalidRecord || code == ErrorCode::kInvalidTimestamp;
}

std::string InWords(const Refusal& refusal) {
  return refusal.message + " (" + std::string(NameOf(refusal.code)) + ")";
}

std::string Count(int64_t number, const std::string& noun) {
  return std::to_string(number) + " " + noun + (number == 1 ? "" : "s");
}

}  // namespace

uint64_t Delivery::Read(int64_t line) {
  slots_.push_back({line});
  return first_tag_ + slots_.size() - 1;
}

void Delivery::Settle(uint64_t tag, Fate fate) {
  CHECK_GE(tag, first_tag_);
  CHECK_LT(tag - first_tag_, slots_.size());
  slots_[tag - first_tag_].fate = fate;
  while (!slots_.empty() &&
         (slots_.front().fate == Fate::kWritten || slots_.front().fate == Fate::kRefused)) {
    slots_.pop_front();
    ++first_tag_;
  }
}

void Delivery::Written(uint64_t tag) {
  ++written_;
  Settle(tag, Fate::kWritten);
}

void Delivery::Failed(uint64_t tag, const Refusal& refusal) {
  const int64_t line = slots_.at(tag - first_tag_).line;
  const bool goes_on = IsForWhatTheyAre(refusal.code);
  if (goes_on) {
    Note(line, InWords(refusal),
         "line " + std::to_string(line) + " is not written: " + InWords(refusal));
  } else {
    Note(line, InWords(refusal), "");
    if (!stopped()) stop_reason_ = InWords(refusal);
  }
  Settle(tag, goes_on ? Fate::kRefused : Fate::kGivenUp);
  StopIfHopeless();
}

void Delivery::Misread(int64_t line, std::string why) {
  Note(line, why, why);
  // What was read before may still be written.
  if (slots_.empty()) StopIfHopeless();
}

void Delivery::Note(int64_t line, std::string reason, std::string complaint) {
  ++failed_;
  if (!complaint.empty() && failed_ <= kComplaintsMax) complaints_.push_back(std::move(complaint));
  if (failures_.size() < kFailuresMax) failures_.push_back({line, std::move(reason)});
}

void Delivery::StopIfHopeless() {
  if (stopped() || written_ > 0 || failed_ < kHopeless) return;
  stop_reason_ = "none of the first " + std::to_string(failed_) + " can be written";
}

std::string Delivery::WrittenInWords() const {
  return Count(written_, "record") + (written_ == 1 ? " is " : " are ") + outcome_;
}

std::string Delivery::Summary() const {
  if (!stopped()) {
    const std::string words = WrittenInWords();
    if (failed_ == 0) return words;
    return words + ", " + std::to_string(failed_) + (failed_ == 1 ? " is not" : " are not");
  }
  return "stopped: " + stop_reason_ + "\n" + HowToGoOn();
}

std::string Delivery::HowToGoOn() const {
  if (written_ == 0) return "Nothing is " + outcome_ + ".";
  std::string words = WrittenInWords() + ".";
  const auto next = std::ranges::find_if(slots_, [](const Slot& slot) {
    return slot.fate == Fate::kOpen || slot.fate == Fate::kGivenUp;
  });
  if (next == slots_.end()) return words;
  const std::string line = std::to_string(next->line);
  words += " To go on, send the input from line " + line + " (tail -n +" + line + ")";
  const int64_t behind = std::ranges::count(slots_, Fate::kWritten, &Slot::fate);
  if (behind == 0) return words + ".";
  return words + "; " + Count(behind, "record") + " behind it " + (behind == 1 ? "is" : "are") +
         " " + outcome_ + " already, and would come twice.";
}

Json Delivery::Failures() const {
  Json list = Json::array();
  for (const Failure& failure : failures_) {
    list.push_back({{"line", failure.line}, {"reason", failure.reason}});
  }
  return list;
}

}  // namespace weir::cli
