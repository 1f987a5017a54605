// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/yaml_tree.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <sstream>
#include <utility>

#include "common/base/concat.h"
#include "common/flags/values.h"
#include "common/text/utf8.h"

namespace weir::cli::manifest {
namespace {

using Shape = YamlNode::Shape;

constexpr std::string_view kNoBreakSpace = "\u00A0";
constexpr size_t kDepthMax = 100;
constexpr size_t kMapKeysMax = 10'000;
// yaml-cpp splits all that is within brackets into tokens before it reports the first value, and a
// token takes a hundred bytes. So the characters that begin one are counted first.
constexpr std::string_view kIndicators = "[{,:&*!?";
constexpr size_t kIndicatorsMax = 2'000'000;

// What yaml-cpp would misread without an error.
std::optional<std::string> FlawOf(std::string_view line) {
  const auto is_control = [](unsigned char c) { return std::iscntrl(c) != 0 && c != '\t'; };
  if (std::ranges::any_of(line, is_control)) return "this line has a control character: remove it";
  const size_t start = line.find_first_not_of(" \t");
  if (start == std::string_view::npos || line[start] == '#') return std::nullopt;
  if (line.substr(0, start).contains('\t')) return "this line is indented with a tab: use spaces";
  const size_t after_key = std::min(line.find(':'), line.size() - 1) + 1;
  if (line.substr(start).starts_with(kNoBreakSpace) ||
      line.substr(after_key).starts_with(kNoBreakSpace)) {
    return "this line has a no-break space: use an ordinary space";
  }
  return std::nullopt;
}

std::expected<std::string, Diagnostic> CleanText(const std::string& file,
                                                 std::string_view content) {
  std::istringstream lines{std::string(content)};
  std::string text;
  int number = 0;
  size_t indicators = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    // Files that were concatenated have a byte-order mark each.
    line.erase(0, line.size() - WithoutByteOrderMark(line).size());
    if (auto flaw = FlawOf(line)) return std::unexpected(Diagnostic{{file, number}, *flaw});
    indicators += std::ranges::count_if(line, [](char c) { return kIndicators.contains(c); });
    if (indicators > kIndicatorsMax) {
      return std::unexpected(
          Diagnostic{{file, number},
                     Concat("a file may have at most ", kIndicatorsMax, " of the characters ",
                            kIndicators, " together: split it into several files")});
    }
    // Only a blank line or a comment can still begin with a tab, which yaml-cpp trips over.
    const size_t start = std::min(line.find_first_not_of(" \t"), line.size());
    text += std::string(start, ' ') + line.substr(start) + '\n';
  }
  // Without this, yaml-cpp lets an unclosed quote swallow the rest of the file.
  return text + "---\n";
}

// An anchor may stand before the value. The line may be the whole file, so its end is not searched.
bool IsInFirstLine(std::string_view value, std::string_view text) {
  for (size_t at = 0; at < text.size() && text[at] != '\n'; ++at) {
    if (text.substr(at).starts_with(value)) return !value.contains('\n');
  }
  return false;
}

// Its bytes in memory.
size_t WeightOf(const YamlNode& node) {
  size_t weight = sizeof(node) + node.key.size() + node.text.size();
  for (const YamlNode& child : node.children) weight += WeightOf(child);
  return weight;
}

size_t DepthOf(const YamlNode& node) {
  size_t depth = 0;
  for (const YamlNode& child : node.children) depth = std::max(depth, 1 + DepthOf(child));
  return depth;
}

class TreeBuilder final : public YAML::EventHandler {
 public:
  TreeBuilder(std::string file, std::string_view text, size_t& expanded_bytes)
      : file_(std::move(file)), text_(text), expanded_bytes_(expanded_bytes) {}

