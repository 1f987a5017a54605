// SPDX-License-Identifier: Apache-2.0
// What is typed after `weir bench`, and the trial that it means. Pure.
#pragma once

#include <string>

#include "cli/bench/trial.h"

namespace weir::cli {

struct BenchOptions {
  Trial::Kind kind = Trial::Kind::kProduce;
  // Empty: one is made for the run, of so many partitions and replicas.
  std::string topic;
  int partitions = 6;
  int replicas = 0;
  // 0 and empty: not given.
  int64_t records = 0;
  std::string duration;
  std::string size = "1000";
  std::string rate = "0";
  std::string acks = "all";
  std::string compression = "none";
};

Result<Trial::Config> TrialOf(const BenchOptions& options);

}  // namespace weir::cli
