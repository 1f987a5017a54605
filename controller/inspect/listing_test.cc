// SPDX-License-Identifier: Apache-2.0
#include "controller/inspect/listing.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "common/metadata/records.h"
#include "common/metadata/security_records.h"
#include "controller/inspect/account_listing.h"

namespace weir::inspect {
namespace {

const TopicId kTopic(Uuid::FromRandom(1, 2));

quorum::LogEntry Entry() {
  metadata::v1::Entry entry;
  metadata::Partition partition;
  for (int32_t node : {2, 1}) {
    partition.replicas.push_back({NodeId(node), DirectoryId(Uuid::FromRandom(3, 3))});
  }
  partition.isr = {NodeId(1), NodeId(2)};
  partition.leader = NodeId(2);
  std::string value = "1000";
  *entry.add_records() = metadata::ToRecord(metadata::Topic{kTopic, "orders", WallTime{5}});
  *entry.add_records() = metadata::ToRecord({kTopic, PartitionIndex(0)}, partition);
  *entry.add_records() = metadata::ToRecord(
      {metadata::ConfigScope::kTopic, kTopic.ToString(), "retention.ms"}, &value);
  *entry.add_records() = metadata::ToTermRecord(Term(3), ControllerId(1));
  return {LogIndex(7), Term(3), Bytes::FromString(entry.SerializeAsString())};
}

TEST(Listing, HasARecordALine) {
  std::ostringstream out;
  List(Entry(), Format::kText, out);
  std::string topic = kTopic.ToString();
  EXPECT_EQ(out.str(), "entry 7 term 3\n  topic orders " + topic + "\n  partition " + topic +
                           "/0 leader 2 epoch 0.0 isr (1 2) on (2 1)\n  config of topic " + topic +
                           " retention.ms=1000\n  term 3 opened by controller 1\n");
}

TEST(Listing, HasAnObjectALineAsJson) {
  std::ostringstream out;
  List(Entry(), Format::kJson, out);
  const std::string text = out.str();
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 1);
  for (const char* piece : {R"("kind":"entry","index":7,"term":3)", R"("name":"orders")",
                            R"("isr":[1,2])", R"("value":"1000")"}) {
    EXPECT_NE(text.find(piece), std::string::npos) << piece << " in " << text;
  }
}

TEST(Listing, ShowsNoSaltKeyOrSeed) {
  // JSON has bytes in base64, where "zzz" is "enp6".
  const security::ScramKeys keys{std::string(32, 'z'), std::string(32, 'z')};
  const security::User user{{{security::ScramMechanism::kSha256, {4096, "zzzzzz", keys, keys}}}};
  metadata::v1::Entry entry;
  *entry.add_records() = metadata::ToDecoySeedRecord("zzzzzz");
  *entry.add_records() = metadata::ToRecord("alice", user);
  for (Format format : {Format::kText, Format::kJson}) {
    std::ostringstream out;
    List(quorum::LogEntry{LogIndex(8), Term(3), Bytes::FromString(entry.SerializeAsString())},
         format, out);
    EXPECT_TRUE(out.str().contains("alice")) << out.str();
    EXPECT_FALSE(out.str().contains("zzz") || out.str().contains("enp6")) << out.str();
  }
}

TEST(Listing, ShowsWhatItDoesNotKnow) {
  std::ostringstream out;
  List(quorum::LogEntry{LogIndex(8), Term(3), Bytes::FromString("\xff\xff")}, Format::kText, out);
  EXPECT_EQ(out.str(), "entry 8 term 3: no weir.metadata.v1.Entry; 2 bytes\n");
  metadata::v1::Entry newer;
  newer.add_records();
  out.str("");
  List(quorum::LogEntry{LogIndex(9), Term(3), Bytes::FromString(newer.SerializeAsString())},
       Format::kText, out);
  EXPECT_EQ(out.str(), "entry 9 term 3\n  not known to this version: \n");
}

TEST(Listing, ShowsTheAccountAndTheSnapshot) {
  std::ostringstream out;
  List(quorum::Account{.writes = 12,
                       .hard_state = {Term(4), raft::VoterId{ControllerId(2), {}}},
                       .begin = {LogIndex(5), Term(2)},
                       .last = {LogIndex(9), Term(4)},
                       .snapshot = {LogIndex(5), Term(2)}},
       Format::kText, out);
  metadata::v1::Snapshot snapshot;
  *snapshot.add_records() = metadata::ToFeatureRecord("metadata", 1);
  std::string state = snapshot.SerializeAsString();
  EXPECT_TRUE(List(quorum::StoredSnapshot{{LogIndex(5), Term(2)}, Bytes::FromString(state)}, Part(),
                   Format::kText, out));
  EXPECT_EQ(out.str(), "term 4, vote for controller 2 with directory " + DirectoryId().ToString() +
                           ", snapshot to 5@2, entries 6 to 9@4, 12 writes\nsnapshot to 5@2, " +
                           std::to_string(state.size()) +
                           " bytes, 1 records\n  feature metadata level 1\n");
}

quorum::StoredSnapshot SnapshotOfLevels(int count) {
  metadata::v1::Snapshot snapshot;
  for (int level = 1; level <= count; ++level) {
    *snapshot.add_records() = metadata::ToFeatureRecord("metadata", level);
  }
  return {{LogIndex(5), Term(2)}, Bytes::FromString(snapshot.SerializeAsString())};
}

TEST(Listing, OfASnapshotIsTheSameInParts) {
  const quorum::StoredSnapshot snapshot = SnapshotOfLevels(7);
  std::ostringstream whole;
  List(snapshot, Part(), Format::kText, whole);
  const size_t bytes_of_one = SnapshotOfLevels(1).state.size();
  for (const Part& bounds :
       {Part{.records_max = 3}, Part{.bytes_max = 2 * bytes_of_one}, Part{.bytes_max = 1}}) {
    std::ostringstream out;
    Part part = bounds;
    int parts = 0;
    for (std::optional<PartEnd> end = PartEnd{0, 7}; end && end->next < end->records; ++parts) {
      end = List(snapshot, part, Format::kText, out);
      ASSERT_TRUE(end);
      ASSERT_GT(end->next, part.from) << "a part has a record at least";
      part.from = end->next;
    }
    EXPECT_EQ(out.str(), whole.str());
    EXPECT_GT(parts, 2);
  }
}

TEST(Listing, OfAPartOfASnapshotIsAnObjectAsJson) {
  std::ostringstream out;
  auto end = List(SnapshotOfLevels(4), {.from = 2, .records_max = 1}, Format::kJson, out);
  ASSERT_TRUE(end);
  EXPECT_EQ(end->next, 3u);
  EXPECT_EQ(end->records, 4u);
  const std::string bytes = std::to_string(SnapshotOfLevels(4).state.size());
  EXPECT_EQ(out.str(), R"({"kind":"snapshot","last":{"index":5,"term":2},"bytes":)" + bytes +
                           R"(,"records":[{"feature_level":{"name":"metadata","level":3}}]})" +
                           "\n");
}

TEST(Listing, SaysWhatIsNoSnapshot) {
  const quorum::StoredSnapshot nonsense{{LogIndex(5), Term(2)}, Bytes::FromString("\x1a\x7f")};
  std::ostringstream out;
  EXPECT_FALSE(List(nonsense, Part(), Format::kText, out));
  EXPECT_FALSE(List(nonsense, {.from = 3}, Format::kJson, out));
  EXPECT_EQ(out.str(),
            "snapshot to 5@2, 2 bytes: no weir.metadata.v1.Snapshot\n"
            "{\"kind\":\"snapshot\",\"last\":{\"index\":5,\"term\":2},\"bytes\":2}\n");
}

}  // namespace
}  // namespace weir::inspect
