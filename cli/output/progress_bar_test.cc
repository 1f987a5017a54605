// SPDX-License-Identifier: Apache-2.0
#include "cli/output/progress_bar.h"

#include <gtest/gtest.h>

#include <sstream>

namespace weir::cli {
namespace {

TEST(ProgressBar, DrawsOneLineThatFitsAndTakesItAway) {
  std::ostringstream out;
  ProgressBar("Moving", out, {.can_redraw = true, .columns = 42}).Show({}, 1, 4, "1 of 4 moves");
  EXPECT_EQ(out.str(), "\rMoving [#####...............] 25%  1 of 4\033[K\r\033[K");
}

TEST(ProgressBar, WritesFewPlainLinesIntoAFile) {
  std::ostringstream out;
  ProgressBar bar("Moving", out, {});
  for (int done = 0; done < 15; ++done) bar.Show({}, done, 100, "");
  bar.Show(Instant() + std::chrono::seconds(10), 15, 100, "");
  bar.Show(Instant() + std::chrono::seconds(60), 15, 100, "");
  bar.Show({}, INT64_MAX - 1, INT64_MAX, "");
  bar.End();
  EXPECT_EQ(out.str(), "Moving: 0%\nMoving: 10%\nMoving: 15%\nMoving: 99%\n");
}

}  // namespace
}  // namespace weir::cli
