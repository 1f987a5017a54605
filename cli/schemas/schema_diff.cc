// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_diff.h"

#include <algorithm>
#include <span>
#include <sstream>
#include <tuple>

#include "cli/output/listing.h"
#include "cli/schemas/schema_words.h"
#include "common/base/strings.h"
#include "common/schema/schema_json.h"

namespace weir::cli {
namespace {

using Lines = std::span<const std::string>;

constexpr size_t kContextLines = 3;
// The search takes memory in the square of the edits. Beyond this many, all lines are replaced.
constexpr int kEditsMax = 2000;

// A registry reorders members, which is no difference. The name comes first, to show in context.
Json InFixedOrder(const Json& json) {
  Json ordered = json.is_structured() ? Json(json.type()) : json;
  if (json.is_array()) {
    for (const Json& element : json) ordered.push_back(InFixedOrder(element));
  } else if (json.is_object()) {
    std::vector<std::tuple<bool, bool, std::string>> names;
    for (const auto& member : json.items()) {
      names.emplace_back(member.key() != "name", member.key() != "type", member.key());
    }
    std::ranges::sort(names);
    for (const auto& each : names) {
      const std::string& name = std::get<std::string>(each);
      ordered[name] = InFixedOrder(json.at(name));
    }
  }
  return ordered;
}

std::string Comparable(const std::string& text) {
  const auto json = schema::ParseJson(text);
  return json ? Dumped(InFixedOrder(*json)) : text;
}

// For each number of edits d, how far into `before` each diagonal from -d to d gets.
class Reach {
 public:
  int At(int edits, int diagonal) const {
    return rows_[static_cast<size_t>(edits)][static_cast<size_t>(diagonal + edits)];
  }
  bool EndsWithInsertion(int edits, int diagonal) const {
    return diagonal == -edits ||
           (diagonal != edits && At(edits - 1, diagonal - 1) < At(edits - 1, diagonal + 1));
  }
  // The position right after the last edit.
  int StartOf(int edits, int diagonal) const {
    if (edits == 0) return 0;
    return EndsWithInsertion(edits, diagonal) ? At(edits - 1, diagonal + 1)
                                              : At(edits - 1, diagonal - 1) + 1;
  }
  void AddRow() { rows_.emplace_back(); }
  void Add(int position) { rows_.back().push_back(position); }

 private:
  std::vector<std::vector<int>> rows_;
};

std::string TracedBack(const Reach& reach, int edits, int diagonal) {
  std::string marks;
  for (; edits >= 0; --edits) {
    marks.append(static_cast<size_t>(reach.At(edits, diagonal) - reach.StartOf(edits, diagonal)),
                 ' ');
    if (edits == 0) break;
    const bool is_insertion = reach.EndsWithInsertion(edits, diagonal);
    marks += is_insertion ? '+' : '-';
    diagonal += is_insertion ? 1 : -1;
  }
  std::ranges::reverse(marks);
  return marks;
}

// One of ' ', '-' and '+' for each line, by Myers's "An O(ND) Difference Algorithm".
std::string EditScript(Lines before, Lines after) {
  Reach reach;
  for (int edits = 0; edits <= kEditsMax; ++edits) {
    reach.AddRow();
    for (int diagonal = -edits; diagonal <= edits; ++diagonal) {
      const bool is_reachable = (diagonal + edits) % 2 == 0;
      auto x = static_cast<size_t>(is_reachable ? reach.StartOf(edits, diagonal) : 0);
      auto y = static_cast<size_t>(static_cast<int>(x) - diagonal);
      while (is_reachable && x < before.size() && y < after.size() && before[x] == after[y]) {
        ++x;
        ++y;
      }
      reach.Add(static_cast<int>(x));
      if (is_reachable && x == before.size() && y == after.size()) {
        return TracedBack(reach, edits, diagonal);
      }
    }
  }
  return std::string(before.size(), '-') + std::string(after.size(), '+');
}

// The end of the hunk whose first change is at `change`.
size_t HunkEnd(const std::string& marks, size_t change) {
  const size_t gap = marks.find(std::string(2 * kContextLines + 1, ' '), change);
  const size_t end = gap != std::string::npos ? gap : marks.find_last_not_of(' ') + 1;
  return std::min(end + kContextLines, marks.size());
}

// `other` is the mark of the lines that only the other side has.
std::string HunkRange(size_t first, std::string_view marks, char other) {
  const size_t count = marks.size() - static_cast<size_t>(std::ranges::count(marks, other));
  return std::to_string(count == 0 ? first : first + 1) + "," + std::to_string(count);
}

}  // namespace

std::vector<std::string> ComparableLines(const weir::admin::v1::Schema& schema) {
  std::vector<std::string> lines;
  const auto add = [&](const std::string& text) {
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) {
      lines.emplace_back(TrimmedRight(line));
    }
  };
  add(Comparable(schema.text()));
  for (const auto& reference : schema.references()) add("reference: " + WordOf(reference));
  if (!schema.metadata().empty()) add("metadata: " + Comparable(schema.metadata()));
  if (!schema.rule_set().empty()) add("rule set: " + Comparable(schema.rule_set()));
  return lines;
}

std::vector<std::string> UnifiedDiff(const std::vector<std::string>& before,
                                     const std::vector<std::string>& after) {
  const std::string marks = EditScript(before, after);
  std::vector<std::string> lines;
  size_t done = 0;
  size_t x = 0;
  size_t y = 0;
  for (size_t change = 0; (change = marks.find_first_not_of(' ', done)) != std::string::npos;) {
    const size_t begin = change - std::min(change, kContextLines);
    x += begin - done;
    y += begin - done;
    done = HunkEnd(marks, change);
    const std::string_view hunk = std::string_view(marks).substr(begin, done - begin);
    lines.push_back("@@ -" + HunkRange(x, hunk, '+') + " +" + HunkRange(y, hunk, '-') + " @@");
    for (const char mark : hunk) {
      lines.push_back(mark + (mark == '+' ? after[y] : before[x]));
      if (mark != '+') ++x;
      if (mark != '-') ++y;
    }
  }
  return lines;
}

}  // namespace weir::cli
