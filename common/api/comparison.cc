// SPDX-License-Identifier: Apache-2.0
#include "common/api/comparison.h"

#include <google/protobuf/reflection.h>

#include <charconv>
#include <span>
#include <utility>

#include "common/base/strings.h"

namespace weir::api {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;
using Fields = std::span<const FieldDescriptor* const>;

// A * in `pattern` is any text.
bool Resembles(std::string_view text, std::string_view pattern) {
  size_t star = pattern.find('*');
  if (star == std::string_view::npos) return text == pattern;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  for (; star != std::string_view::npos; star = pattern.find('*')) {
    const size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
  }
  return text.ends_with(pattern);
}

template <class T>
bool Holds(const T& held, Comparator comparator, const T& value) {
  switch (comparator) {
    case Comparator::kLess:
      return held < value;
    case Comparator::kAtMost:
      return held <= value;
    case Comparator::kGreater:
      return held > value;
    case Comparator::kAtLeast:
      return held >= value;
    case Comparator::kEqual:
    case Comparator::kHas:
      if constexpr (std::is_same_v<T, std::string>) return Resembles(held, value);
      return held == value;
    case Comparator::kEqualInAnyCase:
      if constexpr (std::is_same_v<T, std::string>)
        return Resembles(LowerCase(held), LowerCase(value));
      return held == value;
    case Comparator::kUnequal:
      return !Holds(held, Comparator::kEqual, value);
  }
  return false;
}

template <class T>
Filter Against(const FieldDescriptor* field,
               T (Reflection::*get)(const Message&, const FieldDescriptor*) const,
               Comparator comparator, T value) {
  return [=](const Message& message) {
    const Reflection& reflection = *message.GetReflection();
    if (!field->is_repeated()) return Holds((reflection.*get)(message, field), comparator, value);
    for (const T& held : reflection.GetRepeatedFieldRef<T>(message, field)) {
      if (Holds(held, comparator, value)) return true;
    }
    return false;
  };
}

template <class T>
Answer<Filter> AgainstNumber(const FieldDescriptor* field,
                             T (Reflection::*get)(const Message&, const FieldDescriptor*) const,
                             Comparator comparator, const std::string& text) {
  T number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size())
    return Against(field, get, comparator, number);
  return Refuse(ErrorCode::kInvalidRequest, field->name() + " is a whole number (" +
                                                field->type_name() + "), and '" + text +
                                                "' is none");
}

// Of the message that has `field` itself.
Answer<Filter> Innermost(const FieldDescriptor* field, Comparator comparator,
                         const std::string& value) {
  if (comparator == Comparator::kHas && value == "*") {
    return [field](const Message& message) {
      const Reflection& reflection = *message.GetReflection();
      return field->is_repeated() ? reflection.FieldSize(message, field) > 0
                                  : reflection.HasField(message, field);
    };
  }
  switch (field->type()) {
    case FieldDescriptor::TYPE_STRING:
      return Against(field, &Reflection::GetString, comparator, value);
    case FieldDescriptor::TYPE_INT32:
      return AgainstNumber(field, &Reflection::GetInt32, comparator, value);
    case FieldDescriptor::TYPE_INT64:
      return AgainstNumber(field, &Reflection::GetInt64, comparator, value);
    case FieldDescriptor::TYPE_BOOL:
      if (value == "true" || value == "false")
        return Against(field, &Reflection::GetBool, comparator, value == "true");
      return Refuse(ErrorCode::kInvalidRequest,
                    field->name() + " is true or false, not '" + value + "'");
    default:
      return Refuse(ErrorCode::kInvalidRequest,
                    field->name() +
                        " cannot be compared: name a text, a number or a boolean, or ask with :* "
                        "whether it is there");
  }
}

bool AnyWithin(const Message& message, Fields path, const Filter& innermost) {
  if (path.size() == 1) return innermost(message);
  const Reflection& reflection = *message.GetReflection();
  const FieldDescriptor* field = path.front();
  auto passes = [&](const Message& inner) { return AnyWithin(inner, path.subspan(1), innermost); };
  if (!field->is_repeated()) return passes(reflection.GetMessage(message, field));
  for (int i = 0; i < reflection.FieldSize(message, field); ++i) {
    if (passes(reflection.GetRepeatedMessage(message, field, i))) return true;
  }
  return false;
}

}  // namespace

Answer<Filter> Comparison(const FieldPath& path, Comparator comparator, const std::string& value) {
  auto innermost = Innermost(path.back(), comparator, value);
  if (!innermost) return innermost;
  return [path, innermost = *std::move(innermost)](const Message& message) {
    return AnyWithin(message, path, innermost);
  };
}

}  // namespace weir::api
