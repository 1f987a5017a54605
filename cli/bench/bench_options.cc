// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/bench_options.h"

#include <algorithm>

#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

constexpr int64_t kRecordBytesMax = 100'000'000;
// Who names no end does not mean to fill the disks.
constexpr int64_t kUsualBytes = 1'000'000'000;
constexpr Duration kUsualDuration = std::chrono::seconds(10);

Result<double> RateOf(const std::string& text, int64_t record_bytes) {
  const auto amount = ParseBytes(text);
  const bool is_bytes = text.find_first_of("Bb") != std::string::npos;
  const double rate =
      static_cast<double>(amount.value_or(0)) / static_cast<double>(is_bytes ? record_bytes : 1);
  // What is rounded to nothing would mean no limit.
  if (text == "0" || (rate > 0 && rate <= 1e9)) return rate;
  return Fail(Error::Kind::kInvalid, "'" + text +
                                         "' is no rate: write records a second, as 500 or 20k; or "
                                         "bytes, as 5MB; or 0 for no limit");
}

}  // namespace

Result<Trial::Config> TrialOf(const BenchOptions& options) {
  const auto size = ParseBytes(options.size);
  if (!size) return std::unexpected(size.error());
  const int64_t least = options.kind == Trial::Kind::kEndToEnd ? sizeof(Trial::Stamp) : 1;
  if (*size < least || *size > kRecordBytesMax) {
    return Fail(Error::Kind::kInvalid, "--size takes " + FormatBytes(least) + " to " +
                                           FormatBytes(kRecordBytesMax) + ", not " + options.size);
  }
  const auto rate = RateOf(options.rate, *size);
  if (!rate) return std::unexpected(rate.error());
  Trial::Config config{.kind = options.kind,
                       .topic = options.topic,
                       .schedule = {.rate = *rate},
                       .record_bytes = static_cast<size_t>(*size),
                       .producer = {.acks = options.acks == "all" ? -1 : 1}};
  for (codec::Compression each : codec::kCompressions) {
    if (codec::NameOf(each) == options.compression) config.producer.compression = each;
  }
  if (options.records > 0) config.schedule.records = options.records;
  if (!options.duration.empty()) {
    const auto duration = ParseDuration(options.duration);
    if (!duration) return std::unexpected(duration.error());
    config.schedule.duration = *duration;
  } else if (options.records == 0) {
    config.schedule.duration = kUsualDuration;
    if (options.kind != Trial::Kind::kConsume) config.schedule.records = kUsualBytes / *size;
  }
  return config;
}

}  // namespace weir::cli
