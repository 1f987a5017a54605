// SPDX-License-Identifier: Apache-2.0
// What a feature adds to a controller. All its state is in the metadata, so it is a set of
// functions, of which it leaves out those that it does not need.
#pragma once

#include <span>
#include <vector>

#include "controller/decide/migration.h"
#include "controller/decide/restoration.h"
#include "controller/service/admin_calls.h"
#include "controller/service/findings.h"

namespace weir::service {

struct ControllerCore;

struct Feature {
  // They submit the feature's commands (decide::FeatureCommand).
  host::Methods (*methods)(const ControllerCore& core) = nullptr;
  FindProblems find_problems = nullptr;
  decide::RecordRestorer restorer = {};
  decide::FeatureMigration migrate = nullptr;
};

using Features = std::span<const Feature>;

// What it points to outlives the methods.
struct ControllerCore {
  const AdminCalls* calls;
  host::Random* random;
  Features features;
};

inline std::vector<FindProblems> FindersOf(Features features) {
  std::vector<FindProblems> finders;
  for (const Feature& each : features) {
    if (each.find_problems != nullptr) finders.push_back(each.find_problems);
  }
  return finders;
}

inline std::vector<decide::RecordRestorer> RestorersOf(Features features) {
  std::vector<decide::RecordRestorer> restorers;
  for (const Feature& each : features) {
    if (each.restorer.restore != nullptr) restorers.push_back(each.restorer);
  }
  return restorers;
}

inline std::vector<decide::FeatureMigration> MigrationsOf(Features features) {
  std::vector<decide::FeatureMigration> migrations;
  for (const Feature& each : features) {
    if (each.migrate != nullptr) migrations.push_back(each.migrate);
  }
  return migrations;
}

}  // namespace weir::service
