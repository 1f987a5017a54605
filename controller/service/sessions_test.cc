// SPDX-License-Identifier: Apache-2.0
// The sessions of nodes at a controller whose log commits when the test says so.
#include "controller/service/sessions.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "common/edge/methods.h"
#include "common/machine/testing/fake_machine_log.h"
#include "common/metadata/apply.h"
#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "tests/sim/world.h"

namespace weir::service {
namespace {

using metadata::Image;
using metadata::NodeState;
using node::v1::FromController;
using std::chrono::milliseconds;

// More than one decision holds.
constexpr int32_t kPartitionsOfATopic = 6'000;
constexpr int32_t kTopics = 2;

// Takes what is sent, and keeps it.
struct Wire final : host::Stream {
  void Send(Pieces message) override { sent.push_back(std::move(message)); }
  size_t queued_bytes() const override { return 0; }
  void Finish(host::CallStatus) override {}
  void Abort(host::CallStatus) override {}
  void PauseReading() override {}
  void ResumeReading() override {}

  std::vector<Pieces> sent;
};

struct NodeEnd {
  std::shared_ptr<Wire> wire;
  std::shared_ptr<host::StreamEvents> controller;

  void Send(const node::v1::FromNode& message) const {
    controller->OnMessage(edge::Encode(message).front());
  }
  void Break() const {
    controller->OnEnd({host::StatusCode::kCancelled, "the connection broke", ""});
  }
  // As a node folds it that has nothing yet.
  Image Received() const {
    Image image;
    for (const Pieces& pieces : wire->sent) {
      FromController message;
      EXPECT_TRUE(edge::Decode(Join(pieces), &message));
      if (message.has_snapshot()) image = metadata::ReadSnapshot(message.snapshot()).value();
      for (const auto& next : message.entries().entries()) {
        image = metadata::Apply(image, next.entry(), LogIndex(next.index()), Term(next.term()));
      }
    }
    return image;
  }
};

class NodeSessions : public testing::Test {
 protected:
  NodeSessions() {
    log_.Serve(&machine_);
    sessions_.Serve(&machine_);
    log_.Lead(1);
    Settle();
  }

  // All that waits commits, and what comes of it, for a moment that ends no grace.
  void Settle() {
    do {
      log_.CommitAll();
      world_.RunFor(milliseconds(1));
    } while (log_.waiting() > 0);
  }
  void Pass(Duration time) {
    for (; time.count() > 0; time -= milliseconds(50)) {
      world_.RunFor(milliseconds(50));
      Settle();
    }
  }

  // The same incarnation each time: a node that lost its connection.
  NodeEnd Open(int32_t node) {
    NodeEnd end{std::make_shared<Wire>(), nullptr};
    end.controller = sessions_.Method()({}, end.wire);
    node::v1::FromNode message;
    message.mutable_register_()->set_node_id(node);
    *message.mutable_register_()->add_features() =
        metadata::ToProto(metadata::SupportedFeatures().front());
    message.mutable_register_()->set_incarnation(std::string(16, 'i'));
    message.mutable_register_()->add_directories(std::string(15, 'd') + static_cast<char>(node));
    end.Send(message);
    return end;
  }
  void SayReady(const NodeEnd& end, int64_t mark = 0) {
    node::v1::FromNode message;
    message.mutable_heartbeat()->set_applied_index(image().index.value());
    message.mutable_heartbeat()->set_ready(true);
    message.mutable_heartbeat()->set_mark(mark);
    end.Send(message);
  }
  NodeEnd Join(int32_t node) {
    NodeEnd end = Open(node);
    Settle();
    SayReady(end);
    Settle();
    EXPECT_EQ(StateOf(node), NodeState::kActive);
    return end;
  }

  // Asks for the time, as a node whose clock is so far ahead of the last answer.
  std::optional<node::v1::ClockAnswer> AskTime(const NodeEnd& end, int64_t ahead_ms) {
    node::v1::FromNode question;
    question.mutable_heartbeat()->set_applied_index(image().index.value());
    question.mutable_heartbeat()->mutable_clock()->set_ahead_ms(ahead_ms);
    end.Send(question);
    FromController answer;
    EXPECT_TRUE(edge::Decode(weir::Join(end.wire->sent.back()), &answer));
    return answer.entries().has_clock() ? std::optional(answer.entries().clock()) : std::nullopt;
  }

  // Of one replica each.
  void CreateTopics() {
    for (uint64_t t = 1; t <= kTopics; ++t) {
      decide::CreateTopic command{.name = "t" + std::to_string(t)};
      command.partition_count = kPartitionsOfATopic;
      command.replication_factor = 1;
      command.new_id = TopicId(Uuid::FromRandom(t, t));
      machine_.Submit(command, {}, [](const MetadataDriver::Told& told) {
        EXPECT_TRUE(told.answer) << told.answer.error();
      });
      Settle();
    }
  }
  int32_t Led() const {
    return static_cast<int32_t>(std::ranges::count_if(
        image().partitions, [](const auto& each) { return each.second.leader != kNoNode; }));
  }

