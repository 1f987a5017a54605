// SPDX-License-Identifier: Apache-2.0
// Commands for several topics. A word is a name, a pattern with * or ?, or a list of those with
// commas. A pattern matches a name that begins with _ only if it begins so too.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "cli/command/cluster.h"

namespace weir::cli {

inline constexpr char kTopicsHelp[] = "Topics, or patterns such as 'orders-*'";
inline constexpr char kTopicListHelp[] =
    "A topic, a pattern such as 'orders-*', or several with commas";

class TopicMatcher {
 public:
  explicit TopicMatcher(const std::vector<std::string>& words);
  bool Matches(const std::string& topic) const;

 private:
  std::set<std::string> names_;
  std::set<std::string> patterns_;
};

enum class TopicUse : uint8_t { kRead, kChange };

// Each name once. A pattern that matches nothing is an error. For a change, so is a bare *, because
// an unset variable leaves that of "$PREFIX*", and no pattern matches an internal topic.
host::Task<client::Outcome<std::vector<std::string>>> SelectTopics(
    Cluster& cluster, std::vector<std::string> words, TopicUse use = TopicUse::kChange);

// Unless the words are one name, people get a heading for each topic, and programs one list whose
// items name their topics. A failure does not stop the other topics.
using TopicCommand = std::function<host::Task<int>(Cluster&, Common, std::string)>;
host::Task<int> ForEachTopic(Cluster& cluster, Common common, std::vector<std::string> words,
                             TopicCommand command, TopicUse use = TopicUse::kChange);

}  // namespace weir::cli
