// SPDX-License-Identifier: Apache-2.0
// Members of a share group and leaders of its partitions, as tests play them.
#pragma once

#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/coordinator/group/groups_fixture.h"

namespace weir::coordinator::share {

class ShareTest : public group::GroupsTest {
 protected:
  using Pages = std::map<int64_t, std::string>;
  // What a load returns, over all its responses.
  struct Loaded {
    std::optional<Progress> progress;
    Pages pages;
    bool operator==(const Loaded&) const = default;
  };

  static Heartbeat Joining(MemberId member, std::set<std::string> topics = {"orders"}) {
    return {.member = std::move(member), .topics = std::move(topics)};
  }
  static Heartbeat After(const group::Reconciled& last) { return {last.member, last.epoch}; }
  static Heartbeat Leaving(MemberId member) { return {std::move(member), -1}; }

  static Progress ProgressTo(int64_t frontier) { return {Offset(0), Offset(frontier)}; }
  LoadState LoadBy(const Writer& writer) const { return {Orders(0), writer, true}; }
  WriteState WriteBy(const Writer& writer, int64_t sequence, int64_t frontier,
                     std::vector<Page> pages = {}) const {
    return {Orders(0), writer, sequence, ProgressTo(frontier), std::move(pages)};
  }
  static AlterOffsets ResetTo(int64_t offset) { return {{{{"orders", 0}, Offset(offset)}}}; }

  Loaded LoadAll(const Writer& writer) {
    Loaded stored;
    LoadState load = LoadBy(writer);
    do {
      const LoadedState part = Ask(load);
      stored.progress = part.progress;
      for (const auto& [index, records] : part.pages) stored.pages[index] = records;
      load.first_page = part.next_page;
    } while (load.first_page > 0);
    return stored;
  }

  // Leaders follow each other and an operator resets the offset, while the network loses requests
  // and delivers old ones again. Returns what went wrong, or nothing.
  std::string FaultAmongDelayedRequests(uint32_t seed) {
    std::mt19937 random(seed);
    Writer writer{LeaderEpoch(0), 1};
    int64_t sequence = 0;
    Loaded expected = LoadAll(writer);
    std::vector<group::Command> old = {LoadBy(writer)};
    for (int64_t step = 1; step <= 200; ++step) {
      const auto choice = random() % 10;
      if (choice < 4) {
        const Page page{static_cast<int64_t>(random() % 4), std::string(random() % 3, 'x')};
        // The first attempt is lost for now.
        old.emplace_back(WriteBy(writer, ++sequence, step, {page}));
        old.emplace_back(WriteBy(writer, ++sequence, step, {page}));
        if (Try(old.back()) != "NONE") return "the writer was refused";
        expected.progress = ProgressTo(step);
        expected.pages[page.index] = page.records;
        if (page.records.empty()) expected.pages.erase(page.index);
        continue;
      }
      if (choice == 4) {
        Ask(ResetTo(step));
        expected = {Progress{Offset(step), Offset(step)}};
      }
      if (choice == 5) FailOver();
      Pass(group::seconds(1));
      const State before = state_;
      Send(old[random() % old.size()]);
      if (state_ != before) return "an old request has changed the state";
      if (choice > 6) continue;
      writer = choice == 6 ? Writer{LeaderEpoch(writer.leader_epoch.value() + 1), 1}
                           : Writer{writer.leader_epoch, writer.load_number + 1};
      sequence = 0;
      old.emplace_back(LoadBy(writer));
      if (LoadAll(writer) != expected) return "a load does not return what was confirmed";
    }
    return "";
  }
};

}  // namespace weir::coordinator::share