  const Image& image() const { return machine_.committed(); }
  NodeState StateOf(int32_t node) const { return image().nodes.Find(NodeId(node))->state; }
  LogIndex MarkOf(int32_t node) const { return image().nodes.Find(NodeId(node))->mark; }

  sim::World world_{1};
  host::Host host_ = world_.AddProcess("controller-1").host();
  machine::FakeMachineLog log_;
  ActiveController active_{[] { return std::nullopt; }};
  Sessions sessions_{host_, &active_};
  MetadataDriver machine_{decide::MetadataMachine(ControllerId(1)), log_, sessions_,
                          [this](Task0 task) { host_.strand.Post(std::move(task)); }};
};

class ManyIsrChanges : public NodeSessions {
 protected:
  ManyIsrChanges() {
    decide::CreateTopic command{.name = "wide"};
    command.partition_count = 200;
    command.replication_factor = 2;
    command.new_id = TopicId(Uuid::FromRandom(1, 1));
    machine_.Submit(command, {}, [](const MetadataDriver::Told&) {});
    Settle();
    for (const auto& [id, partition] : image().partitions) {
      if (partition.leader != NodeId(1)) continue;
      node::v1::ChangeIsr& change = *shrinks_.emplace_back().mutable_change_isr();
      change.set_topic_id(id.topic.ToBytes());
      change.set_partition(id.index.value());
      change.set_leader_epoch(partition.leader_epoch.value());
      change.set_partition_epoch(partition.partition_epoch.value());
      change.add_isr()->set_node_id(1);
      change.mutable_isr(0)->set_node_epoch(image().nodes.Find(NodeId(1))->epoch.value());
    }
  }

  void SendAll() const {
    for (const auto& shrink : shrinks_) leader_.Send(shrink);
  }
  int64_t Shrunk() const {
    return std::ranges::count_if(machine_.tip().partitions,
                                 [](const auto& each) { return each.second.isr.size() == 1; });
  }

