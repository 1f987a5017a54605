// SPDX-License-Identifier: Apache-2.0
#include "cli/output/progress_bar.h"

#include <algorithm>

namespace weir::cli {
namespace {

constexpr int kCells = 20;
constexpr Duration kQuiet = std::chrono::seconds(10);

int PercentOf(int64_t done, int64_t total) {
  if (done <= 0) return 0;
  if (done >= total) return 100;
  return std::min(99,
                  static_cast<int>(100 * static_cast<double>(done) / static_cast<double>(total)));
}

}  // namespace

void ProgressBar::Show(Instant now, int64_t done, int64_t total, const std::string& detail) {
  const int percent = PercentOf(done, total);
  std::string words = std::to_string(percent) + "%" + (detail.empty() ? "" : "  " + detail);
  if (words == words_) return;
  if (terminal_.can_redraw) {
    Draw(percent, words);
  } else if (percent / 10 != tenth_ || now - shown_at_ >= kQuiet) {
    out_ << label_ << ": " << words << '\n' << std::flush;
  } else {
    return;
  }
  words_ = std::move(words);
  tenth_ = percent / 10;
  shown_at_ = now;
}

void ProgressBar::Draw(int percent, const std::string& words) {
  std::string bar(static_cast<size_t>(percent * kCells / 100), '#');
  bar.resize(kCells, '.');
  const std::string line = label_ + " [" + bar + "] " + words;
  // A line that wraps cannot be drawn over.
  out_ << "\r" + line.substr(0, static_cast<size_t>(terminal_.columns - 1)) + "\033[K"
       << std::flush;
}

void ProgressBar::End() {
  if (terminal_.can_redraw && !words_.empty()) out_ << "\r\033[K" << std::flush;
  words_.clear();
}

}  // namespace weir::cli
