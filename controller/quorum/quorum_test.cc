// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/quorum.h"

#include <gtest/gtest.h>

#include "controller/quorum/quorum_world.h"

namespace weir::quorum {
namespace {

using std::chrono::milliseconds;

// Opens a stream, and hears how it ends.
class Stranger final : public host::StreamEvents {
 public:
  void OnMessage(Bytes) override {}
  void OnEnd(host::CallStatus status) override { ended = std::move(status); }
  std::optional<host::CallStatus> ended;
};

class QuorumTest : public testing::Test, protected QuorumWorld {
 protected:
  // How a stream to this controller ends on which these bytes are all that is said.
  host::CallStatus EndAfter(int number, Pieces said) {
    TestNetwork network(wires_, "stranger:1");
    auto events = std::make_shared<Stranger>();
    auto stream =
        network.Open(VoterNumber(number).endpoint, "/weir.raft.v1.Peers/Exchange", events);
    stream->Send(std::move(said));
    EXPECT_TRUE(strand_.RunUntil([&] { return events->ended.has_value(); }));
    return events->ended.value_or(host::CallStatus::Ok());
  }
  // Says something to this controller, and goes.
  void Say(int number, Pieces said) {
    TestNetwork network(wires_, "stranger:1");
    auto stream = network.Open(VoterNumber(number).endpoint, "/weir.raft.v1.Peers/Exchange",
                               std::make_shared<Stranger>());
    stream->Send(std::move(said));
    stream->Finish({host::StatusCode::kCancelled, "enough", {}});
    strand_.RunFor(milliseconds(1));
  }
  std::vector<Voter> MembersKnownTo(int number) {
    std::vector<Voter> members;
    for (const auto& known : processes_.at(number)->quorum->Describe().voters) {
      members.push_back(known.voter);
    }
    return members;
  }
};

void ExpectSays(const host::CallStatus& status, const std::string& phrase) {
  EXPECT_NE(status.message.find(phrase), std::string::npos) << "not '" << phrase << "': " << status;
}

// An entry of the metadata log that brings them.
std::string EntryOf(const std::vector<Voter>& voters) {
  metadata::v1::Entry entry;
  auto& record = *entry.add_records()->mutable_voters();
  for (const Voter& voter : voters) {
    auto& added = *record.add_voters();
    added.set_controller_id(voter.id.controller.value());
    added.set_directory_id(voter.id.directory.ToBytes());
    added.set_endpoint(voter.endpoint);
  }
  return entry.SerializeAsString();
}

TEST_F(QuorumTest, TellsEveryVoterTheSameEntriesInTheSameOrder) {
  Found(3);
  Process& leader = AwaitLeader();
  std::optional<int64_t> last;
  for (int i = 0; i < 20; ++i) last = Append(leader, "entry " + std::to_string(i));
  ASSERT_TRUE(last);
  EXPECT_TRUE(leader.machine.entries.size() == 1) << "nothing is told within a call";
  ASSERT_TRUE(AwaitEverywhere(*last));
  EXPECT_TRUE(IsSameEverywhere());
  EXPECT_EQ(leader.machine.entries.size(), 21u);
  EXPECT_EQ(leader.machine.entries.back(), "entry 19");
  auto founding = ParseFounding(leader.machine.snapshot);
  ASSERT_TRUE(founding);
  EXPECT_EQ(founding->voters, voters_);
}

TEST_F(QuorumTest, AppendsOnlyForWhoLeadsInThatTerm) {
  Found(3);
  Process& leader = AwaitLeader();
  EXPECT_FALSE(leader.quorum->Append(*leader.machine.leading - 1, Bytes::FromString("old")));
  for (auto& [number, p] : processes_) {
    if (p.get() == &leader) continue;
    EXPECT_FALSE(p->quorum->Append(*leader.machine.leading, Bytes::FromString("follower")));
    EXPECT_EQ(p->quorum->leader()->id,
              voters_[static_cast<size_t>(NumberOf(leader)) - 1].id.controller);
  }
}

TEST_F(QuorumTest, FollowsAKilledLeaderWithinAFewRoundTrips) {
  Found(3);
  int killed = NumberOf(AwaitLeader());
  ASSERT_TRUE(AwaitEverywhere(2));
  Instant before = strand_.Now();
  Kill(killed);
  Process& next = AwaitLeader();
  EXPECT_LT(strand_.Now() - before, milliseconds(200)) << "a broken stream is noticed at once";
  auto index = Append(next, "after");
  ASSERT_TRUE(index);
  Start(killed);
  ASSERT_TRUE(AwaitEverywhere(*index));
  EXPECT_TRUE(IsSameEverywhere());
}

TEST_F(QuorumTest, ContinuesFromItsDisksAfterAllWereKilled) {
  Found(3);
  Process& leader = AwaitLeader();
  auto index = Append(leader, "kept");
  ASSERT_TRUE(AwaitEverywhere(*index));
  for (int i = 1; i <= 3; ++i) Kill(i);
  for (int i = 1; i <= 3; ++i) Start(i);
  AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(*index + 1));
  EXPECT_TRUE(IsSameEverywhere());
  EXPECT_EQ(processes_[1]->machine.entries[1], "kept");
}

TEST_F(QuorumTest, SaysWhomItCannotReachAndWhereNowAndThen) {
  Found(3);
  AwaitLeader();
  Kill(2);
  Kill(3);
  LogLines log;
  strand_.RunFor(std::chrono::seconds(4));
  EXPECT_EQ(log.With("has not been reached"), 0) << "a restart is no news";
  strand_.RunFor(std::chrono::seconds(6));
  for (const char* who : {"controller 2 has not been reached at c2:1 for 5 s: nobody listens",
                          "controller 3 has not been reached at c3:1 for 5 s: nobody listens"}) {
    EXPECT_EQ(log.With(who), 1) << who;
  }
  strand_.RunFor(std::chrono::seconds(180));
  EXPECT_EQ(log.With("controller 2 has not been reached"), 4);
}

TEST_F(QuorumTest, MeetsAgainAfterAllHaveMovedAtOnce) {
  Found(3);
  AwaitLeader();
  for (int i = 1; i <= 3; ++i) Kill(i);
  for (const Voter& voter : voters_) config_.moved[voter.endpoint] = MovedFrom(voter.endpoint);
  for (int i = 1; i <= 3; ++i) Start(i);
  Process& leader = AwaitLeader();
  for (const auto& known : leader.quorum->Describe().voters) {
    EXPECT_EQ(known.voter.endpoint, PlaceOf(known.voter.id.controller.value()));
  }
  const auto index = Append(leader, "here");
  ASSERT_TRUE(index);
  EXPECT_TRUE(AwaitEverywhere(*index));
}

TEST_F(QuorumTest, AnswersALeaderWhoseNewAddressIsNotInTheLogYet) {
  Found(3);
  AwaitLeader();
  for (int i = 1; i <= 3; ++i) Kill(i);
  for (int i = 0; i < 2; ++i) config_.moved[voters_[i].endpoint] = MovedFrom(voters_[i].endpoint);
  for (int i = 1; i <= 2; ++i) Start(i);
  Process& leader = AwaitLeader();
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(Append(leader, "missed"));
  const MovedEndpoints moved = std::exchange(config_.moved, {});
  Start(3);
  config_.moved = moved;
  Kill(3 - NumberOf(leader));
  EXPECT_TRUE(AwaitEverywhere(Append(leader, "needs the third").value()));
}

TEST_F(QuorumTest, OneVoterIsAQuorumOfItsOwn) {
  Found(1);
  Process& leader = AwaitLeader(milliseconds(100));
  auto index = Append(leader, "alone");
  ASSERT_TRUE(AwaitEverywhere(*index));
  std::optional<bool> handed;
  leader.quorum->TransferLeadership([&](bool done) { handed = done; });
  ASSERT_TRUE(strand_.RunUntil([&] { return handed.has_value(); }));
  EXPECT_FALSE(*handed) << "there is nobody to hand to";
}

TEST_F(QuorumTest, RefusesWhatCannotBeCommittedBeyondABound) {
  Found(3);
  Process& leader = AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(2));
  int number = NumberOf(leader);
  for (int i = 1; i <= 3; ++i) {
    if (i != number) Kill(i);
  }
  int taken = 0;
  while (Append(leader, "waits")) ++taken;
  EXPECT_EQ(taken, 100);
  // Without a majority it gives up, and says so.
  ASSERT_TRUE(strand_.RunUntil([&] { return !leader.machine.leading; }, milliseconds(2000)));
  EXPECT_FALSE(leader.quorum->leader());
}