  NodeEnd leader_ = Join(1);
  NodeEnd follower_ = Join(2);
  std::vector<node::v1::FromNode> shrinks_;
};

TEST_F(ManyIsrChanges, ShareAnEntryAndAreRefusedOneByOne) {
  node::v1::ChangeIsr& stale = *shrinks_.at(50).mutable_change_isr();
  stale.set_partition_epoch(stale.partition_epoch() - 1);
  const LogIndex before = image().index;
  SendAll();
  Pass(milliseconds(50));
  EXPECT_EQ(Shrunk(), std::ssize(shrinks_) - 1);
  EXPECT_LE(image().index, before + 5);
  std::vector<int32_t> refused;
  for (const Pieces& pieces : leader_.wire->sent) {
    FromController message;
    ASSERT_TRUE(edge::Decode(weir::Join(pieces), &message));
    if (message.has_isr_refused()) refused.push_back(message.isr_refused().partition());
  }
  EXPECT_EQ(refused, std::vector{stale.partition()});
}

TEST_F(ManyIsrChanges, AreDecidedBeforeTheNodesNextRequest) {
  SendAll();
  node::v1::FromNode next;
  next.mutable_allocate_producer_ids();
  leader_.Send(next);
  EXPECT_EQ(Shrunk(), std::ssize(shrinks_));
}

TEST_F(ManyIsrChanges, AreNotDecidedOnceANewerSessionIsOpen) {
  SendAll();
  const NodeEnd newer = Open(1);
  const int64_t decided = Shrunk();
  ASSERT_LT(decided, std::ssize(shrinks_));
  Pass(milliseconds(50));
  EXPECT_EQ(Shrunk(), decided);
}

TEST_F(NodeSessions, KeepANodeOutOfIsrsBetweenThePartsOfItsFencing) {
  const NodeEnd leader = Join(1);
  const NodeEnd follower = Join(2);
  decide::CreateTopic command{.name = "wide", .partition_count = kPartitionsOfATopic};
  command.replication_factor = 2;
  command.new_id = TopicId(Uuid::FromRandom(1, 1));
  machine_.Submit(command, {}, [](const MetadataDriver::Told&) {});
  Settle();
  follower.Break();
  const PartitionId id = image().partitions.begin()->first;
  while (image().partitions.Find(id)->IsInSync(NodeId(2))) {
    SayReady(leader);
    log_.CommitAll();
    world_.RunFor(milliseconds(50));
  }
  ASSERT_TRUE(machine_.tip().nodes.Find(NodeId(2))->is_active());
  node::v1::FromNode message;
  node::v1::ChangeIsr& change = *message.mutable_change_isr();
  change.set_topic_id(id.topic.ToBytes());
  change.set_leader_epoch(image().partitions.Find(id)->leader_epoch.value());
  change.set_partition_epoch(image().partitions.Find(id)->partition_epoch.value());
  for (const auto& [number, node] : image().nodes) {
    auto* member = change.add_isr();
    member->set_node_id(number.value());
    member->set_node_epoch(node.epoch.value());
  }
  leader.Send(message);
  EXPECT_FALSE(machine_.tip().partitions.Find(id)->IsInSync(NodeId(2)));
}

TEST_F(NodeSessions, TellWhatMostClocksShow) {
  constexpr int64_t kTenDaysMs = 864'000'000;
  std::vector<NodeEnd> nodes = {Join(1), Join(2), Join(3)};
  FromController first;
  ASSERT_TRUE(edge::Decode(weir::Join(nodes[0].wire->sent.front()), &first));
  EXPECT_TRUE(first.registered().compares_clocks());
  auto answer = AskTime(nodes[0], kTenDaysMs);
  ASSERT_TRUE(answer);
  EXPECT_FALSE(answer->has_agreed_ahead_ms()) << "one decides alone";
  EXPECT_EQ(answer->bound_ms(), 60'000);
  AskTime(nodes[1], 50);
  AskTime(nodes[2], -40);
  Pass(milliseconds(200));
  answer = AskTime(nodes[0], kTenDaysMs);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->agreed_ahead_ms(), 50);
  EXPECT_LE(std::abs(answer->time_ms() - host_.clock.WallNow().ms), 1);
  const decide::Clocks::Comparison known = sessions_.clocks().Compare();
  EXPECT_TRUE(known.differ);
  EXPECT_EQ(known.nodes_ahead_ms.at(NodeId(1)), kTenDaysMs - 50);
}

TEST_F(NodeSessions, AnswerNodesThatAskForNoTimeAsEver) {
  NodeEnd node = Join(1);
  FromController answer;
  ASSERT_TRUE(edge::Decode(weir::Join(node.wire->sent.back()), &answer));
  EXPECT_TRUE(answer.has_entries());
  EXPECT_FALSE(answer.entries().has_clock());
}

TEST_F(NodeSessions, FenceOneNodeAfterTheOther) {
  std::vector<NodeEnd> nodes = {Join(1), Join(2), Join(3)};
  // If most sessions broke, the controller would suspect itself.
  const std::vector<NodeEnd> stay = {Join(4), Join(5), Join(6)};
  for (const NodeEnd& node : nodes) node.Break();
  node::v1::FromNode lost;
  for (const int32_t id : {1, 2, 3}) lost.mutable_heartbeat()->add_disconnected_nodes(id);
  stay.front().Send(lost);
  world_.RunFor(milliseconds(200));
  for (int32_t fenced = 1; fenced <= 3; ++fenced) {
    EXPECT_EQ(log_.waiting(), 1u) << "the next is decided when the one before is answered";
    log_.CommitAll();
    world_.RunFor(milliseconds(1));
    EXPECT_EQ(StateOf(fenced), NodeState::kFenced);
  }
  EXPECT_EQ(log_.waiting(), 0u);
}

TEST_F(NodeSessions, SkipTheGracePeriodOnlyForTheIncarnationThatIsReportedCrashed) {
  const NodeEnd reporter = Join(1);
  Join(2).Break();
  const auto report = [&](int64_t node_epoch) {
    node::v1::FromNode message;
    auto* crashed = message.mutable_heartbeat()->add_crashed_nodes();
    crashed->set_node_id(2);
    crashed->set_node_epoch(node_epoch);
    reporter.Send(message);
    Settle();
  };
  const NodeEpoch epoch = image().nodes.Find(NodeId(2))->epoch;
  report(epoch.value() - 1);
  EXPECT_EQ(StateOf(2), NodeState::kActive);
  report(epoch.value());
  EXPECT_EQ(StateOf(2), NodeState::kFenced);
}

// The log is full, and what the node begins meanwhile comes to nothing.
TEST_F(NodeSessions, ForgetNoNodeThatBeginsToComeBack) {
  NodeEnd node = Join(1);
  Open(2);
  log_.room = log_.waiting();
  node.Break();
  world_.RunFor(milliseconds(160));
  NodeEnd again = Open(1);
  world_.RunFor(milliseconds(200));
  again.Break();
  EXPECT_EQ(StateOf(1), NodeState::kActive);
  log_.room = 1000;
  Pass(milliseconds(500));
  EXPECT_EQ(StateOf(1), NodeState::kFenced);
}

TEST_F(NodeSessions, LeaveANodeAloneThatIsBackBeforeItIsFenced) {
  NodeEnd node = Join(1);
  log_.room = 0;
  node.Break();
  world_.RunFor(milliseconds(160));
  NodeEnd again = Open(1);
  Settle();
  const int64_t last = log_.last();
  log_.room = 1000;
  Pass(milliseconds(500));
  EXPECT_EQ(StateOf(1), NodeState::kActive);
  EXPECT_EQ(log_.last(), last);
}

// By it a data folder that comes back as an older copy is known.
TEST_F(NodeSessions, RememberTheMarkWithWhichANodeIsLetInAndGoes) {
  NodeEnd node = Open(1);
  Settle();
  SayReady(node, 5);
  Settle();
  EXPECT_EQ(MarkOf(1), LogIndex(5));
  SayReady(node, 6);
  Settle();
  EXPECT_EQ(MarkOf(1), LogIndex(5)) << "it is no news at once";
  node.Break();
  Pass(milliseconds(500));
  EXPECT_EQ(StateOf(1), NodeState::kFenced);
  EXPECT_EQ(MarkOf(1), LogIndex(6));
}

TEST_F(NodeSessions, RememberAMarkEveryHour) {
  NodeEnd node = Open(1);
  Settle();
  const int64_t before = log_.last();
  constexpr int kSeconds = 2 * 3600 + 60;
  for (int second = 0; second < kSeconds; ++second) {
    SayReady(node, 1 + second / 60);
    Settle();
    world_.RunFor(std::chrono::seconds(1));
  }
  EXPECT_EQ(StateOf(1), NodeState::kActive);
  EXPECT_GE(MarkOf(1), LogIndex(120));
  EXPECT_EQ(log_.last(), before + 3);
}

class HalfUnfenced : public NodeSessions {
 protected:
  // One node, which had more partitions than one decision holds, is back; the first of them are to
  // be led by it again, and that is not committed yet.
  HalfUnfenced() {
    NodeEnd node = Join(1);
    CreateTopics();
    node.Break();
    Pass(milliseconds(500));
    EXPECT_EQ(Led(), 0);
    back_ = Open(1);
    Settle();
    SayReady(back_);
    EXPECT_EQ(log_.waiting(), 1u);
  }

