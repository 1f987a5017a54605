// SPDX-License-Identifier: Apache-2.0
#include "cli/command/usage.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace weir::cli {
namespace {

// A command with one option of each kind, as typed.
struct Typed {
  explicit Typed(std::vector<std::string> words) {
    CLI::App app("", "weir");
    app.require_subcommand(1);
    CLI::App* read = app.add_subcommand("read");
    read->add_option("--from", from)->check(CLI::NonNegativeNumber);
    read->add_option("--count", count)->check(CLI::PositiveNumber);
    read->add_option("--near", near);
    read->add_option("--wait", wait_seconds)->check(CLI::Range(0, 3600));
    read->add_option("--word", word);
    TakeDecimalNumbers(app);
    // The parser takes them from the back.
    std::vector<std::string> reversed(words.rbegin(), words.rend());
    reversed.emplace_back("read");
    try {
      app.parse(std::move(reversed));
    } catch (const CLI::ParseError& error) {
      wrong = WordsOf(error, read);
    }
  }

  int64_t from = 0;
  int count = 1;
  int near = 0;
  int wait_seconds = 0;
  std::string word;
  std::string wrong;
};

TEST(Usage, TakesNumbersAsPeopleWriteThem) {
  EXPECT_EQ(Typed({"--from", "010"}).from, 10);
  EXPECT_EQ(Typed({"--from", "0"}).from, 0);
  EXPECT_EQ(Typed({"--near", "-08"}).near, -8);
  EXPECT_EQ(Typed({"--word", "010"}).word, "010");
}

TEST(Usage, TakesADurationWhereItCountsSeconds) {
  EXPECT_EQ(Typed({"--wait", "90"}).wait_seconds, 90);
  EXPECT_EQ(Typed({"--wait", "1m30s"}).wait_seconds, 90);
  EXPECT_EQ(Typed({"--wait", "500ms"}).wrong, "--wait: '500ms' is not a whole number of seconds");
  EXPECT_NE(Typed({"--wait", "2h"}).wrong, "");
}

TEST(Usage, SaysWhatIsNoNumber) {
  for (const char* text : {"end", "1.5", "0x10", "1e3", "5m", "--", "+-5"}) {
    EXPECT_EQ(Typed({std::string("--from=") + text}).wrong,
              "--from: '" + std::string(text) + "' is not a whole number");
  }
}

TEST(Usage, SaysWhichNumbersWouldBeRight) {
  EXPECT_EQ(Typed({"--from", "-1"}).wrong, "--from: '-1' is too small; write 0 or more");
  EXPECT_EQ(Typed({"--count", "0"}).wrong, "--count: '0' is too small; write 1 or more");
  EXPECT_EQ(Typed({"--from", "99999999999999999999"}).wrong,
            "--from: '99999999999999999999' is too large");
  EXPECT_EQ(Typed({"--count", "99999999999"}).wrong, "--count = 99999999999 is out of range");
}

TEST(Usage, NamesTheFlagThatWasMeant) {
  EXPECT_EQ(Typed({"--form", "5"}).wrong, "there is no --form here; did you mean --from?");
  EXPECT_EQ(Typed({"--something=5"}).wrong, "there is no --something here");
  EXPECT_EQ(Typed({"--from"}).wrong, "--from needs a value");
}

}  // namespace
}  // namespace weir::cli
