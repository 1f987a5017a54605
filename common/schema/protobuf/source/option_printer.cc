// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/option_printer.h"

#include <bit>
#include <cmath>
#include <limits>
#include <map>

#include "common/base/strings.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/scalar_text.h"
#include "common/schema/protobuf/payload/validator.h"

namespace weir::schema::protobuf {
namespace {

// A serializer leaves such a value out, and an option that names the field keeps it.
bool IsImplicitDefault(const Field& field, Occurrences values) {
  if (field.has_presence || field.is_repeated) return false;
  return BitsOf(values) == 0;
}

// The parser reads a double and narrows it, which can miss the float that its digits stand for.
bool SurvivesNarrowing(const std::string& digits, double value) {
  const auto parsed = std::bit_cast<double>(ParseNumber(FieldType::kDouble, digits).value_or(0));
  return std::abs(parsed) <= std::numeric_limits<float>::max() &&
         static_cast<float>(parsed) == value;
}

}  // namespace

std::string StringLiteral(std::string_view bytes) {
  std::string text = "\"";
  while (!bytes.empty()) {
    const auto first = static_cast<uint8_t>(bytes[0]);
    const size_t size = first < ' ' || first == 0x7F ? 0 : CharacterBytes(bytes);
    if (first == '"' || first == '\\') text += '\\';
    if (size > 0) {
      text += bytes.substr(0, size);
    } else if (first == '\n') {
      text += "\\n";
    } else {
      text += '\\';
      for (const int shift : {6, 3, 0}) text += static_cast<char>('0' + (first >> shift & 7));
    }
    bytes.remove_prefix(size > 0 ? size : 1);
  }
  return text + '"';
}

std::string FloatingLiteral(FieldType type, uint64_t bits) {
  const double value = FloatingValue(type, bits);
  if (!std::isfinite(value)) return std::isnan(value) ? "nan" : value > 0 ? "inf" : "-inf";
  std::string digits;
  AppendFloating(type, bits, digits);
  if (type == FieldType::kFloat && !SurvivesNarrowing(digits, value)) {
    return FloatingLiteral(FieldType::kDouble, std::bit_cast<uint64_t>(value));
  }
  return digits.find_first_of(".e") == std::string::npos ? digits + ".0" : digits;
}

Checked<std::vector<std::string>> OptionPrinter::Print(const pb::Message& options,
                                                       const std::string& scope) {
  std::vector<std::string> printed;
  const std::string bytes = options.SerializePartialAsString();
  if (bytes.empty()) return printed;
  const pb::Descriptor* descriptor = pool_.FindMessageTypeByName(options.GetTypeName());
  if (descriptor == nullptr)
    return Reject(Legible(scope), options.GetTypeName() + " is no message");
  const MessageType& type = types_.Add(*descriptor);
  if (auto valid = ValidateMessage(type, bytes, kDeclarationDepthMax); !valid) {
    valid.error().path = Legible(scope) + ", option " + valid.error().path;
    return std::unexpected(valid.error());
  }
  const Occurrence whole = Occurrence::OfBytes(bytes);
  const MessageView view = View(type, {&whole, 1});
  for (Occurrences rest = view.all(); !rest.empty();) {
    const Field& option = *rest.front().field;
    const std::string name = NameOf(option, scope);
    for (const std::string& value : Values(option, TakeFirstField(rest))) {
      printed.push_back(name + " = " + value);
    }
  }
  if (printed_bytes_ > kPrintedBytesMax) {
    return OverLimit(Legible(scope), "the options may have at most " +
                                         std::to_string(kPrintedBytesMax) + " bytes as text");
  }
  if (!undeclared_) return printed;
  return Reject(Legible(scope), "an option sets " + *undeclared_ + " to what no import declares",
                "reference the version of the file that declares the option");
}

// Java's client finds an option by its name as written, so it gets a leading dot only if an
// enclosing scope hides the name.
std::string OptionPrinter::NameOf(const Field& option, std::string scope) const {
  if (!option.is_extension()) return option.name;
  const std::string name = option.name.substr(1, option.name.size() - 2);
  const std::string first_part = name.substr(0, name.find('.'));
  while (!scope.empty()) {
    if (pool_.FindFileContainingSymbol(scope + "." + first_part)) return "(." + name + ")";
    const size_t dot = scope.rfind('.');
    scope.resize(dot == std::string::npos ? 0 : dot);
  }
  return "(" + name + ")";
}

MessageView OptionPrinter::View(const MessageType& type, Occurrences parts) {
  MessageView view(type, parts);
  if (const std::optional<uint32_t> number = view.unknown_number()) {
    undeclared_ = "field " + std::to_string(*number) + " of " + Legible(type.name);
  }
  return view;
}

std::vector<std::string> OptionPrinter::Values(const Field& field, Occurrences values) {
  if (field.is_map()) return MapEntries(*field.message, values);
  std::vector<std::string> printed;
  if (!field.is_repeated) {
    if (!IsImplicitDefault(field, values)) printed.push_back(Value(field, values));
    return printed;
  }
  Elements elements(values);
  for (Occurrences each = elements.Next(); !each.empty() && printed_bytes_ <= kPrintedBytesMax;
       each = elements.Next()) {
    printed.push_back(Value(field, each));
  }
  return printed;
}

std::vector<std::string> OptionPrinter::MapEntries(const MessageType& entry, Occurrences entries) {
  std::map<std::string, std::string> values;
  for (const Occurrence& each : entries) {
    if (printed_bytes_ > kPrintedBytesMax) break;
    const MessageView view = View(entry, {&each, 1});
    values[Value(entry.fields[0], view.Of(entry.fields[0]))] =
        Value(entry.fields[1], view.Of(entry.fields[1]));
  }
  std::vector<std::string> printed;
  for (const auto& [key, value] : values) {
    printed.push_back("{ key: " + key + ", value: " + value + " }");
  }
  return printed;
}

std::string OptionPrinter::Value(const Field& field, Occurrences value) {
  printed_bytes_ += field.name.size();
  if (field.message != nullptr) return Aggregate(*field.message, value);
  if (!field.is_numeric()) return StringLiteral(BytesOf(value));
  if (field.type == FieldType::kFloat || field.type == FieldType::kDouble) {
    return FloatingLiteral(field.type, BitsOf(value));
  }
  if (field.enumeration != nullptr) {
    if (const auto* constant = field.enumeration->Find(static_cast<int32_t>(BitsOf(value)))) {
      printed_bytes_ += constant->name.size();
      return constant->name;
    }
  }
  std::string digits;
  AppendInteger(field.type, BitsOf(value), digits);
  return digits;
}

std::string OptionPrinter::Aggregate(const MessageType& type, Occurrences parts) {
  const MessageView view = View(type, parts);
  std::vector<std::string> members;
  for (Occurrences rest = view.all(); !rest.empty() && printed_bytes_ <= kPrintedBytesMax;) {
    const Field& field = *rest.front().field;
    const std::string values = Joined(Values(field, TakeFirstField(rest)), ", ");
    if (values.empty()) continue;
    const bool is_named_by_type = field.type == FieldType::kGroup && !field.is_extension();
    members.push_back((is_named_by_type ? std::string(field.message->short_name()) : field.name) +
                      ": " + (field.is_repeated ? "[" + values + "]" : values));
  }
  return members.empty() ? "{}" : "{ " + Joined(members, ", ") + " }";
}

}  // namespace weir::schema::protobuf
