// SPDX-License-Identifier: Apache-2.0
// Which context of the schema registry has the ids that the records of a topic carry. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/strings.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/image.h"
#include "common/metadata/topic_config.h"

namespace weir::metadata {

inline constexpr char kSchemaContextKey[] = "confluent.schema.validation.context.name";

// The prefix of its subjects, such as ":.legacy:" or ":.:". Empty unless the topic names a context.
inline std::string SchemaContextOf(const Image& image, const std::string& topic) {
  const TopicId* id = image.topic_ids.Find(topic);
  if (id == nullptr) return "";
  std::string name(Trimmed(EffectiveTopicConfig(image, *id, kSchemaContextKey).value));
  std::erase(name, ':');
  if (name.empty() || name == "default") return "";
  return (name.starts_with('.') ? ":" : ":.") + name + ":";
}

}  // namespace weir::metadata
