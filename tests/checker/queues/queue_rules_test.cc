// SPDX-License-Identifier: Apache-2.0
// Each rule of queues rejects a history that breaks it, and accepts the nearest one that does not.
#include "tests/checker/queues/queue_rules.h"

#include <gtest/gtest.h>

namespace weir::checker {
namespace {

using enum share::AckType;
using enum Acknowledgement::Outcome;
using std::chrono::milliseconds;

Instant At(int ms) { return Instant() + milliseconds(ms); }

// It takes a millisecond.
ShareExchange ExchangeAt(int ms, int epoch) {
  return {At(ms), At(ms + 1), LeaderEpoch(epoch), LeaderEpoch(epoch)};
}

class QueueRules : public testing::Test {
 protected:
  QueueRules() {
    history_.group = "workers";
    history_.topic = "jobs";
    config_.lock_duration = milliseconds(1000);
    config_.delivery_limit = 3;
    config_.offset_reset.kind = metadata::OffsetReset::Kind::kEarliest;
    config_.dead_letter_topic = "dlq.jobs";
    for (int offset = 0; offset < 2; ++offset) {
      history_.sent[*RecordAt(offset).value] = {RecordAt(offset), At(0), At(0)};
    }
  }

  static Message RecordAt(int offset) {
    return {"key", "value-" + std::to_string(offset), {{"trace", "abc"}}};
  }
  SentRecord& SentAt(int offset) { return history_.sent.at(*RecordAt(offset).value); }

  // In a session of its own, which ends at once.
  ShareDelivery& Deliver(int offset, int ms, int16_t count = 1, int epoch = 1) {
    history_.sessions_alive_at.push_back(At(ms));
    return history_.deliveries.emplace_back(
        ShareDelivery{.partition = partition_,
                      .offset = Offset(offset),
                      .message = RecordAt(offset),
                      .count = count,
                      .round = history_.resets.size(),
                      .session = history_.sessions_alive_at.size() - 1,
                      .fetch = ExchangeAt(ms, epoch)});
  }

  static Acknowledgement& Ack(ShareDelivery& delivery, share::AckType type, int ms,
                              Acknowledgement::Outcome outcome = kConfirmed) {
    const ShareExchange exchange = ExchangeAt(ms, delivery.fetch.epoch_min.value());
    return delivery.acknowledgements.emplace_back(type, exchange, outcome);
  }

  // The log has `records`, and the group says that it has finished them.
  DrainedPartition& Drain(int records) {
    DrainedPartition& drained = history_.drained[partition_];
    for (int offset = 0; offset < records; ++offset) {
      drained.records[Offset(offset)] = RecordAt(offset);
    }
    drained.start_offset = Offset(records);
    history_.drained_at = At(10'000);
    return drained;
  }

  Message& WriteDeadLetter(int offset, int count) {
    Message& letter = history_.dead_letters.emplace_back(RecordAt(offset));
    letter.headers.insert(letter.headers.end(),
                          {{"__dlq.errors.topic", "jobs"},
                           {"__dlq.errors.partition", "0"},
                           {"__dlq.errors.offset", std::to_string(offset)},
                           {"__dlq.errors.group", "workers"},
                           {"__dlq.errors.delivery.count", std::to_string(count)}});
    return letter;
  }

  testing::AssertionResult Holds() const {
    Findings findings;
    CheckQueue(history_, findings);
    if (findings.empty()) return testing::AssertionSuccess();
    return testing::AssertionFailure() << findings.all().front();
  }

  testing::AssertionResult Finds(Checker by, std::string_view words) const {
    Findings findings;
    CheckQueue(history_, findings);
    if (findings.empty()) return testing::AssertionFailure() << "nothing is found";
    const Finding& first = findings.all().front();
    return testing::AssertionResult(first.by == by && first.words.contains(words)) << first;
  }

  const PartitionId partition_{};
  QueueHistory history_;
  metadata::ShareGroupConfig& config_ = history_.config;
};

TEST_F(QueueRules, ARecordIsDeliveredUntilItMayBeAccepted) {
  Drain(1);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "dropped after 0 deliveries"));
  Acknowledgement& ack = Ack(Deliver(0, 10), kAccept, 20, kRefused);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "dropped after 1 deliveries"));
  ack.outcome = kUnknown;
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, ARecordThatIsNotDueStaysInTheQueue) {
  SentAt(0).due = At(20'000);
  DrainedPartition& drained = Drain(1);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "dropped"));
  drained.start_offset = Offset(0);
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, WithoutDeadLettersOnlyLostResponsesExplainMissingDeliveries) {
  config_.dead_letter_topic.clear();
  Drain(1);
  Deliver(0, 10, 2);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "dropped"));
  history_.unanswered_fetches[partition_] = 1;
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, AGroupThatStartsAtTheEndSkipsNothingAfterItsFirstDelivery) {
  config_.offset_reset.kind = metadata::OffsetReset::Kind::kLatest;
  Drain(2);
  Ack(Deliver(1, 10), kAccept, 20);
  EXPECT_TRUE(Holds());
  Deliver(0, 5);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "jobs/0@0 is dropped"));
}

