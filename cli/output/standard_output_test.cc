// SPDX-License-Identifier: Apache-2.0
#include "cli/output/standard_output.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cerrno>
#include <ostream>
#include <string>

namespace weir::cli {
namespace {

TEST(StandardOutput, WritesAllThatIsPrinted) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  StandardOutput buffer(ends[1]);
  std::ostream out(&buffer);
  out << "one " << 2 << std::flush << '\n' << std::flush;
  EXPECT_TRUE(out.good());
  EXPECT_EQ(buffer.error(), 0);
  close(ends[1]);
  std::string text(100, '\0');
  text.resize(static_cast<size_t>(read(ends[0], text.data(), text.size())));
  EXPECT_EQ(text, "one 2\n");
  close(ends[0]);
}

TEST(StandardOutput, RemembersWhyItFailed) {
  const int full = open("/dev/full", O_WRONLY);
  ASSERT_GE(full, 0);
  StandardOutput buffer(full);
  std::ostream out(&buffer);
  out << "short";
  EXPECT_EQ(buffer.error(), 0);
  out << std::flush;
  EXPECT_FALSE(out.good());
  EXPECT_EQ(buffer.error(), ENOSPC);
  close(full);
  errno = 0;
  out.clear();
  out << std::string(200'000, 'x') << std::flush;
  EXPECT_EQ(buffer.error(), ENOSPC);
}

}  // namespace
}  // namespace weir::cli
