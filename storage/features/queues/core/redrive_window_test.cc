// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/redrive_window.h"

#include <gtest/gtest.h>

namespace weir::queues {
namespace {

TEST(RedriveWindow, HoldsOnlyWhereItWasStored) {
  const RedriveWindow window{ProducerId(7), Offset(10), Offset(20), LeaderEpoch(3)};
  const TopicId topic = TopicId::FromBytes("0123456789abcdef").value_or(TopicId());
  const std::string stored = EncodeWindow(window, topic, Offset(15));
  EXPECT_EQ(DecodeWindow(stored, topic, Offset(15)), window);
  EXPECT_FALSE(DecodeWindow(stored, topic, Offset(12)));
  EXPECT_FALSE(DecodeWindow(stored, TopicId(), Offset(15)));
  EXPECT_FALSE(DecodeWindow("", topic, Offset(15)));
  EXPECT_FALSE(DecodeWindow(EncodeWindow(window, topic, Offset(20)), topic, Offset(20)));
}

}  // namespace
}  // namespace weir::queues