TEST_F(QuorumTest, HandsLeadershipOverBeforeItStops) {
  Found(3);
  Process& leader = AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(2));
  Instant before = strand_.Now();
  std::optional<bool> handed;
  leader.quorum->TransferLeadership([&](bool done) { handed = done; });
  ASSERT_TRUE(strand_.RunUntil([&] { return handed.has_value(); }));
  EXPECT_TRUE(*handed);
  Process& next = AwaitLeader();
  EXPECT_NE(&next, &leader);
  EXPECT_LT(strand_.Now() - before, milliseconds(50));
}

TEST_F(QuorumTest, BringsBackAVoterThatIsFarBehindFromDisk) {
  Found(3);
  Process& first = AwaitLeader();
  int behind = NumberOf(first) % 3 + 1;
  Kill(behind);
  Process& leader = AwaitLeader();
  std::optional<int64_t> last;
  for (int i = 0; i < 40; ++i) {
    last = Append(leader, std::string(size_t{1} << 20, static_cast<char>('a' + i % 26)));
    ASSERT_TRUE(last);
    ASSERT_TRUE(AwaitEverywhere(*last));
  }
  Start(behind);
  ASSERT_TRUE(AwaitEverywhere(*last));
  EXPECT_TRUE(IsSameEverywhere());
}

