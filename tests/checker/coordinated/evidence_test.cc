// SPDX-License-Identifier: Apache-2.0
// Each rule of groups and transactions finds what it is for, and lets be what is lawful.
#include <gtest/gtest.h>

#include "tests/checker/coordinated/groups.h"
#include "tests/checker/coordinated/transactions.h"

namespace weir::checker {
namespace {

class Evidence : public testing::Test {
 protected:
  void TearDown() override { EXPECT_TRUE(findings_.empty()) << findings_.all().front(); }

  // This alone was found since the last call.
  bool Found(std::string_view words) {
    const Findings found = std::exchange(findings_, {});
    return found.all().size() == 1 && found.all()[0].words.contains(words);
  }

  const Place here_{"here"};
  const Place there_{"there"};
  Findings findings_;
};

class OwnersTest : public Evidence {
 protected:
  Owners owners_{findings_};
};

TEST_F(OwnersTest, AGenerationHasOne) {
  owners_.Assigned(here_, 1, "a");
  owners_.Assigned(here_, 2, "b");
  owners_.Assigned(here_, 2, "b");
  owners_.Assigned(here_, 1, "b");
  EXPECT_TRUE(Found("two owners in generation 1"));
}

TEST_F(OwnersTest, NobodyCommitsOnceAnotherOwns) {
  owners_.Confirmed({here_, "b", {5}}, {6});
  owners_.Confirmed({here_, "a", {1}}, {4});
  owners_.Confirmed({here_, "a", {1}}, {7});
  EXPECT_TRUE(Found("two owners that may commit"));
}

class CommitsTest : public Evidence {
 protected:
  void Tell(int offset, const Commits::Label& label, Instant now) {
    commits_.Told(here_, Offset(offset), label, commits_.Newest(here_), now);
  }

  Commits commits_{findings_};
  const Commits::Label first_ = commits_.Sent(here_, Offset(10), {1});
};

TEST_F(CommitsTest, WhatIsAcknowledgedIsNotLost) {
  Tell(-1, "", {2});
  commits_.Acknowledged(first_, {3});
  Tell(-1, "", {4});
  EXPECT_TRUE(Found("has lost offset 10"));
}

TEST_F(CommitsTest, WhatWasToldDoesNotGoBack) {
  Tell(10, first_, {2});
  Tell(20, commits_.Sent(here_, Offset(20), {3}), {4});
  Tell(10, first_, {5});
  EXPECT_TRUE(Found("went back from 20"));
}

TEST_F(CommitsTest, OneWithoutAnAnswerMayComeLate) {
  commits_.Acknowledged(commits_.Sent(here_, Offset(20), {2}), {3});
  Tell(10, first_, {4});
}

TEST_F(CommitsTest, OnlyWhatWasCommittedIsTold) {
  Tell(11, first_, {2});
  EXPECT_TRUE(Found("nobody committed"));
  commits_.Voided(first_);
  Tell(10, first_, {3});
  EXPECT_TRUE(Found("refused or aborted"));
}

class TransactionsTest : public Evidence {
 protected:
  using Value = Transactions::Value;

  void Begin() { open_ = all_.Begin("id", {1}); }
  Value Write(const Place& place, int offset, const Value& original = {}) {
    const Value value = all_.Sent(open_, "key", original);
    all_.Acknowledged(value, place, Offset(offset));
    return value;
  }
  void Commit() {
    all_.Committing(open_);
    all_.Committed(open_);
    Begin();
  }
  void See(const Place& place, int offset, const Value& value) {
    all_.Read(place, Offset(offset), Offset(offset + 1), {{Offset(offset), value}});
  }
  void Miss(const Place& place, int offset) {
    all_.Read(place, Offset(offset), Offset(offset + 1), {});
  }

  Transactions all_{findings_};
  Transactions::Number open_ = all_.Begin("id", {1});
  const Value first_ = Write(here_, 0);
};

TEST_F(TransactionsTest, WhatIsOpenIsNotRead) {
  See(here_, 0, first_);
  EXPECT_TRUE(Found("nobody had asked to commit"));
}

TEST_F(TransactionsTest, OneOfUnknownOutcomeIsReadWholeOrNotAtAll) {
  Write(there_, 0);
  all_.Committing(open_);
  See(here_, 0, first_);
  Miss(there_, 0);
  EXPECT_TRUE(Found("a reader saw here/0 offset 0, but a reader missed there/0 offset 0"));
}

TEST_F(TransactionsTest, OneWhoseOffsetIsReadHasCommitted) {
  all_.SentOffset(open_, "label");
  all_.Committing(open_);
  all_.ReadOffset("label");
  Miss(here_, 0);
  EXPECT_TRUE(Found("its offset label was read, but a reader missed here/0 offset 0"));
}

TEST_F(TransactionsTest, ARecordAndItsOffsetBelongTogether) {
  Commit();
  See(here_, 1, first_);
  EXPECT_TRUE(Found("where it was not acknowledged"));
  Write(here_, 0);
  EXPECT_TRUE(Found("given to two records"));
}

TEST_F(TransactionsTest, WhoIsFencedDoesNotCommit) {
  all_.Fenced("id", {2});
  Commit();
  EXPECT_TRUE(Found("fenced"));
}

TEST_F(TransactionsTest, OnlyWhatCommitsSupersedes) {
  all_.AllowCompaction("here");
  Write(here_, 1);
  Commit();
  Write(here_, 2);
  Miss(here_, 0);
  Miss(here_, 1);
  EXPECT_TRUE(Found("missed here/0 offset 1"));
}

TEST_F(TransactionsTest, ARecordIsCopiedExactlyOnce) {
  Commit();
  Write(there_, 0, first_);
  all_.ExpectCopied("here");
  EXPECT_TRUE(Found("never copied"));
  Commit();
  all_.ExpectCopied("here");
  Write(there_, 1, first_);
  Commit();
  EXPECT_TRUE(Found("copied again"));
}

}  // namespace
}  // namespace weir::checker
