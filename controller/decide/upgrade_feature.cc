// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/levels.h"

namespace weir::decide {
namespace {

using metadata::FeatureRange;

// What a process can do, of which its range says so; null: it names none.
std::string Ability(const FeatureRange* range, const UpgradeFeature& command) {
  std::string not_this = ", not level " + std::to_string(command.level);
  if (!range) return " does not know feature '" + command.name + "'";
  return " supports levels " + std::to_string(range->min_level) + " to " +
         std::to_string(range->max_level) + " of feature '" + command.name + "'" + not_this;
}

Refusal Failed(std::string why) { return {ErrorCode::kFeatureUpdateFailed, std::move(why)}; }

Answer<void> CheckLevel(const UpgradeFeature& command, int32_t held) {
  const FeatureRange* ours = RangeNamed(command.supported, command.name);
  if (!ours && held == 0) {
    std::string names;
    for (const FeatureRange& range : command.supported) names += " '" + range.name + "'";
    return std::unexpected(
        Failed("there is no feature '" + command.name + "'; the features are" + names));
  }
  if (command.level < held) {
    return std::unexpected(Failed("feature '" + command.name + "' is at level " +
                                  std::to_string(held) + ", and cannot go back to " +
                                  std::to_string(command.level) +
                                  ": what was written since then, older processes cannot read"));
  }
  if (!Includes(ours, command.level)) {
    return std::unexpected(Failed("a controller" + Ability(ours, command) +
                                  ": start a newer version on all controllers first"));
  }
  return {};
}

// Each of them reads the log. One that did not know the level would stop at its first record, and
// at each start again.
Answer<void> CheckReaders(const metadata::Image& tip, const UpgradeFeature& command) {
  for (const Reader& reader : ReadersOf(tip, command.name, command.others)) {
    if (Includes(reader.range, command.level)) continue;
    std::string why = reader.answers
                          ? Ability(reader.range, command) + ": start a newer version of it first"
                          : " does not answer what it supports: start it first";
    return std::unexpected(Failed(reader.words + why + ", or remove it" +
                                  (reader.is_controller ? " from the quorum" : "")));
  }
  return {};
}

}  // namespace

Decision Decide(const metadata::Image& tip, const UpgradeFeature& command, Now) {
  const int32_t* level = tip.features.Find(command.name);
  int32_t held = level ? *level : 0;
  // A level that is in force stays lawful, whoever asks.
  if (level && command.level == held) return {std::nullopt, Decided{}};
  if (auto fits = CheckLevel(command, held); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  if (auto fit = CheckReaders(tip, command); !fit) {
    return {std::nullopt, std::unexpected(fit.error())};
  }
  Draft draft(tip);
  draft.Add(metadata::ToFeatureRecord(command.name, command.level));
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
