// SPDX-License-Identifier: Apache-2.0
#include "storage/log/first_sequences.h"

#include <gtest/gtest.h>

namespace weir::log {
namespace {

class FirstSequencesTest : public testing::Test {
 protected:
  // Returns whether the batch may be the producer's first.
  bool Send(int32_t sequence, int32_t count, ErrorCode rejection = ErrorCode::kNone) {
    records::BatchHeader header;
    header.producer_id = ProducerId(7);
    header.producer_epoch = ProducerEpoch(0);
    header.base_sequence = sequence;
    header.count = count;
    sequences_.Observe(header, TransactionProtocol::kV1, now_);
    const Answer<void> checked = sequences_.Check(header);
    // Both the log and the request's handler report it.
    for (int report = 0; report < 2; ++report) {
      sequences_.ObserveRejection(header, checked ? rejection : checked.error().code);
    }
    return checked.has_value();
  }

  Instant now_ = Instant() + std::chrono::hours(1);
  FirstSequences sequences_;
};

TEST_F(FirstSequencesTest, WaitsForThePartsOfABatchThatIsTooLarge) {
  Send(0, 16, ErrorCode::kMessageTooLarge);
  EXPECT_FALSE(Send(16, 4));
  EXPECT_TRUE(Send(0, 8));
}

TEST_F(FirstSequencesTest, StopsWaitingSoonIfTheProducerDoesNotSplitIt) {
  Send(0, 16, ErrorCode::kMessageTooLarge);
  now_ = now_ + FirstSequences::kSplitWithin;
  EXPECT_TRUE(Send(16, 4));
}

TEST_F(FirstSequencesTest, DoesNotWaitForASingleRecordThatIsTooLarge) {
  Send(0, 1, ErrorCode::kMessageTooLarge);
  EXPECT_TRUE(Send(1, 4));
}

}  // namespace
}  // namespace weir::log
