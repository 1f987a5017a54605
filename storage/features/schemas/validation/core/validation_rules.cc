// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/core/validation_rules.h"

#include <string_view>

#include "common/base/strings.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/schema_prefix.h"
#include "common/metadata/topic_config.h"

namespace weir::registry {
namespace {

// The name may have its Java package in front.
NameStrategy StrategyNamed(std::string_view name) {
  if (name.ends_with("TopicRecordNameStrategy")) return NameStrategy::kTopicRecord;
  return name.ends_with("RecordNameStrategy") ? NameStrategy::kRecord : NameStrategy::kTopic;
}

}  // namespace

ValidationRules ValidationRulesOf(const metadata::Image& image, const metadata::Topic& topic) {
  if (metadata::IsInternalTopic(topic.name)) return {.topic = topic.name};
  const auto setting = [&](const std::string& key) {
    return std::string(Trimmed(metadata::EffectiveTopicConfig(image, topic.id, key).value));
  };
  const auto rule_of = [&](schema::Part part) {
    const std::string prefix = "confluent." + PartName(part);
    return PartRule{metadata::ParseBool(setting(prefix + ".schema.validation")) == true,
                    StrategyNamed(setting(prefix + ".subject.name.strategy"))};
  };
  return {.topic = topic.name,
          .key = rule_of(schema::Part::kKey),
          .value = rule_of(schema::Part::kValue),
          .checks_payloads = setting("weir.schema.validation.scope") == "payload",
          .only_counts = setting("weir.schema.validation.mode") == "count",
          .context = metadata::SchemaContextOf(image, topic.name)};
}

}  // namespace weir::registry
