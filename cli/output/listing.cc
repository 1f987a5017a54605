// SPDX-License-Identifier: Apache-2.0
#include "cli/output/listing.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <ostream>
#include <set>
#include <utility>

#include "common/base/strings.h"

namespace weir::cli {
namespace {

std::string Title(const std::string& column) {
  std::string title = UpperCase(column);
  std::ranges::replace(title, '_', '-');
  return title;
}

std::string Label(const std::string& member) {
  // The JSON field cannot be renamed, and its name means nothing to a Kafka user.
  if (member == "partitions_awaiting_consent") return "Awaiting unclean election:";
  std::string label = member;
  std::ranges::replace(label, '_', ' ');
  if (!label.empty()) label[0] = static_cast<char>(std::toupper(label[0]));
  return label + ":";
}

// Clients choose the names of groups and members: none may steer the terminal, or break a row.
std::string CellOf(const Json& value) {
  std::string text = TextOf(value);
  std::ranges::replace_if(text, [](unsigned char c) { return std::iscntrl(c) != 0; }, '?');
  return text.empty() ? "-" : text;
}

// Collects the reasons why figures have marks, to print each once below them.
class Notes {
 public:
  void Add(std::string name, const Json& value) {
    if (!HasCaveats(value)) return;
    std::ranges::replace(name, '_', ' ');
    for (const std::string& reason : ReasonsOf(value)) names_[CellOf(reason)].insert(name);
  }

  void Print(std::ostream& out) const {
    for (const auto& [reason, names] : names_) {
      out << "Note on " << Joined(names, ", ") << ": " << reason << '\n';
    }
  }

 private:
  // The figures to which each reason applies.
  std::map<std::string, std::set<std::string>> names_;
};

// In code points of UTF-8.
size_t WidthOf(const std::string& text) {
  return static_cast<size_t>(
      std::ranges::count_if(text, [](char c) { return (c & 0xC0) != 0x80; }));
}

// States that are good or bad news have a colour.
std::string Painted(const Terminal& terminal, const std::string& name, const std::string& cell) {
  using enum Colour;
  static const std::map<std::string, Colour> kColours = {
      {"OK", kGreen},        {"TRUE", kGreen},       {"ACTIVE", kGreen},   {"RUNNING", kGreen},
      {"STABLE", kGreen},    {"ONLINE", kGreen},     {"DONE", kGreen},     {"WARNING", kYellow},
      {"POSSIBLE", kYellow}, {"CANCELLED", kYellow}, {"FALSE", kRed},      {"FAILED", kRed},
      {"FENCED", kRed},      {"STOPPED", kRed},      {"UNREACHABLE", kRed}};
  if (name != "state" && name != "status" && name != "healthy") return cell;
  const auto colour = kColours.find(Title(cell));
  return colour == kColours.end() ? cell : terminal.Painted(colour->second, cell);
}

}  // namespace

std::string Dumped(const Json& value) {
  return value.dump(2, ' ', false, Json::error_handler_t::replace);
}

std::string TextOf(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_null()) return "-";
  if (HasCaveats(value)) return MarkedText(value);
  if (!value.is_array()) return value.dump(-1, ' ', false, Json::error_handler_t::replace);
  std::string text = "[";
  for (const Json& each : value) {
    if (text.size() > 1) text += ' ';
    text += TextOf(each);
  }
  return text + "]";
}

void Listing::Add(std::vector<Json> row) {
  row.resize(columns_.size());
  rows_.push_back(std::move(row));
}

void Listing::PrintText(std::ostream& out, const Terminal& terminal, bool is_wide) const {
  std::vector<std::string> lines(rows_.size() + 1);
  Notes notes;
  for (size_t column = 0; column < columns_.size(); ++column) {
    const std::string& name = columns_[column];
    if (!is_wide && std::ranges::count(wide_columns_, name) > 0) continue;
    std::vector<std::string> cells = {Title(name)};
    for (const auto& row : rows_) {
      cells.push_back(CellOf(row[column]));
      notes.Add(name, row[column]);
    }
    const size_t width = WidthOf(std::ranges::max(cells, {}, WidthOf));
    for (size_t i = 0; i < cells.size(); ++i) {
      lines[i] +=
          i == 0 ? terminal.Painted(Colour::kBold, cells[i]) : Painted(terminal, name, cells[i]);
      lines[i].append(width - WidthOf(cells[i]) + 2, ' ');
    }
  }
  for (const std::string& line : lines) out << TrimmedRight(line, " ") << '\n';
  notes.Print(out);
}

Json Listing::ToJson() const {
  Json list = Json::array();
  for (const auto& row : rows_) {
    Json object = Json::object();
    for (size_t i = 0; i < columns_.size(); ++i) object[columns_[i]] = row[i];
    list.push_back(WithPlainFigures(std::move(object)));
  }
  return list;
}

void PrintSheet(std::ostream& out, const Json& object, const Terminal& terminal) {
  auto is_list_of_objects = [](const Json& value) {
    return value.is_array() && !value.empty() && value[0].is_object();
  };
  size_t width = 0;
  for (const auto& [member, value] : object.items()) {
    if (!is_list_of_objects(value)) width = std::max(width, Label(member).size());
  }
  Notes notes;
  for (const auto& [member, value] : object.items()) {
    if (is_list_of_objects(value)) continue;
    notes.Add(member, value);
    std::string label = Label(member);
    out << label << std::string(width - label.size() + 2, ' ')
        << Painted(terminal, member, CellOf(value)) << '\n';
  }
  notes.Print(out);
}

}  // namespace weir::cli
