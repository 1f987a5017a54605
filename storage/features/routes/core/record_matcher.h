// SPDX-License-Identifier: Apache-2.0
// Matches a record against a route's patterns, which see it decoded from pattern version 3 on. The
// route itself and TestRoute share it. Pure.
#pragma once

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
    // A schema that the patterns need and the reader may not read. `match` then treats the value as
    // invalid, and the key as bytes.
    const schema::DecodedField* denied = nullptr;
    // The value may be valid, but cannot be decoded.
    const schema::DecodedField* undecidable = nullptr;
  };

  RecordMatcher(const pattern::RuleSet& rules, pattern::Version version);

  // The result is valid until the next call, and as long as `decoded`.
  Verdict Evaluate(const records::Record& record, schema::DecodedRecord& decoded,
                   pattern::JsonSupport json);

 private:
  pattern::Matcher matcher_;
  const bool decodes_key_;
  const bool decodes_value_;
  pattern::Match over_limit_;
};

}  // namespace weir::route
