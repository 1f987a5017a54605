// SPDX-License-Identifier: Apache-2.0
#include "controller/features/routes/core/cycles.h"

#include <deque>
#include <map>
#include <string_view>
#include <vector>

namespace weir::decide {

std::optional<std::string> FindCycle(const metadata::Image& image, const metadata::Route& added) {
  std::map<std::string_view, std::vector<const metadata::Route*>> by_source;
  for (const auto& [name, route] : image.routes) by_source[route.source].push_back(&route);

  // A breadth-first search, which notes the route by which it first reached each topic.
  std::map<std::string_view, const metadata::Route*> reached_by;
  std::deque<const metadata::Route*> pending = {&added};
  auto reach = [&](std::string_view topic) {
    if (!reached_by.emplace(topic, pending.front()).second) return;
    const auto next = by_source.find(topic);
    if (next == by_source.end()) return;
    pending.insert(pending.end(), next->second.begin(), next->second.end());
  };
  for (; !pending.empty() && !reached_by.contains(added.source); pending.pop_front()) {
    const metadata::Route& route = *pending.front();
    for (const metadata::RouteRule& rule : route.rules) reach(rule.target);
    if (!route.invalid_target.empty()) reach(route.invalid_target);
  }
  if (!reached_by.contains(added.source)) return std::nullopt;

  std::string steps;
  std::string topic = added.source;
  do {
    const metadata::Route& route = *reached_by.at(topic);
    steps.insert(0, " -> " + topic + " (route " + route.name + ")");
    topic = route.source;
  } while (topic != added.source);
  return added.source + steps;
}

}  // namespace weir::decide