  static constexpr int32_t kAll = kTopics * kPartitionsOfATopic;
  NodeEnd back_;
};

TEST_F(HalfUnfenced, NodesAreGivenTheRestWhileTheyAreThere) {
  log_.CommitAll();
  EXPECT_LT(Led(), kAll);
  Settle();
  EXPECT_EQ(Led(), kAll);
}

TEST_F(HalfUnfenced, NodesThatDieAreNotMadeActiveAgain) {
  back_.Break();
  world_.RunFor(milliseconds(200));
  for (int round = 0; round < 20; ++round) {
    log_.CommitAll();
    world_.RunFor(milliseconds(1));
  }
  EXPECT_EQ(log_.waiting(), 0u);
  EXPECT_EQ(StateOf(1), NodeState::kFenced);
  EXPECT_EQ(Led(), 0);
}

TEST_F(HalfUnfenced, NodesThatAreBackInTimeAreGivenTheRest) {
  back_.Break();
  Settle();
  EXPECT_LT(Led(), kAll);
  NodeEnd again = Open(1);
  Settle();
  SayReady(again);
  Settle();
  EXPECT_EQ(Led(), kAll);
}

// It has the entry, and nobody who waits for its answer.
TEST_F(HalfUnfenced, NodesAreGivenTheRestByTheNextController) {
  log_.Follow();
  log_.Lead(2);
  Settle();
  EXPECT_GT(Led(), 0);
  EXPECT_LT(Led(), kAll);
  NodeEnd again = Open(1);
  Settle();
  SayReady(again);
  Settle();
  EXPECT_EQ(Led(), kAll);
}

// Nodes that start together, as after a power failure, and each of which comes to another image.
TEST_F(NodeSessions, SendOneSnapshotToAllThatComeWithinAWhile) {
  NodeEnd first = Join(1);
  CreateTopics();
  std::set<const char*> written;
  auto join = [&](int32_t id) {
    NodeEnd node = Join(id);
    for (const Pieces& message : node.wire->sent) {
      for (const Bytes& piece : message) {
        if (piece.size() > 100'000) written.insert(piece.data());
      }
    }
    return node;
  };
  std::vector<NodeEnd> nodes;
  for (int32_t id = 2; id <= 20; ++id) nodes.push_back(join(id));
  EXPECT_EQ(written.size(), 1u);
  for (const NodeEnd& node : nodes) EXPECT_EQ(node.Received(), image());
  // It is not kept for who comes much later.
  Pass(std::chrono::seconds(11));
  NodeEnd late = join(21);
  EXPECT_EQ(written.size(), 2u);
  EXPECT_EQ(late.Received(), image());
}

}  // namespace
}  // namespace weir::service