TEST_F(QuorumTest, ReadsCommittedEntriesForWhoLacksThem) {
  Found(3);
  Process& leader = AwaitLeader();
  auto last = Append(leader, "three");
  ASSERT_TRUE(AwaitEverywhere(*last));
  std::optional<Result<std::vector<LogEntry>>> read;
  auto ask = [&](int64_t from) {
    read.reset();
    leader.quorum->ReadEntries(LogIndex(from), 1000, [&](auto entries) { read = entries; });
    EXPECT_FALSE(read);
    EXPECT_TRUE(strand_.RunUntil([&] { return read.has_value(); }));
  };
  ask(2);
  ASSERT_EQ((*read)->size(), 2u);
  EXPECT_EQ((*read)->back().payload.view(), "three");
  ask(4);
  EXPECT_TRUE((*read)->empty());
  ask(1);
  ASSERT_FALSE(*read);
  EXPECT_EQ(read->error().kind, Error::Kind::kNotFound);
}

TEST_F(QuorumTest, ReadsNothingThatIsBeingReplaced) {
  Found(3);
  for (int i = 1; i <= 3; ++i) Kill(i);
  auto entry = [](int64_t index, int64_t term, const std::string& text) {
    return LogEntry{LogIndex(index), Term(term), Bytes::FromString(text)};
  };
  disks_[1].entries = {entry(2, 2, "kept"), entry(3, 2, "replaced")};
  Start(1);
  TestNetwork network(wires_, VoterNumber(2).endpoint);
  auto stream = network.Open(VoterNumber(1).endpoint, "/weir.raft.v1.Peers/Exchange",
                             std::make_shared<Stranger>());
  const raft::LogPosition kept{LogIndex(2), Term(2)};
  // Controller 2 leads in `term`, and has committed all that it speaks of.
  auto lead = [&](int64_t term, std::vector<LogEntry> entries) {
    LogIndex last = kept.index + static_cast<int64_t>(entries.size());
    raft::AppendRequest request{.previous = kept, .last = last, .commit = last};
    stream->Send(Encode({kCluster,
                         {VoterNumber(2).id, VoterNumber(1).id, Term(term), std::move(request)},
                         std::move(entries)}));
    strand_.RunFor(milliseconds(1));
  };
  lead(2, {});
  // While the new term is being written, the entry waits for the next write.
  disks_[1].latency = milliseconds(100);
  lead(3, {});
  lead(3, {entry(3, 3, "new")});
  Quorum& quorum = *processes_[1]->quorum;
  ASSERT_EQ(quorum.commit(), LogIndex(3));
  std::optional<Result<std::vector<LogEntry>>> read;
  quorum.ReadEntries(LogIndex(2), 1000, [&](auto entries) { read = std::move(entries); });
  ASSERT_TRUE(strand_.RunUntil([&] { return read.has_value(); }));
  ASSERT_TRUE(*read) << read->error();
  EXPECT_EQ(**read, std::vector{entry(2, 2, "kept")});
}

