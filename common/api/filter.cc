// SPDX-License-Identifier: Apache-2.0
#include "common/api/filter.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/api/comparison.h"
#include "common/base/excerpt.h"

namespace weir::api {
namespace {

using google::protobuf::Message;

constexpr size_t kBytesMax = 2'000;
constexpr int kDepthMax = 16;
constexpr std::string_view kBlanks = " \t\r\n";
constexpr std::string_view kWordEnds = " \t\r\n()<>=!:\"'";

// The longer of two that begin alike comes first.
constexpr std::pair<std::string_view, Comparator> kComparators[] = {
    {"<=", Comparator::kAtMost}, {">=", Comparator::kAtLeast},      {"!=", Comparator::kUnequal},
    {"<", Comparator::kLess},    {">", Comparator::kGreater},       {"=", Comparator::kEqual},
    {":", Comparator::kHas},     {"~", Comparator::kEqualInAnyCase}};

class Parser {
 public:
  Parser(const google::protobuf::Descriptor* type, std::string_view text)
      : type_(type), rest_(text) {
    Skip(0);
  }

  Answer<Filter> Whole() {
    if (rest_.empty()) return [](const Message&) { return true; };
    auto filter = AllOf(0);
    return !filter || rest_.empty() ? filter : Expected("AND or OR");
  }

 private:
  Answer<Filter> AllOf(int depth) {
    auto parts = Joined("AND", [&] { return AnyOf(depth); });
    if (!parts) return std::unexpected(parts.error());
    return [parts = *std::move(parts)](const Message& message) {
      return std::ranges::all_of(parts, [&](const Filter& part) { return part(message); });
    };
  }

  Answer<Filter> AnyOf(int depth) {
    auto parts = Joined("OR", [&] { return Term(depth); });
    if (!parts) return std::unexpected(parts.error());
    return [parts = *std::move(parts)](const Message& message) {
      return std::ranges::any_of(parts, [&](const Filter& part) { return part(message); });
    };
  }

  Answer<std::vector<Filter>> Joined(std::string_view by,
                                     const std::function<Answer<Filter>()>& next) {
    std::vector<Filter> parts;
    do {
      auto part = next();
      if (!part) return std::unexpected(part.error());
      parts.push_back(*std::move(part));
    } while (TakeWord(by));
    return parts;
  }

  Answer<Filter> Term(int depth) {
    if (depth > kDepthMax) return Expected("no more than " + std::to_string(kDepthMax) + " levels");
    if (TakeWord("NOT") || Take("-")) {
      auto denied = Term(depth + 1);
      if (!denied) return denied;
      return std::not_fn(*std::move(denied));
    }
    if (!Take("(")) return Restriction();
    auto inner = AllOf(depth + 1);
    return !inner || Take(")") ? inner : Expected("AND, OR or )");
  }

  Answer<Filter> Restriction() {
    // A value without quotes may contain a tilde, and a field's name may not.
    const std::string_view field = Word().substr(0, Word().find('~'));
    if (field.empty()) return Expected("the name of a field");
    const auto path = PathIn(type_, field);
    if (!path) return std::unexpected(path.error());
    Take(field);
    for (const auto& [sign, comparator] : kComparators) {
      if (!Take(sign)) continue;
      const auto value = Value();
      if (!value) return std::unexpected(value.error());
      return Comparison(*path, comparator, *value);
    }
    return Expected("one of = != < <= > >= : ~");
  }

  Answer<std::string> Value() {
    std::string value(Word());
    if (!value.empty() && Take(value)) return value;
    if (!rest_.starts_with('"') && !rest_.starts_with('\'')) return Expected("a value");
    for (size_t at = 1; at < rest_.size(); ++at) {
      if (rest_[at] == rest_.front()) {
        Skip(at + 1);
        return value;
      }
      if (rest_[at] == '\\' && at + 1 < rest_.size()) ++at;
      value += rest_[at];
    }
    return Expected("a quote that is closed");
  }

  std::string_view Word() const { return rest_.substr(0, rest_.find_first_of(kWordEnds)); }
  bool TakeWord(std::string_view word) { return Word() == word && Take(word); }
  bool Take(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    Skip(text.size());
    return true;
  }
  // And the blanks that follow.
  void Skip(size_t bytes) {
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(kBlanks, bytes)));
  }

  std::unexpected<Refusal> Expected(const std::string& what) const {
    return Refuse(
        ErrorCode::kInvalidRequest,
        "expected " + what + " at " + (rest_.empty() ? "the end" : "'" + Excerpt(rest_, 40) + "'"));
  }

  const google::protobuf::Descriptor* const type_;
  std::string_view rest_;
};

}  // namespace

Answer<Filter> ParseFilter(const google::protobuf::Descriptor* type, std::string_view text) {
  if (text.size() > kBytesMax) {
    return Refuse(ErrorCode::kInvalidRequest, "filter: it has " + std::to_string(text.size()) +
                                                  " bytes, and " + std::to_string(kBytesMax) +
                                                  " are the most");
  }
  auto filter = Parser(type, text).Whole();
  if (!filter) filter.error().message.insert(0, "filter: ");
  return filter;
}

}  // namespace weir::api
