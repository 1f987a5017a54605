// SPDX-License-Identifier: Apache-2.0
#include "cli/generate/man_page.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(ManPage, PrintsWhatRoffWouldTakeForItsOwn) {
  const CommandTree consume{.path = "weir consume",
                            .names = {"consume"},
                            .help = ".weir is read",
                            .footer = "Examples:\n  weir consume -f '%v\\n'",
                            .arguments = {{.names = {"TOPIC"}, .help = "Which", .repeats = true}}};
  const std::string page = ManPage({.path = "weir", .commands = {consume}}, "1.2.3");
  EXPECT_TRUE(page.contains(".SS weir consume [TOPIC...]\n\\&.weir is read.\n")) << page;
  EXPECT_TRUE(page.contains(".EX\n  weir consume \\-f \\(aq%v\\en\\(aq\n.EE\n")) << page;
}

}  // namespace
}  // namespace weir::cli