  void OnDocumentStart(const YAML::Mark& mark) override {
    // yaml-cpp reports a stray comma as documents without end.
    if (mark.pos == document_start_) Reject(mark.line + 1, "this is not YAML: remove the comma");
    document_start_ = mark.pos;
    anchors_.clear();
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (Charge(mark.line + 1, sizeof(YamlNode))) Add({.line = mark.line + 1}, anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (mistake_) return;
    const int line = mark.line + 1;
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) return Reject(line, "an alias cannot be inside its own anchor");
    if (!CheckDepth(line, DepthOf(found->second)) || !Charge(line, WeightOf(found->second))) return;
    YamlNode copy = found->second;
    copy.line = line;
    Add(std::move(copy), YAML::NullAnchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    CheckTag(mark, tag);
    last_line_ = mark.line + 1;
    if (!Charge(last_line_, sizeof(YamlNode) + value.size())) return;
    if (tag == "?" && (value.starts_with("\u201C") || value.starts_with("\u2018"))) {
      Reject(last_line_, "this line has curly quotes: use straight ones");
    }
    // YAML joins the lines of a value with a space.
    const std::string_view rest =
        text_.substr(std::min(static_cast<size_t>(mark.pos), text_.size()));
    const bool is_item = !open_.empty() && open_.back().node.shape == Shape::kList;
    if (is_item && tag == "?" && value.contains(' ') && !IsInFirstLine(value, rest)) {
      Reject(last_line_ + 1,
             "this line continues the item above: add a dash or a comma, or put both in quotes");
    }
    Add({.shape = Shape::kScalar, .line = last_line_, .text = value, .is_plain = tag == "?"},
        anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    Open(Shape::kList, mark, tag, anchor);
  }
  void OnSequenceEnd() override { Close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    Open(Shape::kMap, mark, tag, anchor);
  }
  void OnMapEnd() override { Close(); }

  void Reject(int line, std::string message) {
    if (!mistake_) mistake_ = Diagnostic{{file_, line}, std::move(message)};
  }
  const std::optional<Diagnostic>& mistake() const { return mistake_; }
  int last_line() const { return last_line_; }
  std::vector<YamlNode> TakeDocuments() { return std::move(documents_); }

 private:
  struct Collection {
    YamlNode node;
    YAML::anchor_t anchor = YAML::NullAnchor;
    // It waits for its value.
    std::optional<YamlNode> key;
    std::map<std::string, int> key_lines;
    std::vector<YamlNode> merged;
  };

  void CheckTag(const YAML::Mark& mark, const std::string& tag) {
    if (tag.size() <= 1 || tag == "tag:yaml.org,2002:str") return;
    Reject(mark.line + 1, "tags are not supported: put a value that begins with ! in quotes");
  }

  // False after any mistake, so that nothing more is built.
  bool Charge(int line, size_t bytes) {
    if (mistake_) return false;
    expanded_bytes_ += bytes;
    if (expanded_bytes_ <= kExpandedBytesMax) return true;
    Reject(line, Concat("the manifests and their aliases expand to more than ",
                        kExpandedBytesMax >> 20, " MiB: apply them in parts"));
    return false;
  }

  bool CheckDepth(int line, size_t levels) {
    if (open_.size() + levels <= kDepthMax) return true;
    Reject(line, Concat("this is nested too deeply: the limit is ", kDepthMax, " levels"));
    return false;
  }

  void Open(Shape shape, const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor) {
    CheckTag(mark, tag);
    if (CheckDepth(mark.line + 1, 1)) Charge(mark.line + 1, sizeof(YamlNode));
    open_.push_back({.node = {.shape = shape, .line = mark.line + 1}, .anchor = anchor});
  }

  void Close() {
    Collection closed = std::move(open_.back());
    open_.pop_back();
    // A map's own keys take precedence, and then those that were merged first.
    for (YamlNode& member : closed.merged) {
      if (!closed.key_lines.try_emplace(member.key, member.line).second) continue;
      closed.node.children.push_back(std::move(member));
    }
    if (closed.key_lines.size() > kMapKeysMax) {
      Reject(closed.node.line, Concat("a map may have at most ", kMapKeysMax, " keys"));
    }
    Add(std::move(closed.node), closed.anchor);
  }

  void Add(YamlNode node, YAML::anchor_t anchor) {
    if (mistake_) return;
    if (anchor != YAML::NullAnchor) {
      if (!Charge(node.line, WeightOf(node))) return;
      anchors_[anchor] = node;
    }
    if (open_.empty()) {
      if (node.shape != Shape::kNull) documents_.push_back(std::move(node));
    } else if (open_.back().node.shape == Shape::kList) {
      open_.back().node.children.push_back(std::move(node));
    } else {
      AddToMap(open_.back(), std::move(node));
    }
  }

  void AddToMap(Collection& map, YamlNode node) {
    if (!map.key) {
      if (node.shape != Shape::kScalar) Reject(node.line, "a key must be text: put it in quotes");
      map.key = std::move(node);
      return;
    }
    const YamlNode key = std::move(*map.key);
    map.key.reset();
    node.line = key.line;
    if (key.is_plain && key.text == "<<") return Merge(map, std::move(node));
    if (const auto [first, is_new] = map.key_lines.try_emplace(key.text, key.line); !is_new) {
      return Reject(key.line, "the key " + flags::Printable(key.text) + " is already in line " +
                                  std::to_string(first->second) +
                                  (key.text == "kind" ? ": put a line --- between two objects"
                                                      : ": remove one of them"));
    }
    node.key = key.text;
    map.node.children.push_back(std::move(node));
  }

  void Merge(Collection& map, YamlNode value) {
    const bool is_list = value.shape == Shape::kList;
    for (YamlNode& source : is_list ? std::span(value.children) : std::span(&value, 1)) {
      if (source.shape != Shape::kMap) return Reject(value.line, "<< takes a map, as in <<: *base");
      std::ranges::move(source.children, std::back_inserter(map.merged));
    }
  }

  const std::string file_;
  const std::string_view text_;
  size_t& expanded_bytes_;
  std::vector<YamlNode> documents_;
  std::vector<Collection> open_;
  std::map<YAML::anchor_t, YamlNode> anchors_;
  std::optional<Diagnostic> mistake_;
  int document_start_ = -1;
  int last_line_ = 1;
};

std::string AdviceFor(const std::string& error) {
  if (error.starts_with(YAML::ErrorMsg::UNKNOWN_ANCHOR)) {
    return "this alias has no anchor in its document: put a value that begins with * in quotes, "
           "and objects that share an anchor into one list";
  }
  if (error == YAML::ErrorMsg::ALIAS_NOT_FOUND) return "put a value that begins with * in quotes";
  if (error.starts_with(YAML::ErrorMsg::INVALID_ESCAPE)) {
    return "a backslash in double quotes begins an escape: use single quotes";
  }
  return "this is not YAML (" + error +
         "): check the indentation, colons, brackets and quotes in this line and those before it";
}

}  // namespace

const YamlNode* YamlNode::Find(std::string_view member) const {
  const auto found = std::ranges::find(children, member, &YamlNode::key);
  return found == children.end() ? nullptr : &*found;
}

std::expected<std::vector<YamlNode>, Diagnostic> ParseYaml(const std::string& file,
                                                           std::string_view content,
                                                           size_t& expanded_bytes) {
  const auto text = CleanText(file, content);
  if (!text) return std::unexpected(text.error());
  std::istringstream input(*text);
  TreeBuilder builder(file, *text, expanded_bytes);
  try {
    YAML::Parser parser(input);
    while (!builder.mistake() && parser.HandleNextDocument(builder)) continue;
  } catch (const YAML::Exception& error) {
    const int last_line = std::max(1, static_cast<int>(std::ranges::count(*text, '\n')) - 1);
    if (error.msg == YAML::ErrorMsg::DOC_IN_SCALAR) {
      builder.Reject(builder.last_line(), "a quote in this line or a later one is not closed");
    } else {
      builder.Reject(std::clamp(error.mark.line + 1, 1, last_line), AdviceFor(error.msg));
    }
  }
  if (const auto& mistake = builder.mistake()) return std::unexpected(*mistake);
  return builder.TakeDocuments();
}

}  // namespace weir::cli::manifest
