// SPDX-License-Identifier: Apache-2.0
// The series of one scrape. What is put under the same name and labels adds up: so shards come to a
// node, and partitions to a topic. Names, helps and the names of labels are literals.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/callback.h"
#include "common/telemetry/histogram.h"

namespace weir::telemetry {

using Labels = std::vector<std::pair<std::string_view, std::string>>;

// A count, a claim, or a time in seconds.
struct Figure {
  template <class Number>
  Figure(Number number) : value(static_cast<double>(number)) {}
  template <class Rep, class Period>
  Figure(std::chrono::duration<Rep, Period> time)
      : value(std::chrono::duration<double>(time).count()) {}

  double value;
};

class Sheet {
 public:
  void Counter(std::string_view name, std::string_view help, Figure figure,
               const Labels& labels = {});
  void Gauge(std::string_view name, std::string_view help, Figure figure,
             const Labels& labels = {});
  // Says that the series of `metric` with these labels is not exact and current, or is left out
  // because it is unknown. `kind` is that of a caveat of the admin API.
  void Caveat(std::string_view metric, std::string_view kind, Labels labels = {});
  // One with labels shows every other bucket, for there are several of it.
  void Latency(std::string_view name, std::string_view help, const Histogram& histogram,
               const Labels& labels = {});

  // In Prometheus' text format. Bytes of a label that are no UTF-8 stand there as %XX.
  std::string Text() const;

 private:
  enum class Kind { kCounter, kGauge, kLatency };
  struct Family {
    Kind kind;
    std::string_view help;
    std::map<Labels, double> figures = {};
    std::map<Labels, Histogram> histograms = {};
  };

  Family& FamilyOf(std::string_view name, Kind kind, std::string_view help);

  std::map<std::string_view, Family> families_;
};

enum class Detail { kTopics, kPartitions };

// Holds copies of what was counted, and writes them down on whatever thread.
using Reading = Callback<void(Sheet&, Detail)>;

}  // namespace weir::telemetry
