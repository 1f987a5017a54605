// SPDX-License-Identifier: Apache-2.0
// What a topic's settings ask of the schemas of its records. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/metadata/image.h"
#include "common/schema/framing.h"

namespace weir::registry {

enum class NameStrategy : uint8_t { kTopic, kRecord, kTopicRecord };

struct PartRule {
  bool is_validated = false;
  NameStrategy strategy = NameStrategy::kTopic;
};

struct ValidationRules {
  std::string topic;
  PartRule key = {};
  PartRule value = {};
  bool checks_payloads = false;
  bool only_counts = false;
  // As metadata::SchemaContextOf.
  std::string context = {};
  // ACLs are enforced, so a producer may not be allowed to read the schemas of other subjects.
  bool hides_other_subjects = false;

  const PartRule& Of(schema::Part part) const { return part == schema::Part::kKey ? key : value; }
  bool is_on() const { return key.is_validated || value.is_validated; }
};

using RulesPtr = std::shared_ptr<const ValidationRules>;

// An internal topic is never validated, whatever the cluster's defaults are.
ValidationRules ValidationRulesOf(const metadata::Image& image, const metadata::Topic& topic);

// The value of weir.schema.validation.mode.
inline std::string ModeName(bool only_counts) { return only_counts ? "count" : "enforce"; }
inline std::string PartName(schema::Part part) {
  return part == schema::Part::kKey ? "key" : "value";
}

}  // namespace weir::registry
