// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/document/printer.h"

#include <algorithm>
#include <vector>

#include "common/base/excerpt.h"
#include "common/text/json_string.h"
#include "common/text/utf8.h"

namespace weir::schema::json {
namespace {

constexpr size_t kShownBytesMax = 100;
constexpr size_t kPathBytesMax = 500;

// A surrogate without its partner has no UTF-8, so it becomes an escape again. The parser lets no
// other malformed bytes into a value.
void AppendEscapedText(std::string_view text, std::string& out) {
  while (true) {
    const size_t length = Utf8PrefixLength(text);
    if (text.size() - length < 3) return AppendJsonEscaped(text, out);
    AppendJsonEscaped(text.substr(0, length), out);
    const int unit = 0xD000 | (text[length + 1] & 0x3F) << 6 | (text[length + 2] & 0x3F);
    AppendJsonEscape(static_cast<char16_t>(unit), out);
    text.remove_prefix(length + 3);
  }
}

class Printer {
 public:
  explicit Printer(const PrintStyle& style) : style_(style) {}

  std::string Print(const Value& value) && {
    Append(value);
    return std::move(out_);
  }

 private:
  void Append(const Value& value) {
    if (!value.is_container()) return AppendScalar(value);
    out_ += value.is_object() ? '{' : '[';
    const char* separator = "";
    for (const Value* child : ChildrenInOrder(value)) {
      out_ += separator;
      separator = ",";
      if (value.is_object()) {
        AppendString(child->name);
        out_ += ':';
      }
      Append(*child);
    }
    out_ += value.is_object() ? '}' : ']';
  }

  void AppendScalar(const Value& value) {
    if (value.is_string()) {
      AppendString(value.text());
    } else if (!value.is_number()) {
      out_ += !value.is_boolean() ? "null" : value.is_true() ? "true" : "false";
    } else if (style_.spell) {
      out_ += style_.spell(value);
    } else {
      out_ += value.text();
    }
  }

  void AppendString(std::string_view text) {
    out_ += '"';
    AppendEscapedText(text, out_);
    out_ += '"';
  }

  std::vector<const Value*> ChildrenInOrder(const Value& container) const {
    std::vector<const Value*> children;
    for (const Value& child : container.children()) children.push_back(&child);
    if (!style_.is_sorted) {
      std::ranges::sort(children, {}, [](const Value* child) { return child->position; });
    } else if (style_.string_sets != nullptr && style_.string_sets->contains(&container)) {
      std::ranges::sort(children, {}, &Value::text);
      children.erase(std::ranges::unique(children, {}, &Value::text).begin(), children.end());
    }
    return children;
  }

  const PrintStyle& style_;
  std::string out_;
};

// Extends `trail` from its last value down to `target`. False if that is not within it.
bool ExtendTrail(const Value& target, std::vector<const Value*>& trail) {
  if (trail.back() == &target) return true;
  for (const Value& child : trail.back()->children()) {
    trail.push_back(&child);
    if (ExtendTrail(target, trail)) return true;
    trail.pop_back();
  }
  return false;
}

std::string PathStep(const Value& parent, const Value& child) {
  if (parent.is_object()) return PathSegment(child.name);
  return "[" + std::to_string(&child - parent.children().data()) + "]";
}

std::string PointerStep(const Value& parent, const Value& child) {
  if (parent.is_array()) return "/" + std::to_string(&child - parent.children().data());
  std::string token;
  for (const char byte : Excerpt(child.name, kShownBytesMax)) {
    token += byte == '~' ? "~0" : byte == '/' ? "~1" : std::string(1, byte);
  }
  std::string step = "/";
  AppendEscapedText(token, step);
  return step;
}

std::string JoinedSteps(const Value& root, const Value& target,
                        std::string (*step)(const Value&, const Value&)) {
  std::vector<const Value*> trail = {&root};
  ExtendTrail(target, trail);
  std::string steps;
  for (size_t at = 1; at < trail.size(); ++at) steps += step(*trail[at - 1], *trail[at]);
  return Excerpt(steps, kPathBytesMax);
}

bool IsWordCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

}  // namespace

std::string Print(const Value& value, const PrintStyle& style) {
  return Printer(style).Print(value);
}

std::string PrintNormalized(const Value& value, const std::set<const Value*>& string_sets) {
  const auto spell = [](const Value& number) { return number.number().ToString(); };
  return Print(value, {.is_sorted = true, .spell = spell, .string_sets = &string_sets});
}

std::string Shown(const Value& value) {
  return value.is_string() ? Shown(value.text()) : Excerpt(Print(value), kShownBytesMax);
}

std::string Shown(std::string_view text) {
  return Print(Value::String(Excerpt(text, kShownBytesMax)));
}

std::string PathSegment(std::string_view name) {
  const bool is_word =
      !name.empty() && name.size() <= kShownBytesMax && std::ranges::all_of(name, IsWordCharacter);
  return is_word ? "." + std::string(name) : "[" + Shown(name) + "]";
}

std::string PathTo(const Value& root, const Value& target) {
  return "$" + JoinedSteps(root, target, PathStep);
}

std::string PointerTo(const Value& root, const Value& target) {
  return "#" + JoinedSteps(root, target, PointerStep);
}

}  // namespace weir::schema::json
