// SPDX-License-Identifier: Apache-2.0
// How far long work is: at a terminal one line that is drawn again, elsewhere a line for each
// tenth, and for whatever has changed after ten seconds.
#pragma once

#include <cstdint>
#include <iostream>
#include <string>
#include <utility>

#include "cli/output/terminal.h"
#include "common/base/time.h"

namespace weir::cli {

class ProgressBar {
 public:
  explicit ProgressBar(std::string label, std::ostream& out = std::cerr,
                       Terminal terminal = Terminal::Errors())
      : label_(std::move(label)), out_(out), terminal_(terminal) {}
  ProgressBar(const ProgressBar&) = delete;
  ProgressBar& operator=(const ProgressBar&) = delete;
  ~ProgressBar() { End(); }

  // `done` and `total` are in any one unit; `detail` says it in words, as "3 of 12 moves".
  void Show(Instant now, int64_t done, int64_t total, const std::string& detail);
  // Takes the bar away: before anything else is printed.
  void End();

 private:
  void Draw(int percent, const std::string& words);

  const std::string label_;
  std::ostream& out_;
  const Terminal terminal_;
  std::string words_;
  int tenth_ = -1;
  Instant shown_at_;
};

}  // namespace weir::cli
