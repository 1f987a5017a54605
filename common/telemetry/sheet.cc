// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/sheet.h"

#include <glog/logging.h>
#include <google/protobuf/stubs/common.h>
#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <limits>
#include <sstream>

#include "common/base/strings.h"

namespace weir::telemetry {
namespace {

// Clients choose the names of groups, and for one that is no UTF-8 Prometheus drops a whole scrape.
// Two that differ stay apart, unless one spells out the other: then they add up.
Labels Legible(Labels labels) {
  for (auto& [name, value] : labels) {
    if (!value.contains('\0') && google::protobuf::internal::IsStructurallyValidUTF8(value))
      continue;
    std::string spelt;
    for (char c : value) {
      const auto byte = static_cast<unsigned char>(c);
      if (byte > 0 && byte < 128) {
        spelt += c;
      } else {
        spelt += "%" + UpperHex({&c, 1});
      }
    }
    value = std::move(spelt);
  }
  return labels;
}

prometheus::ClientMetric& AddSeries(prometheus::MetricFamily& family, const Labels& labels) {
  prometheus::ClientMetric& series = family.metric.emplace_back();
  for (const auto& [name, value] : labels) series.label.push_back({std::string(name), value});
  return series;
}

prometheus::ClientMetric::Histogram Cumulated(const Histogram& histogram, bool is_coarse) {
  prometheus::ClientMetric::Histogram out;
  out.sample_sum = histogram.sum_seconds;
  for (size_t i = 0; i < Histogram::kBoundsUs.size(); ++i) {
    out.sample_count += histogram.counts[i];
    if (is_coarse && i % 2 == 0) continue;
    out.bucket.push_back({out.sample_count, static_cast<double>(Histogram::kBoundsUs[i]) / 1e6});
  }
  out.sample_count += histogram.counts.back();
  out.bucket.push_back({out.sample_count, std::numeric_limits<double>::infinity()});
  return out;
}

}  // namespace

Sheet::Family& Sheet::FamilyOf(std::string_view name, Kind kind, std::string_view help) {
  Family& family = families_.try_emplace(name, kind, help).first->second;
  CHECK(family.kind == kind) << name;
  return family;
}

void Sheet::Counter(std::string_view name, std::string_view help, Figure figure,
                    const Labels& labels) {
  FamilyOf(name, Kind::kCounter, help).figures[Legible(labels)] += figure.value;
}

void Sheet::Gauge(std::string_view name, std::string_view help, Figure figure,
                  const Labels& labels) {
  FamilyOf(name, Kind::kGauge, help).figures[Legible(labels)] += figure.value;
}

void Sheet::Caveat(std::string_view metric, std::string_view kind, Labels labels) {
  labels.emplace_back("metric", metric);
  labels.emplace_back("kind", kind);
  Gauge("weir_figure_caveat", "Above 0 while a series of another metric is not exact and current.",
        1, labels);
}

void Sheet::Latency(std::string_view name, std::string_view help, const Histogram& histogram,
                    const Labels& labels) {
  FamilyOf(name, Kind::kLatency, help).histograms[Legible(labels)] += histogram;
}

std::string Sheet::Text() const {
  using prometheus::MetricType;
  constexpr MetricType kTypes[] = {MetricType::Counter, MetricType::Gauge, MetricType::Histogram};
  std::ostringstream text;
  for (const auto& [name, family] : families_) {
    // One at a time: the library's series are large.
    std::vector<prometheus::MetricFamily> one = {
        {std::string(name), std::string(family.help), kTypes[static_cast<int>(family.kind)], {}}};
    for (const auto& [labels, figure] : family.figures) {
      prometheus::ClientMetric& series = AddSeries(one.front(), labels);
      series.counter.value = series.gauge.value = figure;
    }
    for (const auto& [labels, histogram] : family.histograms) {
      AddSeries(one.front(), labels).histogram = Cumulated(histogram, !labels.empty());
    }
    prometheus::TextSerializer().Serialize(text, one);
  }
  return std::move(text).str();
}

}  // namespace weir::telemetry
