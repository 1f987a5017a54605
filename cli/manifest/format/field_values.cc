// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/field_values.h"

#include <algorithm>
#include <chrono>
#include <limits>

#include "cli/manifest/format/setting.h"
#include "cli/mirroring/source/source_settings.h"
#include "cli/words/acl_words.h"
#include "cli/words/quantity.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/metadata/config_definition.h"
#include "common/security/identity.h"

namespace weir::cli::manifest {
namespace {

std::unexpected<Error> MustBe(const std::string& right, const std::string& text) {
  return Invalid("must be " + right + ", not " + flags::Printable(text));
}

Result<Value> CountIn(const std::string& text) {
  const int64_t count = metadata::ParseNumber(text).value_or(0);
  if (count < 1 || count > std::numeric_limits<int32_t>::max()) {
    return MustBe("a whole number of 1 or more", text);
  }
  return Value{.shown = count, .text = std::to_string(count)};
}

Result<Value> FlagIn(const std::string& text) {
  const auto flag = metadata::ParseBool(text);
  if (!flag) return MustBe("true or false", text);
  return Value{.shown = *flag};
}

Result<Value> MechanismIn(const std::string& text) {
  std::vector<std::string> names;
  for (int number = 1; number <= admin::MirrorSource::Mechanism_MAX; ++number) {
    names.push_back(SaslNameOf(static_cast<admin::MirrorSource::Mechanism>(number)));
    if (names.back() != UpperCase(text)) continue;
    return Value{.shown = names.back(), .text = std::to_string(number)};
  }
  return MustBe("one of " + Joined(names, ", "), text);
}

Result<Value> RateIn(const std::string& text) {
  const int64_t rate = ParseBytes(text).value_or(-1);
  if (rate != 0 && rate < 1024) return MustBe("1KiB or more, as in 50MB, or 0 for no limit", text);
  return BytesValue(rate);
}

Result<Value> IntervalIn(const std::string& text) {
  const int64_t ms = ParseDuration(text).value_or(Duration()) / std::chrono::milliseconds(1);
  if (ms < 100 || ms > 3'600'000) return MustBe("from 100ms to 1h, as in 30s", text);
  return MillisecondsValue(ms);
}

Result<Value> OwnerIn(const std::string& text) {
  const std::string principal = ParsePrincipal(text).value_or("");
  if (!principal.starts_with(security::kUserPrefix)) return MustBe("a user", text);
  return Value{.shown = principal};
}

// The cluster refuses these too, but a difference must not show them before that.
Result<Value> UrlIn(const std::string& text) {
  const std::string query = UpperCase(text.substr(std::min(text.find('?'), text.size())));
  if (text.contains('@') || query.contains("SECRET") || query.contains("PASSWORD")) {
    return Invalid("must not contain a login: give the user and the password in their own keys");
  }
  return Value{.shown = std::string(Trimmed(text))};
}

Result<Value> ListIn(const YamlNode& node, Key::Form form) {
  if (const auto names = CheckNames(node); !names && form == Key::Form::kTexts) {
    return std::unexpected(names.error());
  }
  auto items = TextsIn(node);
  if (items && form == Key::Form::kEndpoints) {
    const std::string all = Joined(*items);
    if (all.contains('@') || all.contains('=')) return Invalid("must be HOST:PORT, with no login");
    items = ParseEndpoints(all);
    if (!items) return MustBe("a list of HOST:PORT, as in kafka-1:9092", all);
  }
  if (!items) return std::unexpected(items.error());
  Value list{.shown = Json::array()};
  for (const std::string& item : *items) list.shown.push_back(item);
  return list;
}

}  // namespace

Result<std::string> ScalarIn(const YamlNode& node) {
  if (node.shape == YamlNode::Shape::kScalar) return node.text;
  if (node.shape == YamlNode::Shape::kNull) {
    return Invalid("has no value: give one, and put null, ~ or text that begins with # in quotes");
  }
  return Invalid(std::string("must be a single value, not a ") +
                 (node.shape == YamlNode::Shape::kList ? "list" : "map"));
}

Result<std::string> TextIn(const YamlNode& node) {
  auto text = ScalarIn(node);
  if (text && text->empty()) return Invalid("is empty: give a value");
  return text;
}

std::vector<const YamlNode*> ItemsIn(const YamlNode& node) {
  if (node.shape != YamlNode::Shape::kList) return {&node};
  std::vector<const YamlNode*> items;
  items.reserve(node.children.size());
  for (const YamlNode& child : node.children) items.push_back(&child);
  return items;
}

Result<std::vector<std::string>> TextsIn(const YamlNode& node) {
  std::vector<std::string> texts;
  for (const YamlNode* item : ItemsIn(node)) {
    const auto text = TextIn(*item);
    if (!text) return std::unexpected(text.error());
    texts.push_back(*text);
  }
  return texts;
}

Result<void> CheckNames(const YamlNode& node) {
  if (node.text.find_first_of(", ") == std::string::npos) return {};
  return Invalid("has a comma or a space: write a list, as in [a, b]");
}

Result<Value> ValueIn(const YamlNode& node, Key::Form form) {
  using enum Key::Form;
  if (form == kTexts || form == kEndpoints) return ListIn(node, form);
  const auto text = TextIn(node);
  if (!text) return std::unexpected(text.error());
  switch (form) {
    case kCount:
      return CountIn(*text);
    case kFlag:
      return FlagIn(*text);
    case kInterval:
      return IntervalIn(*text);
    case kMechanism:
      return MechanismIn(*text);
    case kOwner:
      return OwnerIn(*text);
    case kRate:
      return RateIn(*text);
    case kUrl:
      return UrlIn(*text);
    default:
      return Value{.shown = *text};
  }
}

}  // namespace weir::cli::manifest