TEST_F(QueueRules, NotEvenADeposedLeaderDeliversAfterAConfirmedAccept) {
  Ack(Deliver(0, 10, 1, 2), kAccept, 20);
  Deliver(0, 20, 1, 1);
  EXPECT_TRUE(Holds());
  Deliver(0, 30, 1, 1);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "after its end was confirmed"));
}

TEST_F(QueueRules, NotEvenADeposedLeaderConfirmsASecondAccept) {
  Ack(Deliver(0, 10, 1, 2), kAccept, 20);
  Ack(Deliver(0, 15, 1, 1), kAccept, 40);
  EXPECT_TRUE(Finds(Checker::kLocks, "finished by two members"));
}

TEST_F(QueueRules, AFailoverForgetsALockButNotAConfirmedRelease) {
  ShareDelivery& first = Deliver(0, 10);
  history_.sessions_alive_at[first.session] = At(500);
  Deliver(0, 30, 1, 2);
  EXPECT_TRUE(Holds());
  Acknowledgement& release = Ack(first, kRelease, 20);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "delivery counts 1 and 1"));
  release.exchange = ExchangeAt(40, 1);
  EXPECT_TRUE(Finds(Checker::kLocks, "holds it"));
}

TEST_F(QueueRules, ALockLastsWhileItsSessionLivesAndAFastClockAllows) {
  ShareDelivery& first = Deliver(0, 0);
  ShareDelivery& second = Deliver(0, 900, 2);
  EXPECT_TRUE(Holds());
  history_.sessions_alive_at[first.session] = At(2000);
  EXPECT_TRUE(Finds(Checker::kLocks, "holds it"));
  second.fetch = ExchangeAt(960, 1);
  EXPECT_TRUE(Holds());
  Ack(first, kRenew, 500);
  EXPECT_TRUE(Finds(Checker::kLocks, "holds it"));
}

TEST_F(QueueRules, DeliveryCountsRespectTheLimit) {
  ShareDelivery& delivery = Deliver(0, 10, 3);
  EXPECT_TRUE(Holds());
  delivery.count = 4;
  EXPECT_TRUE(Finds(Checker::kDeliveries, "delivery count 4"));
}

