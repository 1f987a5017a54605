// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/txn/transactions.h"

#include <chrono>
#include <optional>
#include <set>
#include <string_view>

#include "storage/coordinator/core/core_fixture.h"

namespace weir::coordinator::txn {
namespace {

using std::chrono::seconds;

class TransactionsTest : public CoreTest<Transactions, Apply> {
 protected:
  Init InitOf(std::optional<ProducerLife> was = {}) { return {seconds(60), ++spare_, was}; }
  Enlist EnlistOf(ProducerLife producer, int32_t index = 0, bool verifies = false) {
    return {producer, {Orders(index)}, verifies};
  }
  ProducerLife Opened() {
    const ProducerLife producer = Ask(InitOf());
    Ask(EnlistOf(producer));
    return producer;
  }
  std::string_view StatusNow() { return NameOf(Ask(Describe{}).status); }

  ProducerId spare_;
};

TEST_F(TransactionsTest, TheNextOneWaitsForTheMarkersOfTheLast) {
  const ProducerLife producer = Opened();
  EXPECT_EQ(Try(EnlistOf(producer, 0, true)), "NONE");
  EXPECT_EQ(Try(EnlistOf(producer, 1, true)), "INVALID_TXN_STATE");
  EXPECT_EQ(Ask(End{producer, true}), producer);
  FailOver();
  EXPECT_EQ(Try(End{producer, true}), "NONE");
  EXPECT_EQ(Try(End{producer, false}), "INVALID_TXN_STATE");
  const Ticket impatient = Send(EnlistOf(producer));
  Pass(seconds(100));
  EXPECT_EQ(CodeOf(impatient), "CONCURRENT_TRANSACTIONS");
  EXPECT_EQ(StatusNow(), "PrepareCommit") << "what is decided does not time out";
  const Ticket late = Send(EnlistOf(producer, 0, true));
  const Ticket next = Send(EnlistOf(producer, 1));
  EXPECT_TRUE(Waits(next));
  Ask(Complete{});
  EXPECT_EQ(CodeOf(late), "INVALID_TXN_STATE");
  EXPECT_EQ(CodeOf(next), "NONE");
  EXPECT_EQ(Ask(Describe{}).partitions, (std::set<TopicPartition>{{"orders", 1}}));
}

TEST_F(TransactionsTest, ASuccessorAbortsWhatIsOpenAndFencesForGood) {
  const ProducerLife zombie = Opened();
  const Ticket successor = Send(InitOf());
  EXPECT_EQ(StatusNow(), "PrepareAbort");
  const Ticket ending = Send(End{zombie, false, true});
  Ask(Complete{});
  EXPECT_GT(Got<ProducerLife>(successor).epoch, zombie.epoch);
  EXPECT_EQ(CodeOf(ending), "PRODUCER_FENCED");
  EXPECT_EQ(Try(EnlistOf(zombie)), "PRODUCER_FENCED");
  EXPECT_EQ(Try(InitOf(zombie)), "PRODUCER_FENCED");
  Ask(InitOf());
  EXPECT_EQ(Try(InitOf(Got<ProducerLife>(successor))), "PRODUCER_FENCED");
}

TEST_F(TransactionsTest, InProtocolTwoEachHasAnEpochOfItsOwn) {
  const ProducerLife first = Opened();
  const ProducerLife second = Ask(End{first, true, true});
  EXPECT_EQ(second.epoch, first.epoch + 1);
  Ask(Complete{});
  EXPECT_EQ(Ask(End{first, true, true}), second);
  EXPECT_EQ(Try(End{second, true, true}), "INVALID_TXN_STATE");
  Ask(EnlistOf(second));
  EXPECT_EQ(Try(End{first, true, true}), "PRODUCER_FENCED") << "a late one does not end the next";
  EXPECT_EQ(StatusNow(), "Ongoing");
}

TEST_F(TransactionsTest, WhoseEpochsAreUsedUpGetsAnotherId) {
  const ProducerLife last{ProducerId(70), kLastEpoch};
  const ProducerLife next{ProducerId(71), ProducerEpoch(0)};
  state_.Set("key", {.producer = last, .timeout = seconds(60)});
  Ask(EnlistOf(last));
  EXPECT_EQ(Ask(End{last, true, true, next.id}), next);
  EXPECT_EQ(Ask(Describe{}).producer, (ProducerLife{last.id, ProducerEpoch::Max()}));
  Ask(Complete{});
  EXPECT_EQ(Ask(End{last, true, true, ProducerId(72)}), next);
  EXPECT_EQ(Try(EnlistOf(last)), "PRODUCER_FENCED");
  EXPECT_EQ(Try(EnlistOf(next)), "NONE");
  state_.Set("key", {.producer = last});
  EXPECT_EQ(Ask(InitOf()), (ProducerLife{ProducerId(1), ProducerEpoch(0)}));
}

TEST_F(TransactionsTest, OneThatTakesTooLongIsAbortedAndItsProducerMayBeginAnew) {
  const ProducerLife slow = Opened();
  Pass(seconds(59));
  FailOver();
  EXPECT_EQ(StatusNow(), "Ongoing");
  Pass(seconds(1));
  Ask(Complete{});
  EXPECT_EQ(StatusNow(), "CompleteAbort");
  EXPECT_EQ(Try(End{slow, true}), "PRODUCER_FENCED");
  EXPECT_EQ(Try(End{slow, true, true}), "INVALID_TXN_STATE");
  const ProducerLife anew = Ask(InitOf(slow));
  const ProducerLife again = Ask(InitOf(anew));
  FailOver();
  EXPECT_EQ(Ask(InitOf(anew)), again) << "its answer was lost";
}

TEST_F(TransactionsTest, AnIdThatIsNotUsedExpires) {
  EXPECT_EQ(Try(Init{seconds(901)}), "INVALID_TRANSACTION_TIMEOUT");
  const ProducerLife producer = Ask(InitOf());
  Pass(std::chrono::days(6));
  EXPECT_EQ(StatusNow(), "Empty");
  Pass(std::chrono::days(1));
  EXPECT_EQ(Try(EnlistOf(producer)), "INVALID_PRODUCER_ID_MAPPING");
}

}  // namespace
}  // namespace weir::coordinator::txn
