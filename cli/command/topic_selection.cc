// SPDX-License-Identifier: Apache-2.0
#include "cli/command/topic_selection.h"

#include <fnmatch.h>

#include <algorithm>
#include <iostream>
#include <iterator>
#include <ranges>
#include <set>
#include <utility>

#include "cli/command/pages.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

std::vector<std::string> TopicWordsIn(const std::vector<std::string>& lists) {
  std::vector<std::string> words;
  for (const std::string& list : lists)
    std::ranges::move(flags::SplitAtCommas(list), std::back_inserter(words));
  return words;
}

bool IsTopicPattern(const std::string& word) {
  return word.find_first_of("*?") != std::string::npos;
}

bool MatchesPattern(const std::string& pattern, const std::string& topic) {
  return pattern.starts_with('_') == topic.starts_with('_') &&
         fnmatch(pattern.c_str(), topic.c_str(), 0) == 0;
}

void AddRowsOf(const std::string& topic, const Json& printed, Json& all) {
  if (printed.is_array()) {
    for (const Json& each : printed) AddRowsOf(topic, each, all);
    return;
  }
  all.push_back(Json::object({{"topic", topic}}));
  all.back().update(printed);
}

}  // namespace

TopicMatcher::TopicMatcher(const std::vector<std::string>& words) {
  for (const std::string& word : TopicWordsIn(words)) {
    (word.find_first_of("*?[\\") == std::string::npos ? names_ : patterns_).insert(word);
  }
}

bool TopicMatcher::Matches(const std::string& topic) const {
  return names_.contains(topic) || std::ranges::any_of(patterns_, [&](const std::string& pattern) {
           return MatchesPattern(pattern, topic);
         });
}

host::Task<client::Outcome<std::vector<std::string>>> SelectTopics(Cluster& cluster,
                                                                   std::vector<std::string> words,
                                                                   TopicUse use) {
  words = TopicWordsIn(words);
  const auto is_only_stars = [](const std::string& word) {
    return !word.empty() && word.find_first_not_of('*') == std::string::npos;
  };
  if (use == TopicUse::kChange && std::ranges::any_of(words, is_only_stars))
    co_return std::unexpected(client::Failure{
        .message = "* may come from an unset variable; to mean all topics, write '?*'"});
  client::Outcome<weir::admin::v1::ListTopicsResponse> listed;
  if (std::ranges::any_of(words, IsTopicPattern))
    listed = co_await AskAllPages<weir::admin::v1::ListTopicsResponse>(
        cluster, "Topics/ListTopics", weir::admin::v1::ListTopicsRequest());
  if (!listed) co_return std::unexpected(listed.error());
  std::vector<std::string> topics;
  for (const std::string& word : words) {
    if (!IsTopicPattern(word)) {
      topics.push_back(word);
      continue;
    }
    const size_t before = topics.size();
    for (const auto& each : listed->topics()) {
      std::string name = each.name().substr(each.name().find('/') + 1);
      if (use == TopicUse::kChange && name.starts_with("__")) continue;
      if (MatchesPattern(word, name)) topics.push_back(std::move(name));
    }
    if (topics.size() == before)
      co_return std::unexpected(
          client::Failure{.message = "no topic matches " + word + "; see weir topic list"});
  }
  std::set<std::string> seen;
  std::erase_if(topics, [&](const std::string& name) { return !seen.insert(name).second; });
  co_return topics;
}

host::Task<int> ForEachTopic(Cluster& cluster, Common common, std::vector<std::string> words,
                             TopicCommand command, TopicUse use) {
  const auto topics = co_await SelectTopics(cluster, words, use);
  if (!topics) co_return Complain(topics.error());
  if (words.size() == 1 && *topics == words)
    co_return co_await command(cluster, common, words.front());
  int code = kOk;
  Json all = Json::array();
  for (const std::string& topic : *topics) {
    if (!common.for_programs()) {
      if (&topic != topics->data()) std::cout << '\n';
      PrintHeading(topic);
    }
    Json printed = Json::array();
    Common collecting = common;
    collecting.collected = &printed;
    const int returned = co_await command(cluster, collecting, topic);
    code = std::max(code, returned);
    AddRowsOf(topic, printed, all);
  }
  if (common.for_programs()) PrintObject(common, all);
  co_return code;
}

}  // namespace weir::cli
