// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/assignors.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace weir::coordinator::group {
namespace {

PartitionId Nth(const TopicId& topic, size_t index) {
  return {topic, PartitionIndex(static_cast<int32_t>(index))};
}

// Subscribers by their places.
using Places = std::vector<size_t>;

std::map<TopicId, Places> ByTopic(const std::vector<Subscriber>& subscribers) {
  std::map<TopicId, Places> all;
  for (size_t i = 0; i < subscribers.size(); ++i) {
    for (const TopicId& topic : subscribers[i].topics) all[topic].push_back(i);
  }
  return all;
}

class Sharing {
 public:
  Sharing(const Layout& layout, std::vector<Subscriber>& all) : layout_(layout), all_(all) {}

  void Run() {
    DealOut(KeepWhatHolds());
    do {
      while (Level()) {
      }
    } while (BringNearer());
  }

 private:
  // How many partitions, and whose they are: the lightest first.
  using Loads = std::set<std::pair<size_t, size_t>>;
  struct Seat {
    Subscriber* holder;
    PartitionId partition;
  };

  Partitions KeepWhatHolds() {
    Partitions kept;
    for (Subscriber& each : all_) {
      std::erase_if(each.target, [&](const PartitionId& id) {
        const bool is_there = each.topics.contains(id.topic) &&
                              static_cast<size_t>(id.index.value()) < layout_.at(id.topic).size();
        return !is_there || !kept.insert(id).second;
      });
    }
    return kept;
  }

  // Topics that few can take come first.
  void DealOut(const Partitions& kept) {
    const auto by_topic = ByTopic(all_);
    std::set<std::pair<size_t, TopicId>> topics;
    for (const auto& [topic, places] : by_topic) topics.emplace(places.size(), topic);
    for (const auto& [count, topic] : topics) {
      Loads loads;
      for (size_t place : by_topic.at(topic)) loads.emplace(all_[place].target.size(), place);
      for (size_t i = 0; i < layout_.at(topic).size(); ++i) {
        if (kept.contains(Nth(topic, i))) continue;
        const auto [load, place] = loads.extract(loads.begin()).value();
        all_[place].target.insert(Nth(topic, i));
        loads.emplace(load + 1, place);
      }
    }
  }

  // The heaviest gives to the lightest that can take, for as long as that helps.
  bool Level() {
    Loads loads;
    for (size_t i = 0; i < all_.size(); ++i) loads.emplace(all_[i].target.size(), i);
    bool has_moved = false;
    while (!loads.empty()) {
      const auto [heavy, giver] = loads.extract(std::prev(loads.end())).value();
      for (auto at = loads.begin(); at != loads.end() && at->first + 1 < heavy; ++at) {
        if (!GiveOne(all_[giver], all_[at->second])) continue;
        const auto [light, taker] = loads.extract(at).value();
        loads.emplace(light + 1, taker);
        loads.emplace(heavy - 1, giver);
        has_moved = true;
        break;
      }
    }
    return has_moved;
  }

  // The topics take turns, lest one member get all of a busy one.
  bool GiveOne(Subscriber& giver, Subscriber& taker) {
    Partitions& held = giver.target;
    for (size_t tried = 0; tried < giver.topics.size(); ++tried) {
      auto next = held.upper_bound({last_given_, PartitionIndex::Max()});
      if (next == held.end()) next = held.begin();
      last_given_ = next->topic;
      if (!taker.topics.contains(next->topic)) continue;
      taker.target.insert(held.extract(next));
      return true;
    }
    return false;
  }

  const std::set<std::string>& RacksOf(const PartitionId& id) const {
    return layout_.at(id.topic)[static_cast<size_t>(id.index.value())];
  }

  // Two members swap where one of them comes nearer, and the other goes no further.
  bool BringNearer() {
    std::map<std::string, std::vector<Seat>> by_rack;
    for (Subscriber& each : all_) {
      for (const PartitionId& id : each.target) by_rack[each.rack].push_back({&each, id});
    }
    bool has_swapped = false;
    for (auto& [rack, seats] : by_rack) {
      // Each seat of another rack is offered once, so that a round is linear.
      std::map<std::string, size_t> offered;
      for (Seat& seat : seats) {
        if (RacksOf(seat.partition).contains(rack)) continue;
        has_swapped |= std::ranges::any_of(RacksOf(seat.partition), [&](const std::string& near) {
          const auto there = by_rack.find(near);
          return there != by_rack.end() && Swap(seat, there->second, offered[near]);
        });
      }
    }
    return has_swapped;
  }

  bool Swap(Seat& far, std::vector<Seat>& others, size_t& next) {
    while (next < others.size()) {
      Seat& other = others[next++];
      const auto& racks = RacksOf(other.partition);
      if (racks.contains(other.holder->rack) && !racks.contains(far.holder->rack)) continue;
      if (!far.holder->topics.contains(other.partition.topic)) continue;
      if (!other.holder->topics.contains(far.partition.topic)) continue;
      far.holder->target.insert(other.holder->target.extract(other.partition));
      other.holder->target.insert(far.holder->target.extract(far.partition));
      std::swap(far.partition, other.partition);
      return true;
    }
    return false;
  }

  const Layout& layout_;
  std::vector<Subscriber>& all_;
  TopicId last_given_;
};

// The subscribers as if `topics` were one, the first of them.
std::vector<Subscriber> AsOfOneTopic(const std::vector<Subscriber>& all, const Places& places,
                                     const std::set<TopicId>& topics, size_t count) {
  const TopicId& first = *topics.begin();
  std::vector<Subscriber> some;
  bool has_past = false;
  for (size_t place : places) {
    some.push_back({.topics = {first}, .rack = all[place].rack});
    for (const auto& [topic, index] : all[place].target) {
      if (topics.contains(topic)) some.back().target.insert({first, index});
    }
    has_past |= !some.back().target.empty();
  }
  for (size_t i = 0; i < count && !has_past; ++i) {
    some[i * some.size() / count].target.insert(Nth(first, i));
  }
  return some;
}

}  // namespace

void AssignUniformly(const Layout& layout, std::vector<Subscriber>& subscribers) {
  Sharing(layout, subscribers).Run();
}

void AssignRanges(const Layout& layout, std::vector<Subscriber>& subscribers) {
  std::map<std::pair<Places, size_t>, std::set<TopicId>> alike;
  for (const auto& [topic, places] : ByTopic(subscribers)) {
    alike[{places, layout.at(topic).size()}].insert(topic);
  }
  std::vector<Partitions> targets(subscribers.size());
  for (const auto& [shape, topics] : alike) {
    const auto& [places, count] = shape;
    std::vector<Subscriber> some = AsOfOneTopic(subscribers, places, topics, count);
    AssignUniformly(layout, some);
    for (size_t i = 0; i < some.size(); ++i) {
      for (const PartitionId& id : some[i].target) {
        for (const TopicId& topic : topics) targets[places[i]].insert({topic, id.index});
      }
    }
  }
  for (size_t i = 0; i < targets.size(); ++i) subscribers[i].target = std::move(targets[i]);
}

}  // namespace weir::coordinator::group
