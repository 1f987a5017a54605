// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "common/metadata/apply.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/diff.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/placement.h"
#include "common/metadata/records.h"
#include "common/metadata/security_records.h"
#include "common/metadata/snapshot.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "common/metadata/topic_name.h"

namespace weir::metadata {
namespace {

template <class Id>
Id Made(uint64_t number) {
  return Id(Uuid::FromRandom(number, number * 31 + 7));
}

Node MadeNode(int32_t id, const std::string& rack) {
  Node node;
  node.id = NodeId(id);
  node.epoch = NodeEpoch(id);
  node.incarnation = Made<Incarnation>(static_cast<uint64_t>(100 + id));
  node.listeners = {{"client", "host", 1000 + id}};
  node.rack = rack;
  node.directories = {Made<DirectoryId>(static_cast<uint64_t>(200 + id))};
  node.state = NodeState::kActive;
  return node;
}

Partition MadePartition(const Image& image, std::vector<int32_t> nodes) {
  Partition partition;
  for (int32_t id : nodes) {
    partition.replicas.push_back({NodeId(id), image.nodes.Find(NodeId(id))->directories[0]});
    partition.isr.push_back(NodeId(id));
  }
  std::ranges::sort(partition.isr);
  partition.leader = NodeId(nodes[0]);
  return partition;
}

// A cluster's life: every kind of record, and things that come and go.
std::vector<v1::Record> Life() {
  Image image;
  std::vector<v1::Record> records;
  auto add = [&](const v1::Record& record) {
    records.push_back(record);
    image = Apply(std::move(image), record);
  };
  add(ToClusterRecord(Made<ClusterId>(1), WallTime{5}));
  add(ToRecord(std::vector<Voter>{{ControllerId(1), Made<DirectoryId>(9), "c:1"}}));
  add(ToFeatureRecord("metadata", 1));
  add(ToTermRecord(Term(2), ControllerId(1)));
  for (int32_t id : {1, 2, 3}) add(ToRecord(MadeNode(id, id == 3 ? "b" : "a")));
  for (uint64_t t : {50, 51}) {
    auto topic = Made<TopicId>(t);
    add(ToRecord(Topic{topic, "topic-" + std::to_string(t), WallTime{6}}));
    std::string value = "2";
    add(ToRecord(ConfigKey{ConfigScope::kTopic, topic.ToString(), "min.insync.replicas"}, &value));
    add(ToRecord({topic, PartitionIndex(0)}, MadePartition(image, {1, 2, 3})));
    add(ToRecord({topic, PartitionIndex(1)}, MadePartition(image, {2, 3, 1})));
  }
  PartitionId first{Made<TopicId>(50), PartitionIndex(0)};
  Partition moved = *image.partitions.Find(first);
  moved.isr = {NodeId(2)};
  moved.eligible_leaders = {NodeId(1)};
  moved.outdated = {NodeId(3)};
  moved.leader = NodeId(2);
  ++moved.leader_epoch;
  ++moved.partition_epoch;
  add(ToRecord(first, moved));
  add(ToRecord(ProducerIds{NodeId(1), NodeEpoch(1), ProducerId(0), ProducerId(1000)}));
  add(ToRecord(RecentRequests::Request{Made<RequestId>(70), "answer"}));
  add(ToRemoveTopicRecord(Made<TopicId>(51)));
  return records;
}

v1::Entry EntryOf(const std::vector<v1::Record>& records, size_t from, size_t to) {
  v1::Entry entry;
  for (size_t i = from; i < to; ++i) *entry.add_records() = records[i];
  return entry;
}

Image Folded(const std::vector<v1::Record>& records) {
  return Apply(Image(), EntryOf(records, 0, records.size()), LogIndex(2), Term(2));
}

TEST(Image, EverySplitOfAStreamFoldsToTheSame) {
  auto records = Life();
  Image whole = Folded(records);
  for (size_t split = 1; split < records.size(); ++split) {
    Image parts = Apply(Image(), EntryOf(records, 0, split), LogIndex(1), Term(1));
    parts = Apply(parts, EntryOf(records, split, records.size()), LogIndex(2), Term(2));
    EXPECT_EQ(parts, whole) << "split at " << split;
  }
}

TEST(Image, ARemovedTopicLeavesNothingBehind) {
  Image image = Folded(Life());
  EXPECT_EQ(image.TopicNamed("topic-51"), nullptr);
  EXPECT_EQ(image.PartitionCount(Made<TopicId>(51)), 0);
  EXPECT_EQ(image.PartitionCount(Made<TopicId>(50)), 2);
  ASSERT_EQ(image.configs.size(), 1u);
  const auto& [key, value] = *image.configs.begin();
  EXPECT_EQ(image.config_bytes, ConfigBytes(key, value));
}

TEST(Image, AnOlderCopyNeverChanges) {
  auto records = Life();
  Image before = Apply(Image(), EntryOf(records, 0, 8), LogIndex(1), Term(1));
  std::string bytes = SerializeDeterministically(ToSnapshot(before));
  Image after = Apply(before, EntryOf(records, 8, records.size()), LogIndex(2), Term(2));
  EXPECT_EQ(SerializeDeterministically(ToSnapshot(before)), bytes);
  EXPECT_FALSE(before == after);
}

TEST(Snapshot, RoundTripsToEqualImagesAndBytes) {
  Image image = Folded(Life());
  v1::Snapshot snapshot = ToSnapshot(image);
  Image again = FromSnapshot(snapshot);
  EXPECT_EQ(again, image);
  EXPECT_EQ(SerializeDeterministically(ToSnapshot(again)), SerializeDeterministically(snapshot));
}

TEST(Snapshot, IsWrittenAndReadRecordByRecord) {
  Image image = Folded(Life());
  std::string bytes = WriteSnapshot(image);
  EXPECT_EQ(bytes, SerializeDeterministically(ToSnapshot(image)));
  EXPECT_EQ(*ReadSnapshot(bytes), image);
  EXPECT_EQ(*ReadSnapshot(WriteSnapshot(Image())), Image());
}

TEST(Snapshot, IsTheSameInPieces) {
  Image image = Folded(Life());
  SnapshotWriter writer(image);
  std::string all;
  int pieces = 0;
  for (std::string piece = writer.Next(60); !piece.empty(); piece = writer.Next(60)) {
    all += piece;
    ++pieces;
  }
  EXPECT_GT(pieces, 3);
  EXPECT_EQ(all, WriteSnapshot(image));
}

TEST(Snapshot, IsContinuedByWhatCommittedSince) {
  auto records = Life();
  for (size_t split = 1; split < records.size(); ++split) {
    Image image = Apply(Image(), EntryOf(records, 0, split), LogIndex(1), Term(1));
    std::string bytes = WriteSnapshot(image);
    int64_t index = 1;
    for (size_t at = split; at < records.size(); at += 2) {
      v1::Entry entry = EntryOf(records, at, std::min(at + 2, records.size()));
      entry.set_request_id(Made<RequestId>(at).ToBytes());
      ++index;
      bytes += ContinueSnapshot(entry.SerializeAsString(), LogIndex(index), Term(index));
      image = Apply(std::move(image), entry, LogIndex(index), Term(index));
    }
    EXPECT_EQ(*JudgeSnapshot(bytes), image) << "split at " << split;
  }
}

TEST(Snapshot, IsTakenApartIntoItsRecords) {
  v1::Snapshot snapshot = ToSnapshot(Folded(Life()));
  std::string bytes = SerializeDeterministically(snapshot);
  auto records = RecordsIn(bytes);
  ASSERT_TRUE(records);
  std::vector<std::string> expected;
  for (const v1::Record& record : snapshot.records()) {
    expected.push_back(SerializeDeterministically(record));
  }
  EXPECT_EQ(std::vector<std::string>(records->begin(), records->end()), expected);
}

TEST(Snapshot, BytesThatEndWithinARecordAreRefused) {
  std::string bytes = WriteSnapshot(Folded(Life()));
  EXPECT_FALSE(ReadSnapshot(std::string_view(bytes).substr(0, bytes.size() - 1)));
  EXPECT_FALSE(RecordsIn(std::string_view(bytes).substr(0, bytes.size() - 1)));
  bytes.back() = '\0';
  bytes += '\0';
  EXPECT_FALSE(ReadSnapshot(bytes));
  EXPECT_FALSE(ReadSnapshot("\x1a\xff\xff\xff\xff\x7f"));
}

// Every field has another value than its default.
Image WithAMirror() {
  Image image = Apply(Folded(Life()), ToFeatureRecord("metadata", 11));
  const Mirror mirror{"old", LogIndex(2), {3}, "spec", "hunter2", "source", true, true, {4, 5}};
  const PartitionId id{Made<TopicId>(50), PartitionIndex(0)};
  const MirroredTopic topic{"old", Made<TopicId>(6), MirrorPhase::kPromoted, {7}, {8}, {9}, true};
  const MirroredPartition partition{Offset(0), true,           Offset(10), Offset(11), {12},
                                    13,        LeaderEpoch(1), Offset(14), -1,         15};
  for (const v1::Record& record :
       {ToRecord(mirror), ToRecord(id.topic, topic), ToRecord(id, partition)}) {
    image = Apply(std::move(image), record);
  }
  EXPECT_TRUE(*image.mirrors.Find("old") == mirror);
  EXPECT_TRUE(*image.mirrored_topics.Find(id.topic) == topic);
  EXPECT_TRUE(*image.mirrored_partitions.Find(id) == partition);
  return image;
}

TEST(Mirror, RoundTripsThroughRecordsAndSnapshots) {
  const Image image = WithAMirror();
  EXPECT_EQ(JudgeSnapshot(WriteSnapshot(image)).value(), image);
}

TEST(Mirror, IsPrintedWithoutItsSecrets) {
  const v1::Record record = ToRecord(*WithAMirror().mirrors.Find("old"));
  EXPECT_TRUE(record.ShortDebugString().contains("hunter2"));
  EXPECT_FALSE(WithoutSecrets(record).ShortDebugString().contains("hunter2"));
}

TEST(Mirror, ForgetsATopicWhenEitherIsRemoved) {
  for (const auto& record : {ToRemoveMirrorRecord("old"), ToRemoveTopicRecord(Made<TopicId>(50))}) {
    const Image image = Apply(WithAMirror(), record);
    EXPECT_TRUE(image.mirrored_topics.empty());
    EXPECT_TRUE(image.mirrored_partitions.empty());
  }
}

TEST(Mirror, CannotTruncateAPromotedTopic) {
  const auto is_truncation = [](const std::string& line) {
    return line.ends_with("is truncated, and not copied");
  };
  EXPECT_EQ(std::ranges::count_if(Violations(WithAMirror()), is_truncation), 1);
}

TEST(Diff, NamesWhatChangedAndNothingElse) {
  auto records = Life();
  Image before = Apply(Image(), EntryOf(records, 0, records.size() - 4), LogIndex(1), Term(1));
  Image after = Folded(records);
  Changes changes = Diff(before, after);
  // Topic 51 went, with two partitions; a partition of topic 50 changed its leader.
  ASSERT_EQ(changes.topics.size(), 1u);
  EXPECT_TRUE(changes.topics[0].is_removed());
  ASSERT_EQ(changes.partitions.size(), 3u);
  EXPECT_EQ(std::ranges::count_if(changes.partitions, [](auto& c) { return c.is_removed(); }), 2);
  EXPECT_TRUE(changes.nodes.empty());
  EXPECT_EQ(changes.configs.size(), 1u);
  EXPECT_TRUE(changes.producer_ids.has_value());
  EXPECT_EQ(Diff(after, after), Changes());
}

TEST(Placement, SpreadsLeadersAndReplicas) {
  Image image;
  for (int32_t id = 1; id <= 6; ++id) {
    image.nodes.Set(NodeId(id), MadeNode(id, std::string(1, static_cast<char>('a' + id % 3))));
  }
  for (uint64_t seed = 0; seed < 50; ++seed) {
    auto places = Place(image, 24, 3, seed);
    ASSERT_EQ(places.size(), 24u);
    std::map<NodeId, int> leaders;
    std::map<NodeId, int> replicas;
    for (const auto& place : places) {
      std::set<std::string> racks;
      for (const Replica& replica : place) {
        racks.insert(image.nodes.Find(replica.node)->rack);
        ++replicas[replica.node];
      }
      EXPECT_EQ(racks.size(), 3u) << "three racks hold one replica each";
      ++leaders[place.front().node];
    }
    for (int32_t id = 1; id <= 6; ++id) {
      EXPECT_EQ(leaders[NodeId(id)], 4) << "seed " << seed;
      EXPECT_NEAR(replicas[NodeId(id)], 12, 1) << "seed " << seed;
    }
    EXPECT_EQ(places, Place(image, 24, 3, seed));
  }
}

TEST(Placement, FillsTheDirectoryThatHasLeast) {
  Node node = MadeNode(1, "");
  for (uint64_t d : {301, 302, 303}) node.directories.push_back(Made<DirectoryId>(d));
  node.failed_directories = {node.directories[2]};
  Image image;
  image.nodes.Set(node.id, node);
  for (uint64_t seed = 0; seed < 20; ++seed) {
    // The first holds five already, the third does not work.
    Image now = image;
    for (int32_t i = 0; i < 5; ++i) {
      now.partitions.Set({Made<TopicId>(50), PartitionIndex(i)}, MadePartition(now, {1}));
    }
    std::map<DirectoryId, int> placed;
    for (const auto& place : Place(now, 13, 1, seed)) ++placed[place[0].directory];
    EXPECT_EQ(placed,
              (std::map<DirectoryId, int>{
                  {node.directories[0], 1}, {node.directories[1], 6}, {node.directories[3], 6}}))
        << "seed " << seed;
  }
}

TEST(Placement, SpreadsLeadersOverTheDirectoriesOfANode) {
  Image image;
  for (int32_t id : {1, 2}) {
    Node node = MadeNode(id, "");
    node.directories.push_back(Made<DirectoryId>(static_cast<uint64_t>(300 + id)));
    image.nodes.Set(node.id, node);
  }
  for (uint64_t seed = 0; seed < 20; ++seed) {
    std::map<DirectoryId, int> leaders;
    std::map<DirectoryId, int> replicas;
    for (const auto& place : Place(image, 8, 2, seed)) {
      ++leaders[place[0].directory];
      for (const Replica& replica : place) ++replicas[replica.directory];
    }
    for (const auto& [id, node] : image.nodes) {
      for (const DirectoryId& directory : node.directories) {
        EXPECT_EQ(leaders[directory], 2) << "seed " << seed;
        EXPECT_EQ(replicas[directory], 4) << "seed " << seed;
      }
    }
  }
}

TEST(Placement, LeavesOutWhoIsNotActive) {
  Image image;
  for (int32_t id = 1; id <= 3; ++id) image.nodes.Set(NodeId(id), MadeNode(id, ""));
  Node fenced = MadeNode(2, "");
  fenced.state = NodeState::kFenced;
  image.nodes.Set(NodeId(2), fenced);
  EXPECT_EQ(PlaceableNodes(image), (std::vector<NodeId>{NodeId(1), NodeId(3)}));
}

// Of `nodes` those from `away_from` on are fenced; each third is in one rack.
Image PartlyAway(int32_t nodes, int32_t away_from, bool has_racks) {
  Image image;
  for (int32_t id = 1; id <= nodes; ++id) {
    Node node = MadeNode(id, has_racks ? std::string(1, static_cast<char>('a' + id % 3)) : "");
    if (id >= away_from) node.state = NodeState::kFenced;
    image.nodes.Set(node.id, node);
  }
  return image;
}

TEST(Placement, UsesNodesThatAreAwayWhereOthersDoNotSuffice) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    std::map<NodeId, int> preferred;
    for (const auto& place : Place(PartlyAway(3, 2, false), 9, 3, seed)) {
      EXPECT_EQ(place.size(), 3u);
      ++preferred[place.front().node];
    }
    for (int32_t id = 1; id <= 3; ++id) EXPECT_EQ(preferred[NodeId(id)], 3) << "seed " << seed;
    for (const auto& place : Place(PartlyAway(5, 4, false), 9, 3, seed)) {
      for (const Replica& replica : place) EXPECT_LT(replica.node, NodeId(4)) << "seed " << seed;
    }
    for (const auto& place : Place(PartlyAway(3, 2, false), 4, 1, seed)) {
      EXPECT_EQ(place.front().node, NodeId(1));
    }
  }
}

