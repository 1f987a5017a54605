// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/closing_object.h"

#include <gtest/gtest.h>

#include "storage/features/tiering/core/core_fixture.h"

namespace weir::tier {
namespace {

// Before format version 13, the producer state looked like this after a transactional batch too.
DataObject ObjectWithoutTransactionState() {
  DataObject object;
  object.index.end = Offset(2);
  object.producers.Apply(records::ParseBatch(BatchAt(0).view()).value());
  return object;
}

TEST(ClosingObject, AddsNothingToACompleteLogWithoutOpenTransactions) {
  EXPECT_FALSE(BuildClosingObject(ObjectWithoutTransactionState(), {.end = Offset(2)}));
}

TEST(ClosingObject, EndsATransactionThatAnOlderObjectOfAShortLogDoesNotShow) {
  const auto closing =
      BuildClosingObject(ObjectWithoutTransactionState(), {.end = Offset(2), .is_short = true});
  ASSERT_TRUE(closing);
  const DataObject object = DecodeObject(closing->entry, Join(closing->content)).value();
  const records::BatchHeader marker = records::ParseBatch(object.batches.view()).value();
  EXPECT_TRUE(marker.is_control());
  EXPECT_EQ(marker.producer_id, kTestProducer);
  EXPECT_EQ(closing->entry.end, Offset(3));
}

}  // namespace
}  // namespace weir::tier
