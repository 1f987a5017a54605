// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/source_printer.h"

#include <algorithm>
#include <bit>
#include <cctype>
#include <limits>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/source/option_printer.h"

namespace weir::schema::protobuf {
namespace {

// Both ends are included.
struct NumberRange {
  int64_t first = 0;
  int64_t last = 0;
  std::string options = {};
};

std::vector<NumberRange> JoinAdjacent(std::vector<NumberRange> ranges) {
  std::sort(ranges.begin(), ranges.end(),
            [](const NumberRange& a, const NumberRange& b) { return a.first < b.first; });
  std::vector<NumberRange> joined;
  for (const NumberRange& range : ranges) {
    if (!joined.empty() && joined.back().last + 1 == range.first &&
        joined.back().options == range.options) {
      joined.back().last = range.last;
    } else {
      joined.push_back(range);
    }
  }
  return joined;
}

std::string RangeText(const NumberRange& range, int64_t number_max) {
  if (range.first == range.last) return std::to_string(range.first);
  return std::to_string(range.first) + " to " +
         (range.last == number_max ? "max" : std::to_string(range.last));
}

std::string DefaultJsonName(const std::string& name) {
  std::string json_name;
  for (size_t at = 0; at < name.size(); ++at) {
    if (name[at] == '_') continue;
    const bool starts_word = at > 0 && name[at - 1] == '_';
    json_name += starts_word ? static_cast<char>(std::toupper(name[at])) : name[at];
  }
  return json_name;
}

std::string DefaultLiteral(const pb::FieldDescriptor& field) {
  switch (field.cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_INT32:
      return std::to_string(field.default_value_int32());
    case pb::FieldDescriptor::CPPTYPE_INT64:
      return std::to_string(field.default_value_int64());
    case pb::FieldDescriptor::CPPTYPE_UINT32:
      return std::to_string(field.default_value_uint32());
    case pb::FieldDescriptor::CPPTYPE_UINT64:
      return std::to_string(field.default_value_uint64());
    case pb::FieldDescriptor::CPPTYPE_FLOAT:
      return FloatingLiteral(FieldType::kFloat,
                             std::bit_cast<uint32_t>(field.default_value_float()));
    case pb::FieldDescriptor::CPPTYPE_DOUBLE:
      return FloatingLiteral(FieldType::kDouble,
                             std::bit_cast<uint64_t>(field.default_value_double()));
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      return field.default_value_bool() ? "true" : "false";
    case pb::FieldDescriptor::CPPTYPE_ENUM:
      return field.default_value_enum()->name();
    default:
      return StringLiteral(field.default_value_string());
  }
}

std::string TypeText(const pb::FieldDescriptor& field) {
  const pb::Descriptor* message = field.message_type();
  if (field.is_map()) {
    return "map<" + TypeText(*message->field(0)) + ", " + TypeText(*message->field(1)) + ">";
  }
  if (field.type() == pb::FieldDescriptor::TYPE_MESSAGE) return "." + message->full_name();
  return field.enum_type() != nullptr ? "." + field.enum_type()->full_name() : field.type_name();
}

std::string LabelText(const pb::FieldDescriptor& field) {
  if (field.is_map()) return "";
  if (field.is_repeated()) return "repeated ";
  if (field.is_required()) return "required ";
  return field.has_optional_keyword() ? "optional " : "";
}

std::string ParameterText(bool is_stream, const pb::Descriptor& type) {
  return std::string(is_stream ? "(stream ." : "(.") + type.full_name() + ")";
}

// It goes on after a problem, and reports the first.
class SourcePrinter {
 public:
  SourcePrinter(const pb::FileDescriptor& file, Order order)
      : file_(file), order_(order), options_(*file.pool()) {}

  Checked<std::string> Print();

 private:
  void PrintImports();
  template <class Scope>
  void PrintDeclarations(const Scope& scope);
  void PrintMember(const Member& member);
  void PrintMessageBody(const pb::Descriptor& message);
  void PrintField(const pb::FieldDescriptor& field);
  void PrintEnum(const pb::EnumDescriptor& type);
  void PrintService(const pb::ServiceDescriptor& service);
  template <class Owner>
  void PrintReserved(const Owner& owner, int end_offset, int64_t number_max);
  void PrintRanges(std::string_view keyword, std::vector<NumberRange> ranges, int64_t number_max,
                   const std::string& owner);
  void PrintOptions(const pb::Message& options, const std::string& scope);
  // In square brackets, after `items`.
  std::string InlineOptions(const pb::Message& options, const std::string& scope,
                            std::vector<std::string> items = {});
  template <class Item>
  std::vector<const Item*> ByName(std::vector<const Item*> items) const;
  template <class T>
  T ValueOrEmpty(Checked<T> checked);

