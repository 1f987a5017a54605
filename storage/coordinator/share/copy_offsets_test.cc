// SPDX-License-Identifier: Apache-2.0
// What a mirror may write, into consumer groups and share groups.
#include <chrono>
#include <string>

#include "common/metadata/mirror.h"
#include "storage/coordinator/share/share_fixture.h"

namespace weir::coordinator::share {
namespace {

using metadata::MirrorPhase;
using std::chrono::days;

class CopyOffsetsTest : public ShareTest {
 protected:
  // Where the fixture's clock begins.
  static constexpr int64_t kStartMs = 1'700'000'000'000;

  CopyOffsetsTest() { Mirror(MirrorPhase::kCopying); }

  void Mirror(MirrorPhase phase, int64_t since_ms = 0) {
    image_.mirrored_topics.Set(
        Orders(0).topic, {.mirror = "m", .phase = phase, .mirrored_since = {kStartMs + since_ms}});
  }
  MirroredOffsets Read(int64_t offset, int64_t at_ms = 0, bool is_last = false) const {
    return {"m", {kStartMs + at_ms}, is_last, {{Orders(0), Offset(offset), "note"}}};
  }
  template <class Command>
  std::string_view VerdictOf(const Command& command) {
    const Ticket ticket = Send(command);
    if (CodeOf(ticket) != "NONE") return CodeOf(ticket);
    return weir::NameOf(Got<group::Verdicts>(ticket).at(0));
  }
  std::string_view Copy(const MirroredOffsets& copy) { return VerdictOf(group::CopyOffsets{copy}); }
  std::string_view CopyStart(const MirroredOffsets& copy) { return VerdictOf(CopyOffsets{copy}); }
  int64_t StartOffset() {
    return Ask(DescribeOffsets{}).at(0).progress.value().start_offset.value();
  }
};

TEST_F(CopyOffsetsTest, FollowTheSourceInBothDirectionsAndAreWrittenOnce) {
  EXPECT_EQ(Copy(Read(9)), "NONE");
  EXPECT_EQ(Fetched().committed.metadata, "note");
  EXPECT_EQ(Fetched().committed.leader_epoch, kNoLeaderEpoch);
  FailOver();
  EXPECT_EQ(Copy(Read(9, 1)), "NONE");
  EXPECT_EQ(log_.size(), 1U);
  EXPECT_EQ(Copy(Read(4, 2)), "NONE");
  EXPECT_EQ(Stored(), 4);
}

TEST_F(CopyOffsetsTest, LeaveAGroupWithMembersAlone) {
  const group::Claim member = Found();
  EXPECT_EQ(Copy(Read(9)), "NON_EMPTY_GROUP");
  Ask(group::Leave{{member}});
  EXPECT_EQ(Copy(Read(9)), "NONE");
  Ask(Arrival("a"));
  EXPECT_EQ(Copy(Read(12, 1, true)), "NON_EMPTY_GROUP");
  EXPECT_EQ(Stored(), 9);
}

TEST_F(CopyOffsetsTest, LeaveWhatAClientCommittedSinceTheMirrorTookTheTopic) {
  Copy(Read(9));
  Ask(CommitOf({}, 9));
  FailOver();
  EXPECT_EQ(Copy(Read(12, 1, true)), "NON_EMPTY_GROUP");
  EXPECT_EQ(Stored(), 9);
  Mirror(MirrorPhase::kCopying, 1);
  EXPECT_EQ(Copy(Read(12, 1)), "NONE") << "a failback overrides what came before it";
  EXPECT_EQ(Stored(), 12);
}

TEST_F(CopyOffsetsTest, LeaveAnOffsetThatATransactionIsCommitting) {
  group::Commit commit = CommitOf({}, 3);
  commit.producer = records::ProducerLife{ProducerId(7), ProducerEpoch(0)};
  Ask(commit);
  EXPECT_EQ(Copy(Read(9)), "NON_EMPTY_GROUP");
}

TEST_F(CopyOffsetsTest, AreOnlyForTopicsThatTheMirrorCopies) {
  MirroredOffsets foreign = Read(9);
  foreign.mirror = "n";
  EXPECT_EQ(Copy(foreign), "UNKNOWN_TOPIC_ID");
  for (const auto phase : {MirrorPhase::kHeld, MirrorPhase::kSealing, MirrorPhase::kPromoted}) {
    Mirror(phase);
    EXPECT_EQ(Copy(Read(9)), "UNKNOWN_TOPIC_ID");
    EXPECT_EQ(CopyStart(Read(9)), "UNKNOWN_TOPIC_ID");
  }
  EXPECT_TRUE(log_.empty());
}

TEST_F(CopyOffsetsTest, ALateRequestDoesNotUndoTheLastOne) {
  Copy(Read(9, 0));
  Copy(Read(9, 20, true));
  EXPECT_EQ(Copy(Read(5, 10)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Stored(), 9);
  Copy(Read(10, 3'600'000));
  EXPECT_EQ(Copy(Read(11, 30)), "NONE") << "a wrong clock does not freeze it";
}

TEST_F(CopyOffsetsTest, ExpireOnlyAfterTheirTopicIsPromoted) {
  Copy(Read(9));
  Pass(days(20));
  EXPECT_EQ(Copy(Read(9, 1)), "NONE") << "a renewal is no client's commit";
  image_.mirrored_topics.Erase(Orders(0).topic);
  Pass(days(6));
  EXPECT_EQ(Stored(), 9);
  Pass(days(2));
  EXPECT_EQ(Stored(), -1);
}

TEST_F(CopyOffsetsTest, SetTheStartOfAShareGroupUntilItIsUsedHere) {
  EXPECT_EQ(CopyStart(Read(9)), "NONE");
  EXPECT_EQ(CopyStart(Read(9, 1)), "NONE");
  EXPECT_EQ(log_.size(), 1U);
  EXPECT_EQ(Copy(Read(9, 1)), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(CopyStart(Read(4, 2)), "NONE");
  EXPECT_EQ(CopyStart(Read(7, 1)), "FENCED_STATE_EPOCH");
  Ask(Joining("a"));
  EXPECT_EQ(CopyStart(Read(7, 3)), "NON_EMPTY_GROUP");
  EXPECT_EQ(LoadAll({LeaderEpoch(0), 1}).progress.value().start_offset, Offset(4));
  Ask(Leaving("a"));
  FailOver();
  EXPECT_EQ(CopyStart(Read(7, 3)), "NON_EMPTY_GROUP");
  Mirror(MirrorPhase::kCopying, 1);
  EXPECT_EQ(CopyStart(Read(7, 3)), "NONE");
  EXPECT_EQ(StartOffset(), 7);
}

TEST_F(CopyOffsetsTest, LeaveTheStartThatAnOperatorHasSetUntilItIsDeleted) {
  Ask(ResetTo(2));
  EXPECT_EQ(CopyStart(Read(9)), "NON_EMPTY_GROUP");
  EXPECT_EQ(StartOffset(), 2);
  Ask(DeleteOffsets{{"orders"}});
  EXPECT_EQ(CopyStart(Read(9)), "NONE");
}

TEST_F(CopyOffsetsTest, GoOnFromWhatARestoreHasBroughtBack) {
  group::Commit commit = CommitOf({}, 3);
  commit.offsets[0].second.mirrored_at = WallTime();
  Ask(commit);
  EXPECT_EQ(Copy(Read(9)), "NONE");
  Ask(group::Delete{});
  AlterOffsets alter = ResetTo(3);
  alter.mirrored.insert(alter.offsets[0].first);
  Ask(alter);
  EXPECT_EQ(CopyStart(Read(9)), "NONE");
}

}  // namespace
}  // namespace weir::coordinator::share