TEST_F(QuorumTest, DescribesItsVoters) {
  Found(3);
  Process& leader = AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(2));
  strand_.RunFor(milliseconds(250));
  Quorum::Description description = leader.quorum->Describe();
  EXPECT_EQ(description.commit, LogIndex(2));
  ASSERT_EQ(description.voters.size(), 3u);
  for (const auto& voter : description.voters) {
    EXPECT_EQ(voter.match, LogIndex(2));
    EXPECT_LT(voter.silence, milliseconds(150));
  }
}

TEST_F(QuorumTest, LeavesTheQuorumWhenItsDiskFails) {
  Found(3);
  Process& leader = AwaitLeader();
  disks_[NumberOf(leader)].write_error = Error{Error::Kind::kFull, "no space left"};
  ASSERT_TRUE(Append(leader, "lost"));
  ASSERT_TRUE(strand_.RunUntil([&] { return leader.failed.has_value(); }));
  EXPECT_EQ(leader.failed->kind, Error::Kind::kFull);
  EXPECT_FALSE(leader.quorum->is_leader());
  EXPECT_FALSE(Append(leader, "refused"));
  Kill(NumberOf(leader));
  AwaitLeader();
}

TEST_F(QuorumTest, ARemovedLeaderHandsOver) {
  Found(3);
  Process& leader = AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(2));
  std::vector<Voter> left = voters_;
  left.erase(left.begin() + NumberOf(leader) - 1);
  Instant before = strand_.Now();
  ASSERT_TRUE(Append(leader, EntryOf(left)));
  ASSERT_TRUE(strand_.RunUntil([&] { return Leader() != nullptr && Leader() != &leader; }));
  EXPECT_LT(strand_.Now() - before, milliseconds(50)) << "it was missed only when it was silent";
}

TEST_F(QuorumTest, LearnsNoEndpointFromALeaderThatWasDeposed) {
  Found(3);
  Process& leader = AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(2));
  const int told = NumberOf(leader) % 3 + 1;
  const int deposed = told % 3 + 1;
  const Term before = leader.quorum->Describe().term - 1;
  std::vector<Voter> moved = voters_;
  moved.front().endpoint = "elsewhere:1";
  const LogEntry late{LogIndex(2), before, Bytes::FromString(EntryOf(moved))};
  raft::AppendRequest request{.previous = kFoundingPosition, .last = late.index};
  Say(told,
      Encode({kCluster, {VoterNumber(deposed).id, VoterNumber(told).id, before, request}, {late}}));
  EXPECT_EQ(MembersKnownTo(told), voters_);
}

TEST_F(QuorumTest, ForgetsAnEndpointWithTheEntryThatIsCutOff) {
  Found(3);
  const int first = NumberOf(AwaitLeader());
  ASSERT_TRUE(AwaitEverywhere(2));
  const int second = first % 3 + 1;
  const int third = second % 3 + 1;
  Kill(second);
  Kill(third);
  std::vector<Voter> moved = voters_;
  moved[static_cast<size_t>(first) - 1].endpoint = "elsewhere:1";
  ASSERT_TRUE(Append(*processes_.at(first), EntryOf(moved)));
  strand_.RunFor(milliseconds(10));
  EXPECT_EQ(MembersKnownTo(first), moved) << "it holds from the moment it is appended";
  Kill(first);
  Start(second);
  Start(third);
  AwaitLeader();
  Start(first);
  EXPECT_EQ(MembersKnownTo(first), moved) << "it is still in this one's log";
  ASSERT_TRUE(AwaitEverywhere(3));
  EXPECT_EQ(MembersKnownTo(first), voters_);
}

