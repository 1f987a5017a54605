// SPDX-License-Identifier: Apache-2.0
// Matches a record against a route's patterns, which see it decoded from pattern version 3 on. The
// route itself and TestRoute share it. Pure.
#pragma once

#include <string>

#include "common/pattern/rule_set.h"
#include "common/schema/decoded_record.h"

namespace weir::route {

// Whether such patterns can see a difference that decoding makes.
bool NeedsDecoding(const pattern::RuleSet& rules, pattern::Version version);

inline schema::JsonStyle JsonStyleOf(pattern::Version version) {
  return version == pattern::Version::kSchemas ? schema::JsonStyle::kUntagged
                                               : schema::JsonStyle::kNamed;
}

class RecordMatcher {
 public:
  struct Verdict {
    const pattern::Match& match;
    // Why the route must not pass the record, as a clause after "it". Empty if it may.
    std::string hold_reason = {};
    // Naming the source's schema context may end the hold.
    bool is_ambiguous = false;
  };

  RecordMatcher(const pattern::RuleSet& rules, pattern::Version version, bool has_invalid_target);

  // The result is valid until the next call, and as long as `decoded`.
  Verdict Evaluate(const records::Record& record, schema::DecodedRecord& decoded,
                   pattern::JsonSupport json);

 private:
  pattern::Matcher matcher_;
  const bool decodes_key_;
  const bool decodes_value_;
  const bool has_invalid_target_;
  pattern::Match invalid_;
};

}  // namespace weir::route
