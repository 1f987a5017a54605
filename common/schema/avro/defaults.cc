// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/defaults.h"

#include <cstdint>
#include <string>
#include <utility>

#include "common/base/excerpt.h"
#include "common/schema/avro/java_json.h"
#include "common/schema/avro/json_scalars.h"
#include "common/schema/avro/limits.h"

namespace weir::schema::avro {
namespace {

class DefaultChecker {
 public:
  bool Fits(const JsonValue& value, const Node& type) {
    if (!Spend()) return false;
    switch (type.kind) {
      case Kind::kNull:
        return value.is_null();
      case Kind::kBoolean:
        return value.is_boolean();
      case Kind::kInt:
        return IsInteger<int32_t>(value);
      case Kind::kLong:
        return IsInteger<int64_t>(value);
      case Kind::kFloat:
      case Kind::kDouble:
        return value.is_number();
      case Kind::kBytes:
      case Kind::kString:
      case Kind::kEnum:
      case Kind::kFixed:
        return value.is_string();
      case Kind::kRecord:
        return value.is_object() && FitsRecord(value, type);
      case Kind::kArray:
        return value.is_array() && AllChildrenFit(value, *type.element);
      case Kind::kMap:
        return value.is_object() && AllChildrenFit(value, *type.element);
      case Kind::kUnion:
        return FitsAnyBranch(value, type);
    }
    std::unreachable();
  }

  bool is_exhausted() const { return steps_ > kDefaultStepsMax; }

 private:
  // The length is tested first, because a step must not read a number with a million digits.
  template <class T>
  static bool IsInteger(const JsonValue& value) {
    return value.is_number() && value.text().size() <= 20 &&
           ParseNumber<T>(value.text()).has_value();
  }

  // A missing field takes its own default, which is checked by itself. Other members are ignored.
  bool FitsRecord(const JsonValue& object, const Node& record) {
    size_t required = 0;
    for (const JsonValue& member : object.children()) {
      if (!Spend()) return false;
      const Field* field = record.FindField(member.name);
      if (field == nullptr) continue;
      if (!Fits(member, *field->type)) return false;
      if (!field->has_default()) ++required;
    }
    return required == record.required_fields;
  }

  bool AllChildrenFit(const JsonValue& value, const Node& type) {
    for (const JsonValue& child : value.children()) {
      if (!Fits(child, type)) return false;
    }
    return true;
  }

  bool FitsAnyBranch(const JsonValue& value, const Node& type) {
    for (const Node* branch : type.branches) {
      if (Fits(value, *branch)) return true;
      if (is_exhausted()) break;
    }
    return false;
  }

  bool Spend() { return ++steps_ <= kDefaultStepsMax; }

  int64_t steps_ = 0;
};

// Java accepts these words for a field itself, but not within a union or another value.
bool IsNonFiniteDefault(const JsonValue& value, const Node& type) {
  const bool is_floating = type.kind == Kind::kFloat || type.kind == Kind::kDouble;
  return is_floating && value.is_string() && NonFiniteValue(value.text()).has_value();
}

std::string CureForDefault(const JsonValue& value, const Node& type) {
  if (value.is_null()) return "to allow null, make the type a union with \"null\"";
  if (value.is_string() && value.text() == "null") return "write null without quotes";
  if (type.kind == Kind::kRecord) return "give a valid value for each field that has no default";
  if (type.is_decimal()) return "write a decimal's bytes as a string, such as \"\\u0000\" for zero";
  return "write a value of that type, or remove the default";
}

}  // namespace

Checked<void> CheckDefaults(const TypeGraph& graph) {
  DefaultChecker checker;
  for (const Node* record : graph.definitions) {
    for (const Field& field : record->fields) {
      if (!field.has_default()) continue;
      const auto [arena, value] = ParsePrintedJson(field.default_value);
      if (IsNonFiniteDefault(value, *field.type) || checker.Fits(value, *field.type)) continue;
      const std::string path = JoinPath(*record, {"." + Excerpt(field.name, kExcerptBytes)});
      if (checker.is_exhausted()) {
        return OverLimit(path, "checking the defaults may take at most " +
                                   std::to_string(kDefaultStepsMax) + " steps");
      }
      return Reject(path,
                    "the default " + Excerpt(field.default_value, kExcerptBytes) +
                        " is not a value of the type " + Describe(*field.type),
                    CureForDefault(value, *field.type));
    }
  }
  return {};
}

}  // namespace weir::schema::avro