TEST(Placement, WaitsForARackThatIsAway) {
  // Nodes 3 and 6 are rack a; of it, only 6 is away.
  for (const auto& place : Place(PartlyAway(6, 6, true), 12, 3, 1)) {
    for (const Replica& replica : place) EXPECT_NE(replica.node, NodeId(6));
  }
  Image image = PartlyAway(6, 7, true);
  for (int32_t id : {3, 6}) {
    Node node = *image.nodes.Find(NodeId(id));
    node.state = NodeState::kFenced;
    image.nodes.Set(node.id, node);
  }
  for (const auto& place : Place(image, 12, 3, 1)) {
    std::set<std::string> racks;
    for (const Replica& replica : place) racks.insert(image.nodes.Find(replica.node)->rack);
    EXPECT_EQ(racks.size(), 3u) << "it will be there longer than the rack is away";
  }
}

TEST(TopicConfig, RefusesInWordsThatHelp) {
  struct Case {
    const char* key;
    const char* value;
    const char* words;  // Null: it is right.
  };
  for (const Case& c : {Case{"min.insync.replicas", "2", nullptr},
                        Case{"min.insync.replicas", "0", "1"},
                        Case{"min.insync.replica", "2", "min.insync.replicas"},
                        Case{"retention.ms", "-1", nullptr},
                        Case{"retention.ms", "soon", "retention.ms"},
                        Case{"segment.bytes", "1000", "1048576"},
                        Case{"internal.segment.bytes", "1000", nullptr},
                        Case{"weir.durability", "flush", nullptr},
                        Case{"weir.durability", "disk", "flush"},
                        Case{"cleanup.policy", "delete,compact", nullptr},
                        Case{"cleanup.policy", "shred", "compact"},
                        Case{"unclean.leader.election.enable", "maybe", "true"},
                        Case{"flush.messages", "1", nullptr},
                        Case{"flush.messages", "0", "at least 1"},
                        Case{"flush.ms", "1000", nullptr},
                        Case{"preallocate", "true", nullptr},
                        Case{"local.retention.ms", "-2", nullptr},
                        Case{"local.retention.bytes", "-3", "-2"},
                        Case{"remote.log.copy.disable", "true", nullptr},
                        Case{"remote.storage.enable", "False", nullptr},
                        Case{"remote.storage.enable", "yes", "true or false"},
                        Case{"log.retention.ms", "5", "retention.ms for a topic"}}) {
    auto answer = ValidateTopicConfig(c.key, c.value);
    EXPECT_EQ(answer.has_value(), c.words == nullptr) << c.key << "=" << c.value;
    if (c.words && !answer) {
      EXPECT_NE(answer.error().message.find(c.words), std::string::npos) << answer.error();
    }
  }
}

