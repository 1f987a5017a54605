// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/report.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iomanip>
#include <sstream>

#include "cli/words/quantity.h"
#include "common/base/strings.h"

namespace weir::cli {
namespace {

struct Percentile {
  const char* key;
  const char* title;
  int permille;
};
constexpr std::array<Percentile, 7> kPercentiles = {{{"min", "min", 0},
                                                     {"p50", "p50", 500},
                                                     {"p90", "p90", 900},
                                                     {"p95", "p95", 950},
                                                     {"p99", "p99", 990},
                                                     {"p999", "p99.9", 999},
                                                     {"max", "max", 1000}}};

constexpr int kLabelWidth = 10;
constexpr int64_t kBarCells = 40;
constexpr int64_t kRows = 4;

double Ms(Duration duration) { return std::chrono::duration<double, std::milli>(duration).count(); }

int64_t PerSecond(int64_t amount, Duration within) {
  return within > Duration() ? std::llround(static_cast<double>(amount) * 1000 / Ms(within)) : 0;
}

std::string Repeated(std::string_view text, int64_t times) {
  std::string all;
  while (times-- > 0) all += text;
  return all;
}

// Rounded up: what is not nothing can be seen.
int64_t EighthsOf(int64_t value, int64_t most, int64_t cells) {
  return most == 0 ? 0 : (value * cells * 8 + most - 1) / most;
}

void PlotBands(std::ostream& out, const Latencies& latencies, const Terminal& terminal) {
  constexpr std::array kParts = {" ", "▏", "▎", "▍", "▌", "▋", "▊", "▉"};
  const auto bands = latencies.Bands();
  const int64_t most = std::ranges::max(bands, {}, &Latencies::Band::count).count;
  for (const auto& [up_to, count] : bands) {
    const int64_t eighths = EighthsOf(count, most, kBarCells);
    const std::string bar = Repeated("█", eighths / 8) + kParts[static_cast<size_t>(eighths % 8)];
    out << std::setw(kLabelWidth) << "<= " + FormatDuration(up_to) << " │"
        << terminal.Painted(Colour::kCyan, bar) << Repeated(" ", kBarCells - eighths / 8)
        << std::fixed << std::setprecision(1) << std::setw(6)
        << 100 * static_cast<double>(count) / static_cast<double>(latencies.count()) << "%  "
        << count << '\n';
  }
}

void PlotColumns(std::ostream& out, const std::vector<int64_t>& values, const std::string& top,
                 Duration each, const Terminal& terminal) {
  constexpr std::array kParts = {" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  const int64_t most = std::ranges::max(values);
  for (int64_t row = kRows - 1; row >= 0; --row) {
    std::string line;
    for (int64_t value : values) {
      line += kParts[static_cast<size_t>(
          std::clamp<int64_t>(EighthsOf(value, most, kRows) - row * 8, 0, 8))];
    }
    line = TrimmedRight(line, " ");
    out << std::setw(kLabelWidth) << (row == kRows - 1 ? top : "") << " │"
        << terminal.Painted(Colour::kCyan, line) << '\n';
  }
  out << std::setw(kLabelWidth) << 0 << " └" << Repeated("─", std::ssize(values)) << '\n'
      << std::setw(kLabelWidth + 2 + static_cast<int>(values.size()))
      << FormatDuration(each * std::ssize(values)) << '\n';
}

void PlotCourse(std::ostream& out, const Measurement& measured, const Terminal& terminal) {
  std::vector<int64_t> rates;
  std::vector<int64_t> longest;
  for (const Measurement::Slice& slice : measured.slices) {
    rates.push_back(PerSecond(slice.records, measured.slice_length));
    longest.push_back(slice.longest.count());
  }
  // The run ended within the last: it would look like a slump.
  rates.pop_back();
  out << '\n' << terminal.Painted(Colour::kBold, "Records a second") << '\n';
  PlotColumns(out, rates, std::to_string(std::ranges::max(rates)), measured.slice_length, terminal);
  out << terminal.Painted(Colour::kBold, "Longest latency") << '\n';
  PlotColumns(out, longest, FormatDuration(measured.latencies.longest()), measured.slice_length,
              terminal);
}

}  // namespace

Json ReportOf(const Measurement& measured) {
  Json percentiles;
  for (const Percentile& each : kPercentiles) {
    percentiles[each.key] =
        measured.records == 0 ? Json() : Json(Ms(measured.latencies.Permille(each.permille)));
  }
  Json histogram = Json::array();
  for (const auto& [up_to, count] : measured.latencies.Bands())
    histogram.push_back({{"up_to_ms", Ms(up_to)}, {"count", count}});
  Json timeline = Json::array();
  for (const auto& [records, longest] : measured.slices) {
    timeline.push_back({{"from_ms", Ms(measured.slice_length * std::ssize(timeline))},
                        {"records", records},
                        {"longest_ms", Ms(longest)}});
  }
  return {{"records", measured.records},
          {"bytes", measured.bytes},
          {"seconds", Ms(measured.elapsed) / 1000},
          {"records_per_second", PerSecond(measured.records, measured.elapsed)},
          {"bytes_per_second", PerSecond(measured.bytes, measured.elapsed)},
          {"latency_ms", percentiles},
          {"histogram", histogram},
          {"timeline", timeline}};
}

std::string PlottedReport(const Measurement& measured, const std::string& latency,
                          const Terminal& terminal) {
  if (measured.records == 0) return "";
  std::ostringstream out;
  out << measured.records << " records, " << FormatBytes(measured.bytes) << " in "
      << FormatDuration(measured.elapsed) << ": " << PerSecond(measured.records, measured.elapsed)
      << " records/s, " << FormatBytes(PerSecond(measured.bytes, measured.elapsed)) << "/s\n\n"
      << terminal.Painted(Colour::kBold, "Latency, " + latency) << '\n';
  for (const Percentile& each : kPercentiles) out << std::setw(kLabelWidth) << each.title;
  out << '\n';
  for (const Percentile& each : kPercentiles)
    out << std::setw(kLabelWidth) << FormatDuration(measured.latencies.Permille(each.permille));
  PlotBands(out << "\n\n", measured.latencies, terminal);
  if (measured.slices.size() >= 8) PlotCourse(out, measured, terminal);
  return out.str();
}

}  // namespace weir::cli
