// SPDX-License-Identifier: Apache-2.0
// The ledger for real clusters: judges the history that tests/blackbox/combined/history.py writes
// to its standard input. Each line is a word and the fields of one struct, with "-" for nothing.
#include <iostream>
#include <optional>
#include <string>
#include <utility>

#include "tests/combined/ledger/ledger.h"

namespace weir::combined {
namespace {

// The elements of a braced list are evaluated in order, so they can be read from a stream.
std::string Word() {
  std::string word;
  std::cin >> word;
  return word;
}
std::optional<std::string> WordOrNothing() {
  std::string word = Word();
  return word == "-" ? std::nullopt : std::optional(std::move(word));
}
std::optional<size_t> Id() {
  return WordOrNothing().transform([](const std::string& word) { return std::stoul(word); });
}
int64_t Number() { return std::stoll(Word()); }
bool Flag() { return Number() != 0; }
WallTime Time() { return {static_cast<int64_t>(Id().value_or(kNever.ms))}; }
Period NextPeriod() { return {Time(), Time()}; }
TopicId NextTopic() { return TopicId(Uuid::FromRandom(Id().value(), 1)); }
PartitionId NextPartition() {
  return {NextTopic(), PartitionIndex(static_cast<int32_t>(Number()))};
}
Sighting NextSighting() { return {Id().value(), Word(), WordOrNothing()}; }

Record NextRecord() {
  const auto offset_of = [](size_t number) { return Offset(static_cast<int64_t>(number)); };
  return {NextPartition(), Word(), WordOrNothing(), Id(),   Time(), Id().transform(offset_of),
          Time(),          Flag(), Flag(),          Flag(), Id()};
}

Read NextRead() {
  Read read{NextPartition(), Time(), Time(), Offset(Number()), Flag()};
  for (int64_t left = Number(); left > 0; --left) {
    const Offset offset(Number());
    read.records[offset] = NextSighting();
  }
  return read;
}

Restore NextRestore() {
  Restore restore{.at = Time(),
                  .backed_up_at = Time(),
                  .keeps_routes_exact = Flag(),
                  .has_current_groups = Flag(),
                  .due_until = Time()};
  for (int64_t left = Number(); left > 0; --left) {
    const PartitionId partition = NextPartition();
    restore.tiered[partition] = {Offset(Number()), Time(), Flag(), Flag(), Time()};
  }
  return restore;
}

// False if it does not know the kind.
bool Add(const std::string& kind, History& history) {
  if (kind == "record") {
    history.records.push_back(NextRecord());
  } else if (kind == "transaction") {
    history.transactions.push_back({Flag(), Time(), Time()});
  } else if (kind == "read") {
    history.reads.push_back(NextRead());
  } else if (kind == "route_target_read") {
    history.route_target_reads.push_back(NextRead());
  } else if (kind == "dead_letter_read") {
    history.dead_letter_reads.push_back(NextRead());
  } else if (kind == "delivery") {
    history.deliveries.push_back(
        {NextSighting(), Time(), Time(), static_cast<Delivery::Verdict>(Number()), Time()});
  } else if (kind == "retention") {
    history.retentions.push_back({NextTopic(), Number(), NextPeriod()});
  } else if (kind == "compaction") {
    history.compactions.push_back({NextTopic(), Number(), NextPeriod()});
  } else if (kind == "trim") {
    history.trims.push_back({NextPartition(), Offset(Number()), NextPeriod(), Flag()});
  } else if (kind == "election") {
    history.elections.push_back({NextPartition(), Offset(Number()), NextPeriod()});
  } else if (kind == "purge") {
    history.purges.push_back(NextPeriod());
  } else if (kind == "upgraded") {
    history.upgraded_at = Time();
  } else if (kind == "restore") {
    history.restores.push_back(NextRestore());
  } else {
    return false;
  }
  return true;
}

int Judge() {
  History history;
  for (std::string kind; std::cin >> kind;) {
    if (Add(kind, history)) continue;
    std::cerr << "judge: a line begins with '" << kind << "', which is no part of a history\n";
    return 2;
  }
  const std::vector<std::string> violations = Violations(history);
  for (const std::string& line : violations) std::cout << line << '\n';
  return violations.empty() ? 0 : 1;
}

}  // namespace
}  // namespace weir::combined

int main() { return weir::combined::Judge(); }
