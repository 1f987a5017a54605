// SPDX-License-Identifier: Apache-2.0
#include "storage/search/json_path.h"

#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <utility>

namespace weir::search {
namespace {

// `text` follows an opening bracket.
std::optional<JsonPath::Step> TakeSubscript(std::string_view& text) {
  const bool is_quoted = text.starts_with('"') || text.starts_with('\'');
  const std::string closing = is_quoted ? std::string{text.front(), ']'} : "]";
  if (is_quoted) text.remove_prefix(1);
  const size_t end = text.find(closing);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view inside = text.substr(0, end);
  text.remove_prefix(end + closing.size());
  if (is_quoted) return std::string(inside);
  if (inside == "*") return JsonPath::AnyElement();
  size_t index = 0;
  const auto [stop, error] = std::from_chars(inside.begin(), inside.end(), index);
  if (error != std::errc() || stop != inside.end()) return std::nullopt;
  return index;
}

std::optional<JsonPath::Step> TakeStep(std::string_view& text, bool is_first) {
  const char lead = text.front();
  if (lead == '[' || lead == '.') text.remove_prefix(1);
  if (lead == '[') return TakeSubscript(text);
  const std::string_view name = text.substr(0, text.find_first_of(".["));
  text.remove_prefix(name.size());
  if (name.empty() || (lead != '.' && !is_first)) return std::nullopt;
  return std::string(name);
}

// Returning false stops the parser.
class FieldFinder final : public nlohmann::json_sax<nlohmann::json> {
 public:
  FieldFinder(std::span<const JsonPath::Step> steps, const JsonPath::Test& test)
      : steps_(steps), test_(test) {}

  bool is_found() const { return is_found_; }

  bool null() override { return Scalar(kText, "null"); }
  bool boolean(bool value) override { return Scalar(kText, value ? "true" : "false"); }
  bool number_integer(int64_t value) override { return Scalar(kNumber, std::to_string(value)); }
  bool number_unsigned(uint64_t value) override { return Scalar(kNumber, std::to_string(value)); }
  bool number_float(double, const std::string& text) override { return Scalar(kNumber, text); }
  bool string(std::string& value) override { return Scalar(kText, value); }
  bool binary(binary_t&) override { return false; }
  bool start_object(size_t) override { return Open(/*is_array=*/false); }
  bool start_array(size_t) override { return Open(/*is_array=*/true); }
  bool end_object() override { return Close(); }
  bool end_array() override { return Close(); }
  bool key(std::string& name) override {
    if (skipped_depth_ > 0) return true;
    const auto* wanted = std::get_if<std::string>(&steps_[open_.size() - 1]);
    is_key_on_path_ = wanted != nullptr && *wanted == name;
    return true;
  }
  bool parse_error(size_t, const std::string&, const nlohmann::json::exception&) override {
    return false;
  }

 private:
  using enum JsonField::Kind;

  struct Container {
    bool is_array = false;
    size_t next_index = 0;
  };

  // Called once for each value.
  bool EntersPath() {
    if (skipped_depth_ > 0) return false;
    if (open_.empty()) return true;
    if (!open_.back().is_array) return is_key_on_path_;
    const size_t index = open_.back().next_index++;
    const JsonPath::Step& step = steps_[open_.size() - 1];
    const auto* wanted = std::get_if<size_t>(&step);
    return wanted ? *wanted == index : std::holds_alternative<JsonPath::AnyElement>(step);
  }

  bool Scalar(JsonField::Kind kind, std::string_view text) {
    if (EntersPath() && open_.size() == steps_.size()) is_found_ = test_({kind, text});
    return !is_found_;
  }

  bool Open(bool is_array) {
    const bool is_on_path = EntersPath();
    if (is_on_path && open_.size() < steps_.size()) {
      open_.push_back({is_array});
      return true;
    }
    ++skipped_depth_;
    is_found_ = is_on_path && test_({kContainer, {}});
    return !is_found_;
  }

  bool Close() {
    if (skipped_depth_ > 0) {
      --skipped_depth_;
    } else {
      open_.pop_back();
    }
    return true;
  }

  const std::span<const JsonPath::Step> steps_;
  const JsonPath::Test& test_;
  // The containers along the path. Those within them that are off the path are only counted.
  std::vector<Container> open_;
  size_t skipped_depth_ = 0;
  bool is_key_on_path_ = false;
  bool is_found_ = false;
};

}  // namespace

Answer<JsonPath> JsonPath::Parse(std::string_view text) {
  JsonPath path;
  if (text == "$" || text.starts_with("$.") || text.starts_with("$[")) text.remove_prefix(1);
  while (!text.empty()) {
    auto step = TakeStep(text, path.steps_.empty());
    if (!step) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "the JSON path is not valid; write it like customer.id, items[0].sku, "
                    "items[*].sku or labels[\"app.name\"]");
    }
    path.steps_.push_back(std::move(*step));
  }
  return path;
}

bool JsonPath::AnyField(std::string_view document, const Test& test) const {
  FieldFinder finder(steps_, test);
  nlohmann::json::sax_parse(document, &finder);
  return finder.is_found();
}

}  // namespace weir::search
