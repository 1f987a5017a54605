// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/delivery.h"

#include <gtest/gtest.h>

#include <vector>

namespace weir::cli {
namespace {

const Refusal kTooLarge{ErrorCode::kMessageTooLarge, "too large"};
const Refusal kNobody{ErrorCode::kRequestTimedOut, "no leader took it in time"};

// Lines 1 to `count`, all read.
std::vector<uint64_t> ReadLines(Delivery& delivery, int64_t count) {
  std::vector<uint64_t> tags;
  for (int64_t line = 1; line <= count; ++line) tags.push_back(delivery.Read(line));
  return tags;
}

TEST(Delivery, GoesOnBehindARecordThatIsRefusedForWhatItIs) {
  Delivery delivery;
  auto tags = ReadLines(delivery, 5);
  delivery.Written(tags[0]);
  delivery.Failed(tags[1], kTooLarge);
  EXPECT_EQ(delivery.TakeComplaints(),
            (std::vector<std::string>{"line 2 is not written: too large (MESSAGE_TOO_LARGE)"}));
  EXPECT_TRUE(delivery.TakeComplaints().empty());
  for (size_t i : {3, 2, 4}) delivery.Written(tags[i]);
  EXPECT_FALSE(delivery.stopped());
  EXPECT_EQ(delivery.Summary(), "4 records are written, 1 is not");
  EXPECT_EQ(delivery.Failures(),
            Json::array({{{"line", 2}, {"reason", "too large (MESSAGE_TOO_LARGE)"}}}));
}

TEST(Delivery, SaysFromWhichLineToGoOn) {
  Delivery delivery;
  auto tags = ReadLines(delivery, 10);
  delivery.Failed(tags[2], kTooLarge);
  for (size_t i : {0, 1, 3, 6}) delivery.Written(tags[i]);
  delivery.Failed(tags[5], kNobody);
  delivery.Failed(tags[4], kNobody);
  EXPECT_TRUE(delivery.stopped());
  // Lines 8 to 10 were read, and never sent.
  EXPECT_EQ(delivery.failed(), 3);
  EXPECT_EQ(delivery.Summary(),
            "stopped: no leader took it in time (REQUEST_TIMED_OUT)\n"
            "4 records are written. To go on, send the input from line 5 (tail -n +5); 1 record "
            "behind it is written already, and would come twice.");
}

TEST(Delivery, SaysThatNothingIsWritten) {
  Delivery delivery;
  delivery.Failed(delivery.Read(1), kNobody);
  EXPECT_EQ(delivery.Summary(),
            "stopped: no leader took it in time (REQUEST_TIMED_OUT)\nNothing is written.");
}

TEST(Delivery, GivesUpWhereNoLineIsARecord) {
  Delivery delivery;
  for (int64_t line = 1; line < 1000; ++line) delivery.Misread(line, "no key");
  EXPECT_FALSE(delivery.stopped());
  delivery.Misread(1000, "no key");
  EXPECT_TRUE(delivery.stopped());
  EXPECT_EQ(delivery.TakeComplaints().size(), 10u);
  EXPECT_EQ(delivery.Summary(),
            "stopped: none of the first 1000 can be written\nNothing is written.");
}

TEST(Delivery, GoesOnWhileWhatWasReadBeforeMayBeWritten) {
  Delivery delivery;
  uint64_t first = delivery.Read(1);
  for (int64_t line = 2; line < 3000; ++line) delivery.Misread(line, "no key");
  EXPECT_FALSE(delivery.stopped());
  delivery.Written(first);
  delivery.Misread(3000, "no key");
  EXPECT_FALSE(delivery.stopped());
  EXPECT_EQ(delivery.Summary(), "1 record is written, 2999 are not");
}

}  // namespace
}  // namespace weir::cli