TEST_F(QueueRules, ARecordIsEarlyByNoMoreThanTheClocksDiffer) {
  SentAt(0).due = At(100);
  ShareDelivery& delivery = Deliver(0, 90);
  EXPECT_TRUE(Finds(Checker::kDelays, "before it is due"));
  delivery.clock_skew = milliseconds(10);
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, TheBackoffGrowsUpToItsMaximumAndSurvivesAFailover) {
  config_.backoff = {.first = milliseconds(100), .factor = 3, .max = milliseconds(1000)};
  Ack(Deliver(0, 0, 2), kRelease, 10);
  Deliver(0, 250, 3, 2);
  EXPECT_TRUE(Finds(Checker::kDelays, "during its backoff"));
  config_.backoff.max = milliseconds(200);
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, ARecordWaitsForTheOneBeforeItWithItsKey) {
  Drain(2);
  Acknowledgement& ack = Ack(Deliver(0, 10), kAccept, 50);
  Ack(Deliver(1, 30), kAccept, 60);
  EXPECT_TRUE(Holds());
  config_.orders_by_key = true;
  EXPECT_TRUE(Finds(Checker::kKeyOrder, "offset 0 of its key is unfinished"));
  ack.exchange = ExchangeAt(20, 1);
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, AFailoverDoesNotTakeAKeyBack) {
  config_.orders_by_key = true;
  Ack(Deliver(0, 10), kAccept, 20, kUnknown);
  Deliver(1, 30);
  EXPECT_TRUE(Holds());
  Deliver(0, 40, 1, 2);
  EXPECT_TRUE(Finds(Checker::kKeyOrder, "after offset 1 of its key"));
}

TEST_F(QueueRules, ARejectedRecordHasAFaithfulDeadLetter) {
  Drain(1);
  Ack(Deliver(0, 10), kReject, 20);
  EXPECT_TRUE(Finds(Checker::kDeadLetters, "without a dead letter"));
  Message& letter = WriteDeadLetter(0, 1);
  EXPECT_TRUE(Holds());
  letter.headers.erase(letter.headers.begin());
  EXPECT_TRUE(Finds(Checker::kDeadLetters, "differs from the record"));
  letter.headers.erase(letter.headers.begin());
  EXPECT_TRUE(Finds(Checker::kDeadLetters, "names another topic"));
}

TEST_F(QueueRules, ARecordHasOneDeadLetter) {
  Drain(1);
  Ack(Deliver(0, 10), kReject, 20);
  WriteDeadLetter(0, 1);
  WriteDeadLetter(0, 1);
  EXPECT_TRUE(Finds(Checker::kDeadLetters, "is written twice"));
}

TEST_F(QueueRules, OnlyRejectedAndExhaustedRecordsHaveDeadLetters) {
  Drain(1);
  WriteDeadLetter(0, 2);
  EXPECT_TRUE(Finds(Checker::kDeadLetters, "neither rejected nor exhausted"));
  history_.dead_letters.clear();
  WriteDeadLetter(0, 3);
  EXPECT_TRUE(Holds());
  Ack(Deliver(0, 10, 3), kAccept, 20);
  EXPECT_TRUE(Finds(Checker::kDeadLetters, "follows a confirmed accept"));
}

TEST_F(QueueRules, ReadCommittedDeliversNothingOpenOrAborted) {
  SentAt(0).commit_requested = At(50);
  ShareDelivery& delivery = Deliver(0, 10);
  EXPECT_TRUE(Holds());
  config_.reads_committed = true;
  EXPECT_TRUE(Finds(Checker::kDeliveries, "has not committed"));
  delivery.fetch = ExchangeAt(60, 1);
  EXPECT_TRUE(Holds());
  DrainedPartition& drained = Drain(0);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "the log does not have it"));
  drained.read_at = At(55);
  EXPECT_TRUE(Holds());
}

TEST_F(QueueRules, ADeliveredRecordIsWhatWasSent) {
  Deliver(0, 10).message.key = "another";
  EXPECT_TRUE(Finds(Checker::kDeliveries, "no producer sent it"));
}

TEST_F(QueueRules, AfterAResetExactlyTheRecordsFromItsOffsetComeAgain) {
  Drain(2);
  Ack(Deliver(0, 10), kAccept, 20);
  Ack(Deliver(1, 10), kAccept, 20);
  history_.resets.push_back({{partition_, Offset(1)}});
  EXPECT_TRUE(Finds(Checker::kDeliveries, "jobs/0@1 is dropped"));
  Ack(Deliver(1, 30), kAccept, 40);
  EXPECT_TRUE(Holds());
  Deliver(0, 30);
  EXPECT_TRUE(Finds(Checker::kDeliveries, "after a reset past it"));
}

}  // namespace
}  // namespace weir::checker