TEST_F(QuorumTest, EndsTheStreamOfAnotherClusterOrAnotherDisk) {
  Found(3);
  raft::VoterId first = VoterNumber(1).id;
  raft::VoterId second = VoterNumber(2).id;
  raft::VoterId wiped{ControllerId(2), DirectoryId(Uuid::FromRandom(9, 9))};
  struct Case {
    ClusterId cluster;
    raft::VoterId from;
    raft::VoterId to;
    std::string words;
  };
  for (const Case& c : {Case{ClusterId(Uuid::FromRandom(8, 8)), second, first, "to cluster"},
                        Case{kCluster, wiped, first, "is not a member"},
                        Case{kCluster, second, wiped, "this is controller 1"}}) {
    auto ended =
        EndAfter(1, Encode({c.cluster, {c.from, c.to, Term(900), raft::TimeoutNow{}}, {}}));
    EXPECT_EQ(ended.code, host::StatusCode::kFailedPrecondition);
    ExpectSays(ended, c.words);
  }
  EXPECT_LT(AwaitLeader().quorum->Describe().term, Term(900));
}

TEST_F(QuorumTest, AnEmptyControllerJoinsOnlyWhoAsksItByItsOwnDisk) {
  const Voter empty = VoterNumber(4);
  std::vector<ClusterId> joined;
  PeerService service;
  service.AwaitInvitation(empty.id, [&](ClusterId cluster) -> Quorum* {
    joined.push_back(cluster);
    return nullptr;
  });
  TestNetwork network(wires_, empty.endpoint);
  ASSERT_TRUE(network.Listen(empty.endpoint, service.Methods()));
  auto say = [&](const raft::VoterId& to, decltype(raft::Message::body) body) {
    return EndAfter(4, Encode({kCluster, {VoterNumber(1).id, to, Term(2), std::move(body)}, {}}));
  };
  // Some cluster's leader still has the address, and means the disk that was there before.
  const raft::VoterId wiped{empty.id.controller, DirectoryId(Uuid::FromRandom(9, 9))};
  ExpectSays(say(wiped, raft::AppendRequest{}), "has no cluster yet");
  ExpectSays(say(VoterNumber(5).id, raft::AppendRequest{}), "has no cluster yet");
  ExpectSays(say(empty.id, raft::AppendResponse{}), "has no cluster yet");
  EXPECT_TRUE(joined.empty());
  say(empty.id, raft::AppendRequest{});
  EXPECT_EQ(joined, std::vector{kCluster});
}

TEST_F(QuorumTest, EndsTheStreamOfWhoSaysWhatNoMemberCan) {
  Found(3);
  Process& leader = AwaitLeader();
  ASSERT_TRUE(AwaitEverywhere(2));
  const int number = NumberOf(leader);
  const int other = number % 3 + 1;
  const Term term = leader.quorum->Describe().term;
  const raft::LogPosition next{LogIndex(3), term};
  auto say = [&](int from, int to, decltype(raft::Message::body) body) {
    return EndAfter(
        to,
        Encode({kCluster, {VoterNumber(from).id, VoterNumber(to).id, term, std::move(body)}, {}}));
  };
  for (int from : {9, other}) {
    ExpectSays(say(from, number, raft::AppendRequest{}), "another leader");
    ExpectSays(say(from, number, raft::SnapshotOffer{next}), "another leader");
  }
  ExpectSays(say(other, number, raft::AppendResponse{.match = next.index}), "nobody has entry 3");
  ExpectSays(say(number, other, raft::SnapshotOffer{{next.index, term + 1}}), "has no entry 3");
  EXPECT_EQ(Leader(), &leader);
  EXPECT_EQ(leader.quorum->Describe().term, term);
}

TEST_F(QuorumTest, EndsAStreamThatSpeaksNonsense) {
  Found(1);
  auto ended = EndAfter(1, {Bytes::FromString("\xff\xff nonsense")});
  EXPECT_EQ(ended.code, host::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace weir::quorum
