// SPDX-License-Identifier: Apache-2.0
// Each script first follows the words that are typed down the tree, into `at`.
#include "cli/generate/completion.h"

#include "common/base/strings.h"

namespace weir::cli {
namespace {

using Words = std::vector<std::string>;

// In a way that all three shells read alike.
std::string Quoted(const std::string& text) {
  std::string quoted = "'";
  for (char c : text)
    quoted += c == '\'' || c == '\\' ? std::string("'\\") + c + "'" : std::string(1, c);
  return quoted + "'";
}

Words Patterns(const CommandTree& at, const Words& names) {
  Words patterns;
  for (const std::string& name : names) patterns.push_back(Quoted(at.path + " " + name));
  return patterns;
}

// What follows these is no command, as in `weir --profile dev`.
Words FlagsWithValue(const CommandTree& root) {
  Words names;
  for (const Parameter& flag : root.flags) {
    if (!flag.value.empty()) names.insert(names.end(), flag.names.begin(), flag.names.end());
  }
  return names;
}

Words ArgumentChoices(const CommandTree& at) {
  return at.arguments.empty() ? Words() : at.arguments.front().choices;
}

// How bash or zsh wants a word that it may offer.
using Offer = std::string (*)(const std::string& word, const std::string& help);

std::string FlagsOffered(const CommandTree& at, Offer offer) {
  Words words;
  for (const Parameter& flag : at.flags) words.push_back(offer(flag.names.back(), flag.help));
  return Joined(words, " ");
}

// Lines for bash and zsh alike: from `typed` and `current` to `offers`.
std::string Choosing(const CommandTree& root, Offer offer) {
  std::string steps;
  std::string places;
  std::string values;
  root.ForEach([&](const CommandTree& at) {
    Words words = ArgumentChoices(at);
    for (const CommandTree& next : at.commands) {
      steps +=
          "      " + Joined(Patterns(at, next.names), "|") + ") at=" + Quoted(next.path) + " ;;\n";
      words.push_back(offer(next.names.front(), next.help));
    }
    places += "    " + Quoted(at.path) + ") offers=(" + Joined(words, " ") + "); flags=(" +
              (&at == &root ? "" : FlagsOffered(at, offer)) + ") ;;\n";
    for (const Parameter& flag : at.flags) {
      if (flag.value.empty()) continue;
      values += "    " + Joined(Patterns(at, flag.names), "|") + ") offers=(" +
                Joined(flag.choices, " ") + ") ;;\n";
    }
  });
  std::string script = R"(  local at=weir last='' word
  local -a offers flags
  for word in "${typed[@]}"; do
    [[ $word == '=' ]] && continue
)";
  script +=
      "    case $last in " + Joined(FlagsWithValue(root), "|") + ") last=''; continue ;; esac\n";
  script += "    case \"$at $word\" in\n" + steps + "    esac\n    last=$word\n  done\n";
  script += "  case $at in\n" + places + "  esac\n";
  script +=
      R"(  [[ $current == -* ]] && offers=("${flags[@]}" )" + FlagsOffered(root, offer) + ")\n";
  return script + "  case \"$at $last\" in\n" + values + "  esac\n";
}

std::string FishFlag(const Parameter& flag) {
  std::string words;
  for (const std::string& name : flag.names) {
    words += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
  }
  if (!flag.value.empty())
    words += flag.choices.empty() ? " -r" : " -x -a " + Quoted(Joined(flag.choices, " "));
  return words + " -d " + Quoted(flag.help) + "\n";
}

}  // namespace

std::string BashCompletion(const CommandTree& root) {
  auto offer = [](const std::string& word, const std::string&) { return word; };
  std::string script = R"(# Made by: weir generate completion bash
_weir() {
  local current=${COMP_WORDS[COMP_CWORD]#=} typed=("${COMP_WORDS[@]:1:COMP_CWORD-1}")
)";
  script += Choosing(root, offer);
  return script + R"(  COMPREPLY=()
  for word in "${offers[@]}"; do
    if [[ $word == "$current"* ]]; then COMPREPLY+=("$word"); fi
  done
}
complete -o default -F _weir weir
)";
}

std::string ZshCompletion(const CommandTree& root) {
  auto offer = [](const std::string& word, const std::string& help) {
    return Quoted(word + ":" + help);
  };
  std::string script = R"(#compdef weir
# Made by: weir generate completion zsh
_weir() {
  local current=$PREFIX typed=("${(@)words[2,CURRENT-1]}")
  compset -P '--*=' && typed+=("${current%%=*}")
)";
  script += Choosing(root, offer);
  return script + R"(  if (( $#offers )); then _describe weir offers; else _files; fi
}
if [[ $funcstack[1] == _weir ]]; then _weir "$@"; else compdef _weir weir; fi
)";
}

std::string FishCompletion(const CommandTree& root) {
  std::string steps;
  std::string offers;
  root.ForEach([&](const CommandTree& at) {
    const std::string everywhere = "complete -c weir";
    const std::string here = everywhere + " -n " + Quoted("__weir_is_at " + at.path);
    for (const CommandTree& next : at.commands) {
      steps += "      case " + Joined(Patterns(at, next.names), " ") + "; set at " +
               Quoted(next.path) + "\n";
      offers += here + " -f -a " + next.names.front() + " -d " + Quoted(next.help) + "\n";
    }
    for (const std::string& choice : ArgumentChoices(at))
      offers += here + " -f -a " + choice + "\n";
    for (const Parameter& flag : at.flags)
      offers += (&at == &root ? everywhere : here) + FishFlag(flag);
  });
  std::string script = R"(# Made by: weir generate completion fish
function __weir_is_at
  set -l at weir
  set -l last
  for word in (commandline -opc)
)";
  script += "    if contains -- \"$last\" " + Joined(FlagsWithValue(root), " ") +
            "; set last; continue; end\n";
  script += "    switch \"$at $word\"\n" + steps + "    end\n    set last $word\n  end\n";
  return script + "  test $at = \"$argv\"\nend\n" + offers;
}

}  // namespace weir::cli