TEST(TopicConfig, HasBoundsThatItsRefusalsKeepToo) {
  const std::string endless(10 << 20, '7');
  auto key = ValidateTopicConfig(endless, "1");
  ASSERT_FALSE(key);
  EXPECT_NE(key.error().message.find("none has more than 255"), std::string::npos) << key.error();
  for (const char* known : {"retention.ms", "leader.replication.throttled.replicas"}) {
    auto value = ValidateTopicConfig(known, endless);
    ASSERT_FALSE(value);
    EXPECT_NE(value.error().message.find("has at most"), std::string::npos) << value.error();
    EXPECT_LT(value.error().message.size(), 500u);
  }
  std::string many = "0:1";
  for (int i = 1; i < 10'000; ++i) many += "," + std::to_string(i) + ":1";
  EXPECT_TRUE(ValidateTopicConfig("leader.replication.throttled.replicas", many));
}

TEST(TopicConfig, HasItsDefinitionsInOrder) {
  EXPECT_TRUE(std::ranges::is_sorted(TopicConfigDefinitions(), {}, &ConfigDefinition::key));
  for (const ConfigDefinition& definition : TopicConfigDefinitions()) {
    EXPECT_EQ(FindTopicConfig(definition.key), &definition);
    EXPECT_TRUE(
        ValidateTopicConfig(definition.key, definition.default_value, ConfigScope::kCluster))
        << definition.key;
    EXPECT_EQ(definition.is_ignored, definition.description.starts_with("Has no effect in Weir"));
  }
}

TEST(ClusterConfig, HasItsDefinitionsInOrder) {
  EXPECT_TRUE(std::ranges::is_sorted(ClusterConfigDefinitions(), {}, &ConfigDefinition::key));
  for (const ConfigDefinition& definition : ClusterConfigDefinitions()) {
    EXPECT_EQ(FindClusterConfig(definition.key), &definition);
    EXPECT_EQ(FindTopicConfig(definition.key), nullptr) << definition.key;
    EXPECT_EQ(ValidateTopicConfig(definition.key, definition.default_value, ConfigScope::kCluster)
                  .has_value(),
              !definition.is_fixed)
        << definition.key;
    EXPECT_EQ(definition.is_ignored, definition.description.starts_with("Has no effect in Weir"));
  }
}

TEST(ClusterConfig, IsRefusedWhereItDoesNotHold) {
  struct Case {
    const char* key;
    const char* value;
    ConfigScope scope;
    const char* words;  // Null: it is right.
  };
  using enum ConfigScope;
  for (const Case& c :
       {Case{"num.partitions", "6", kCluster, nullptr},
        Case{"num.partitions", "10001", kCluster, "1 to 10000"},
        Case{"num.partitions", "6", kTopic, "set it for the whole cluster"},
        Case{"num.partitions", "6", kNode, "set it for the whole cluster"},
        Case{"retention.ms", "6", kNode, "set it for the whole cluster"},
        Case{"leader.replication.throttled.rate", "6", kNode, nullptr},
        Case{"node.id", "6", kCluster, "cannot be set"},
        Case{"auto.create.topic.enable", "true", kCluster, "auto.create.topics.enable"},
        Case{"replica.selector.class", "LeaderSelector", kCluster, "RackAwareReplicaSelector"}}) {
    auto answer = ValidateTopicConfig(c.key, c.value, c.scope);
    EXPECT_EQ(answer.has_value(), c.words == nullptr) << c.key << "=" << c.value;
    if (c.words && !answer) {
      EXPECT_NE(answer.error().message.find(c.words), std::string::npos) << answer.error();
    }
  }
}

TEST(ClusterConfig, HoldsOnANodeThatHasNoOther) {
  Image image;
  image.configs.Set({ConfigScope::kCluster, "", "leader.replication.throttled.rate"}, "7");
  image.configs.Set({ConfigScope::kNode, "2", "leader.replication.throttled.rate"}, "5");
  EXPECT_EQ(ReplicationRatesOf(image, NodeId(1)).as_leader, 7);
  EXPECT_EQ(ReplicationRatesOf(image, NodeId(2)).as_leader, 5);
}

TEST(GroupConfig, IsStoredInAScopeThatEveryVersionReads) {
  const ConfigKey key{ConfigScope::kGroup, "billing", "consumer.session.timeout.ms"};
  const std::string value = "50000";
  const v1::Record record = ToRecord(key, &value);
  EXPECT_EQ(record.config().scope(), v1::ConfigRecord::SCOPE_CLUSTER);
  EXPECT_EQ(record.config().resource(), "groups/billing");
  EXPECT_EQ(KeyOf(record.config()), key);
}

TEST(ConfigList, GainsAndLosesItems) {
  EXPECT_EQ(WithItems("compact", "delete, compact"), "compact,delete");
  EXPECT_EQ(WithItems("", "0:1"), "0:1");
  EXPECT_EQ(WithoutItems("0:1,0:2", "0:2,0:3"), "0:1");
  EXPECT_EQ(WithoutItems("delete", "delete"), "");
}

TEST(TopicConfig, KnowsWhatKafkasBrokersCallTheDefaults) {
  EXPECT_EQ(NameAmongBrokers("segment.ms"), "log.roll.ms");
  EXPECT_EQ(NameAmongBrokers("compression.type"), "compression.type");
  EXPECT_EQ(TopicConfigOfBrokers("log.roll.hours"), "segment.ms");
  EXPECT_EQ(TopicConfigOfBrokers("segment.ms"), "");
  EXPECT_EQ(ValueOfBrokers("log.roll.hours", "24"), "86400000");
  EXPECT_EQ(ValueOfBrokers("log.retention.minutes", "-1"), "-1");
  EXPECT_EQ(ValueOfBrokers("log.retention.ms", "7"), "7");
}

TEST(TopicConfig, ConvertsEveryValueOfAnAliasThatItAccepts) {
  for (const BrokerName& alias : BrokerNames()) {
    if (alias.unit == 1) continue;
    for (const char* text : {"168", "168 ", " 168", "168\r\n", "\t0168"}) {
      EXPECT_EQ(ValueOfBrokers(alias.name, text), std::to_string(168 * alias.unit)) << text;
    }
    for (const char* text : {"", " ", "1.5", "1 68", "99999999999999999999", "999999999999999 "}) {
      const std::string value = ValueOfBrokers(alias.name, text);
      EXPECT_FALSE(ValidateTopicConfig(alias.key, value, ConfigScope::kCluster)) << text;
    }
  }
}

TEST(TopicName, IsKafkas) {
  for (const char* good : {"a", "A.b_c-9", "..."}) EXPECT_TRUE(ValidateTopicName(good)) << good;
  for (const char* bad : {"", ".", "..", "a b", "a/b", "ä"}) {
    EXPECT_FALSE(ValidateTopicName(bad)) << bad;
  }
  EXPECT_TRUE(ValidateTopicName(std::string(249, 'a')));
  EXPECT_FALSE(ValidateTopicName(std::string(250, 'a')));
}

}  // namespace
}  // namespace weir::metadata
