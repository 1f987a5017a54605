// SPDX-License-Identifier: Apache-2.0
// What became of an input, record by record: how many are written, which are not and why, and from
// which line on one would go on. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "cli/output/listing.h"
#include "common/base/error_code.h"

namespace weir::cli {

class Delivery {
 public:
  // Without acknowledgements, a record is only known to be sent.
  explicit Delivery(bool has_acks = true) : outcome_(has_acks ? "written" : "sent") {}

  // The next record, which begins at `line`; its fate is told under the tag.
  uint64_t Read(int64_t line);
  void Written(uint64_t tag);
  // One that is refused for what it is leaves the others their chance; for any other reason, more
  // of them would fail too.
  void Failed(uint64_t tag, const Refusal& refusal);
  // What begins at `line` is no record.
  void Misread(int64_t line, std::string why);

  // Nothing more should be sent: the rest of what was read stays open.
  bool stopped() const { return !stop_reason_.empty(); }
  // Of what was sent or misread.
  int64_t failed() const { return failed_; }

  // What to say at once of single lines: the first few.
  std::vector<std::string> TakeComplaints() { return std::exchange(complaints_, {}); }
  // When all that was sent is settled: what is written and what is not, and how to go on.
  std::string Summary() const;
  // [{line, reason}], the first thousand.
  Json Failures() const;

 private:
  enum class Fate { kOpen, kWritten, kRefused, kGivenUp };
  struct Slot {
    int64_t line = 0;
    Fate fate = Fate::kOpen;
  };
  struct Failure {
    int64_t line = 0;
    std::string reason;
  };

  void Settle(uint64_t tag, Fate fate);
  void Note(int64_t line, std::string reason, std::string complaint);
  void StopIfHopeless();
  std::string WrittenInWords() const;
  std::string HowToGoOn() const;

  std::string outcome_;
  // From the first that is neither written nor refused.
  std::deque<Slot> slots_;
  uint64_t first_tag_ = 0;
  int64_t written_ = 0;
  int64_t failed_ = 0;
  std::vector<Failure> failures_;
  std::vector<std::string> complaints_;
  std::string stop_reason_;
};

}  // namespace weir::cli