  void Line(const std::string& text);
  void Open(const std::string& head);
  void Close();
  void Fail(Problem problem);

  const pb::FileDescriptor& file_;
  const Order order_;
  OptionPrinter options_;
  std::string out_;
  size_t depth_ = 0;
  std::optional<Problem> problem_;
};

Checked<std::string> SourcePrinter::Print() {
  Line("syntax = " + StringLiteral(pb::FileDescriptor::SyntaxName(file_.syntax())) + ";");
  if (!file_.package().empty()) Line("package " + file_.package() + ";");
  PrintImports();
  if (file_.options().ByteSizeLong() > 0) Line("");
  PrintOptions(file_.options(), file_.package());
  PrintDeclarations(file_);
  for (const pb::ServiceDescriptor* service :
       ByName(ListOf(file_, &pb::FileDescriptor::service, file_.service_count()))) {
    PrintService(*service);
  }
  if (problem_) return std::unexpected(*problem_);
  return std::move(out_);
}

void SourcePrinter::PrintImports() {
  std::map<const pb::FileDescriptor*, std::string> modifiers;
  for (int i = 0; i < file_.weak_dependency_count(); ++i) {
    modifiers[file_.weak_dependency(i)] = "weak ";
  }
  for (int i = 0; i < file_.public_dependency_count(); ++i) {
    modifiers[file_.public_dependency(i)] = "public ";
  }
  if (file_.dependency_count() > 0) Line("");
  for (const pb::FileDescriptor* import :
       ByName(ListOf(file_, &pb::FileDescriptor::dependency, file_.dependency_count()))) {
    Line("import " + modifiers[import] + StringLiteral(import->name()) + ";");
  }
}

template <class Scope>
void SourcePrinter::PrintDeclarations(const Scope& scope) {
  for (const Member& member : ValueOrEmpty(LayOut(scope, order_))) PrintMember(member);
  for (const pb::EnumDescriptor* type :
       ByName(ListOf(scope, &Scope::enum_type, scope.enum_type_count()))) {
    PrintEnum(*type);
  }
}

void SourcePrinter::PrintMember(const Member& member) {
  if (member.message != nullptr) {
    Open("message " + member.message->name());
    PrintMessageBody(*member.message);
  } else if (member.oneof != nullptr) {
    Open("oneof " + member.oneof->name());
    PrintOptions(member.oneof->options(), member.oneof->full_name());
  } else if (member.fields[0]->is_extension()) {
    Open("extend ." + member.fields[0]->containing_type()->full_name());
  } else {
    return PrintField(*member.fields[0]);
  }
  for (const pb::FieldDescriptor* field : member.fields) PrintField(*field);
  Close();
}

void SourcePrinter::PrintMessageBody(const pb::Descriptor& message) {
  if (message.options().message_set_wire_format()) {
    Fail({Legible(message.full_name()), "the MessageSet wire format is not supported",
          "remove the option message_set_wire_format"});
  }
  PrintOptions(message.options(), message.full_name());
  PrintDeclarations(message);
  std::vector<NumberRange> ranges;
  for (int i = 0; i < message.extension_range_count(); ++i) {
    const pb::Descriptor::ExtensionRange& range = *message.extension_range(i);
    ranges.push_back({range.start, range.end - 1LL,
                      range.options_ ? InlineOptions(*range.options_, message.full_name()) : ""});
  }
  PrintRanges("extensions", ranges, pb::FieldDescriptor::kMaxNumber, message.full_name());
  PrintReserved(message, -1, pb::FieldDescriptor::kMaxNumber);
}

void SourcePrinter::PrintField(const pb::FieldDescriptor& field) {
  std::vector<std::string> items;
  if (field.has_default_value()) items.push_back("default = " + DefaultLiteral(field));
  if (field.json_name() != DefaultJsonName(field.name())) {
    items.push_back("json_name = " + StringLiteral(field.json_name()));
  }
  const bool is_group = field.type() == pb::FieldDescriptor::TYPE_GROUP;
  const std::string head = LabelText(field) + TypeText(field) + " " +
                           (is_group ? field.message_type()->name() : field.name()) + " = " +
                           std::to_string(field.number()) +
                           InlineOptions(field.options(), field.full_name(), items);
  if (!is_group) return Line(head + ";");
  Open(head);
  PrintMessageBody(*field.message_type());
  Close();
}

void SourcePrinter::PrintEnum(const pb::EnumDescriptor& type) {
  Open("enum " + type.name());
  PrintOptions(type.options(), type.full_name());
  auto values = ListOf(type, &pb::EnumDescriptor::value, type.value_count());
  // The first value is the default, and the first of aliases is the name in JSON.
  if (order_ != Order::kDeclared) {
    std::sort(values.begin() + 1, values.end(), [](const auto* a, const auto* b) {
      return std::pair(a->number(), a->index()) < std::pair(b->number(), b->index());
    });
  }
  for (const pb::EnumValueDescriptor* value : values) {
    Line(value->name() + " = " + std::to_string(value->number()) +
         InlineOptions(value->options(), value->full_name()) + ";");
  }
  PrintReserved(type, 0, std::numeric_limits<int32_t>::max());
  Close();
}

void SourcePrinter::PrintService(const pb::ServiceDescriptor& service) {
  Open("service " + service.name());
  PrintOptions(service.options(), service.full_name());
  for (const pb::MethodDescriptor* method :
       ByName(ListOf(service, &pb::ServiceDescriptor::method, service.method_count()))) {
    const std::string head =
        "rpc " + method->name() + ParameterText(method->client_streaming(), *method->input_type()) +
        " returns " + ParameterText(method->server_streaming(), *method->output_type());
    if (method->options().ByteSizeLong() == 0) {
      Line(head + ";");
      continue;
    }
    Open(head);
    PrintOptions(method->options(), method->full_name());
    Close();
  }
  Close();
}

// A message's range excludes its end, and an enum's includes it.
template <class Owner>
void SourcePrinter::PrintReserved(const Owner& owner, int end_offset, int64_t number_max) {
  std::vector<NumberRange> ranges;
  for (int i = 0; i < owner.reserved_range_count(); ++i) {
    const auto& range = *owner.reserved_range(i);
    ranges.push_back({range.start, int64_t{range.end} + end_offset});
  }
  PrintRanges("reserved", ranges, number_max, owner.full_name());
  std::vector<std::string> names;
  for (int i = 0; i < owner.reserved_name_count(); ++i) names.push_back(owner.reserved_name(i));
  if (order_ != Order::kDeclared) std::sort(names.begin(), names.end());
  for (const std::string& name : names) Line("reserved " + StringLiteral(name) + ";");
}

void SourcePrinter::PrintRanges(std::string_view keyword, std::vector<NumberRange> ranges,
                                int64_t number_max, const std::string& owner) {
  for (const NumberRange& range : ranges) {
    if (range.first <= range.last) continue;
    Fail({Legible(owner),
          "the range from " + std::to_string(range.first) + " ends before it starts",
          "write the lower number first"});
  }
  if (order_ != Order::kDeclared) ranges = JoinAdjacent(std::move(ranges));
  for (const NumberRange& range : ranges) {
    Line(std::string(keyword) + " " + RangeText(range, number_max) + range.options + ";");
  }
}

void SourcePrinter::PrintOptions(const pb::Message& options, const std::string& scope) {
  for (const std::string& option : ValueOrEmpty(options_.Print(options, scope))) {
    Line("option " + option + ";");
  }
}

std::string SourcePrinter::InlineOptions(const pb::Message& options, const std::string& scope,
                                         std::vector<std::string> items) {
  for (std::string& option : ValueOrEmpty(options_.Print(options, scope))) {
    items.push_back(std::move(option));
  }
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? " [" : ", ") + item;
  return text.empty() ? "" : text + "]";
}

template <class Item>
std::vector<const Item*> SourcePrinter::ByName(std::vector<const Item*> items) const {
  if (order_ != Order::kDeclared) {
    std::sort(items.begin(), items.end(),
              [](const Item* a, const Item* b) { return a->name() < b->name(); });
  }
  return items;
}

template <class T>
T SourcePrinter::ValueOrEmpty(Checked<T> checked) {
  if (checked) return std::move(*checked);
  Fail(std::move(checked.error()));
  return {};
}

void SourcePrinter::Line(const std::string& text) {
  if (out_.size() > kPrintedBytesMax) {
    return Fail({.reason = "with qualified names, the schema may have at most " +
                           std::to_string(kPrintedBytesMax) + " bytes",
                 .is_over_limit = true});
  }
  out_.append(2 * depth_, ' ').append(text).append("\n");
}

void SourcePrinter::Open(const std::string& head) {
  if (depth_ == 0) Line("");
  Line(head + " {");
  ++depth_;
}

void SourcePrinter::Close() {
  --depth_;
  Line("}");
}

void SourcePrinter::Fail(Problem problem) {
  if (!problem_) problem_ = std::move(problem);
}

}  // namespace

Checked<std::string> PrintSource(const pb::FileDescriptor& file, Order order) {
  return SourcePrinter(file, order).Print();
}

}  // namespace weir::schema::protobuf
