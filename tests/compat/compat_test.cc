// SPDX-License-Identifier: Apache-2.0
// The promise of docs/COMPATIBILITY.md: what was offered works, and what was stored opens whole.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <regex>

#include "client/driver/record_bytes.h"
#include "common/records/batch_builder.h"
#include "tests/chaos/child.h"
#include "tests/compat/old_cluster.h"
#include "tests/compat/session.h"
#include "tests/compat/stored_schemas.h"
#include "tests/compat/surface.h"

namespace weir::compat {
namespace {

// The step that CHANGELOG.md asks of a script, because a setting that destroys needs consent.
std::string Upgraded(const Step& recorded, const std::string& level) {
  std::string step = recorded.what;
  const bool has_succeeded = recorded.answers.contains("ok") || recorded.answers.contains("exit 0");
  // The session raises the level to its own highest, which the migration has left behind.
  static const std::regex old_level(
      R"((feature upgrade metadata |features/metadata", "level": )(1[0-6]|\d)\b)");
  if (std::smatch found; has_succeeded && std::regex_search(step, found, old_level)) {
    step.replace(static_cast<size_t>(found.position(2)), static_cast<size_t>(found.length(2)),
                 level);
  }
  // Partitions are listed by topic id. The session's own topic gets a random one, and its two
  // partitions may come before those that were recorded.
  static const std::regex first_page(R"((/ListPartitions \{"parent": "topics/-", "pageSize":) 2)");
  step = std::regex_replace(step, first_page, "$1 4");
  return step.starts_with("$ weir config set ") && !step.contains(" --yes") ? step + " --yes"
                                                                            : step;
}

// Each format version that a main has written has a folder.
const std::vector<std::string>& Versions() {
  static const std::vector<std::string> versions = {
      "v1",  "v2",  "v3",  "v4",  "v5",  "v6",  "v7",  "v8",  "v9",  "v10", "v11", "v12", "v13",
      "v14", "v15", "v16", "v17", "v18", "v19", "v20", "v21", "v22", "v23", "v24", "v25", "v26"};
  return versions;
}

std::string PathOf(const std::string& version, const std::string& file) {
  return std::string(std::getenv("TEST_SRCDIR")) + "/weir/tests/compat/" + version + "/" + file;
}

std::string TextOf(const std::string& version, const std::string& file) {
  const chaos::Ended read = chaos::Run({"/usr/bin/xzcat", PathOf(version, file + ".xz")});
  EXPECT_EQ(read.code, 0) << read.output;
  EXPECT_NE(read.output, "") << PathOf(version, file);
  return read.output;
}

using Partition = std::pair<std::string, int32_t>;
using Listing = std::map<Partition, std::vector<Json>>;

Listing ListedIn(const std::string& text) {
  Listing listing;
  std::stringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    Json record = Json::parse(line);
    listing[{record[0], record[1]}].push_back(std::move(record));
  }
  return listing;
}

// Compaction may go on at any time, and leaves the last of each key.
void KeepLastOfEachKey(std::vector<Json>& records) {
  std::map<std::string, int64_t> last;
  for (const Json& record : records) last[record[4]] = record[2];
  std::erase_if(records, [&](const Json& record) { return last[record[4]] != record[2]; });
}

// What was listed must be there, and nothing else; at the end of a log that was written to when its
// leader was killed there may be more.
void ExpectHolds(std::vector<Json> found, std::vector<Json> listed, bool may_have_more) {
  if (may_have_more) {
    std::erase_if(found, [&](const Json& record) { return record[2] > listed.back()[2]; });
  }
  if (listed.front()[0].get<std::string>().starts_with("compacted")) {
    KeepLastOfEachKey(found);
    KeepLastOfEachKey(listed);
  }
  ASSERT_EQ(found.size(), listed.size());
  for (size_t i = 0; i < listed.size(); ++i) ASSERT_EQ(found[i], listed[i]);
}

// The batch at `offset`, as it lies there.
Bytes BatchAt(PlainClient& client, const std::string& topic_id, int32_t partition, int64_t offset) {
  log::v1::FetchRequest request;
  request.set_topic_id(topic_id);
  request.set_partition(partition);
  request.set_offset(offset);
  request.set_max_bytes(1);
  log::v1::FetchResponse response;
  EXPECT_EQ(client.Ask("weir.log.v1.Log/Fetch", request, &response), "");
  return Bytes::FromString(response.records());
}

// The registry has what was listed. It recognizes each schema, by digests that the earlier version
// has stored, and gives a new one an id that was never used.
void ExpectHasSchemas(PlainClient& client, const std::string& version, const std::string& list) {
  constexpr int kFirstVersionWithSchemas = 10;
  if (std::stoi(version.substr(1)) < kFirstVersionWithSchemas) return;
  EXPECT_EQ(DescribeSchemas(client), TextOf(version, list));
  const auto all = ListAllVersions(client);
  int32_t highest_id = 0;
  for (const admin::v1::SchemaVersion& stored : all.versions()) {
    admin::v1::LookUpSchemaRequest request;
    request.set_subject(stored.subject());
    *request.mutable_schema() = stored.schema();
    request.set_include_deleted(true);
    admin::v1::LookUpSchemaResponse found;
    EXPECT_EQ(client.Ask("weir.admin.v1.Schemas/LookUpSchema", request, &found), "");
    EXPECT_EQ(found.version().id(), stored.id()) << stored.subject();
    highest_id = std::max(highest_id, stored.id());
  }
  admin::v1::RegisterSchemaRequest request;
  request.set_subject("another");
  request.mutable_schema()->set_text(R"("double")");
  admin::v1::RegisterSchemaResponse added;
  EXPECT_EQ(client.Ask("weir.admin.v1.Schemas/RegisterSchema", request, &added), "");
  // The last schema of the fixture was deleted permanently.
  EXPECT_GT(added.version().id(), highest_id + 1);
}

constexpr int kFirstVersionWithMirrors = 11;
constexpr int kFirstVersionThatTiersByDefault = 22;
constexpr char kMirroredTopic[] = "mirrored";

void ExpectIsReadOnly(PlainClient& client, const log::v1::LocateResponse::Topic& topic) {
  records::BatchBuilder builder;
  builder.Add({1}, "another", "one");
  const std::string trouble = client.Append(topic.topic_id(), 0, builder.Build()).trouble;
  EXPECT_TRUE(trouble.contains("read-only")) << trouble;
}

std::string OutputOf(const std::string& command) {
  const chaos::Ended ended = chaos::Run({"/bin/bash", "-c", command});
  EXPECT_EQ(ended.code, 0) << command << "\n" << ended.output;
  return ended.output;
}

std::string CopiesRolesAndQuotas(const std::string& mirror) {
  return OutputOf("weir mirror describe " + mirror +
                  " --format json | jq -c '[.. | objects | select(has(\"copies_roles\")) |"
                  " .copies_roles, .copies_quotas]'");
}

bool HasOldMirror(const std::string& version) {
  constexpr int kFirstVersionThatMirrorsRolesAndQuotas = 17;
  const int number = std::stoi(version.substr(1));
  return number >= kFirstVersionWithMirrors && number < kFirstVersionThatMirrorsRolesAndQuotas;
}

// Of the feature `metadata`, once the cluster has started.
std::string LevelOf(const std::string& version) {
  const bool has_highest = std::stoi(version.substr(1)) >= kFirstVersionThatTiersByDefault;
  return has_highest || HasOldMirror(version) ? "17" : "16";
}

void ExpectMirrorCopiesWhatItDid(const std::string& version) {
  if (std::stoi(version.substr(1)) < kFirstVersionWithMirrors) return;
  EXPECT_EQ(CopiesRolesAndQuotas("origin"),
            HasOldMirror(version) ? "[false,false]\n" : "[true,true]\n");
}

void ExpectIsRaisedToTheOldestLevel(const std::string& version) {
  const int number = std::stoi(version.substr(1));
  EXPECT_EQ(OutputOf("weir feature list --format json | jq '.[0].level'"), LevelOf(version) + "\n");
  const std::string manifest = OutputOf("weir export");
  const bool has_kept_one_backup = number >= 7 && number < 12;
  EXPECT_EQ(manifest.contains("weir.remote.backup.retention.ms"), has_kept_one_backup) << manifest;
  ExpectMirrorCopiesWhatItDid(version);
}

class Stored : public testing::TestWithParam<std::string> {
 protected:
  static void SetUpTestSuite() { EnterOwnNetwork(); }

  // Every record of every topic is what was listed; and each partition takes another one, at its
  // end.
  void ExpectOpensWhole(OldCluster& cluster, const std::string& version, const std::string& list,
                        bool was_killed) {
    PlainClient client(cluster.nodes());
    const Listing listing = ListedIn(TextOf(version, list));
    std::set<std::string> topics;
    for (const auto& [partition, records] : listing) topics.insert(partition.first);
    log::v1::LocateResponse all;
    ASSERT_EQ(client.Ask("weir.log.v1.Log/Locate", log::v1::LocateRequest(), &all), "");
    // What coordinators have stored, the session asks them.
    auto is_listed = [](const auto& topic) { return !topic.name().starts_with("__"); };
    ASSERT_EQ(std::ranges::count_if(all.topics(), is_listed), std::ssize(topics))
        << all.ShortDebugString();
    for (const std::string& name : topics) {
      const auto topic = client.Locate(name);
      ASSERT_EQ(client.trouble(), "");
      for (int32_t partition = 0; partition < topic.partitions_size(); ++partition) {
        SCOPED_TRACE(name + "/" + std::to_string(partition));
        auto found = client.Records(topic, partition);
        ASSERT_EQ(client.trouble(), "");
        ASSERT_TRUE(listing.contains({name, partition}));
        const int64_t end = found.empty() ? 0 : found.back()[2].get<int64_t>() + 1;
        ExpectHolds(found, listing.at({name, partition}), was_killed);
        if (HasFatalFailure()) return;
        if (name == kMirroredTopic) {
          ExpectIsReadOnly(client, topic);
        } else {
          ExpectTakesMore(client, topic, partition, end);
        }
      }
    }
  }

  // What its producer sends again is recognised; what is new comes behind all that was there.
  static void ExpectTakesMore(PlainClient& client, const log::v1::LocateResponse::Topic& topic,
                              int32_t partition, int64_t end) {
    const Bytes last = BatchAt(client, topic.topic_id(), partition, end - 1);
    const auto header = records::ParseHeader(last.view());
    ASSERT_TRUE(header);
    // Where the leader's clock stamps batches, what the producer sent is not there any more.
    if (!header->has_append_time()) {
      std::string sent = last.ToString();
      records::Stamp(sent.data(), Offset(0), LeaderEpoch(-1));
      const auto again = client.Append(topic.topic_id(), partition, Bytes::FromString(sent));
      EXPECT_EQ(again.trouble, "");
      EXPECT_TRUE(again.is_duplicate);
      EXPECT_EQ(again.offset, header->base_offset.value());
    }
    records::BatchBuilder builder;
    builder.Add(header->max_timestamp, "another", "one");
    const auto added = client.Append(topic.topic_id(), partition, builder.Build());
    EXPECT_EQ(added.trouble, "");
    EXPECT_GE(added.offset, end);
    const auto records = client.Records(topic, partition);
    ASSERT_FALSE(records.empty()) << client.trouble();
    EXPECT_EQ(records.back()[5], "one");
  }

  // For the shell commands of a session.
  static void SetWords(const OldCluster& cluster) {
    std::string nodes;
    for (const auto& node : cluster.nodes()) nodes += (nodes.empty() ? "" : ",") + node;
    setenv("WEIR_BOOTSTRAP", nodes.c_str(), 1);
    setenv("WEIR_FOLDER", cluster.folder().c_str(), 1);
    std::string path = "/usr/bin:/bin";
    for (const char* program : {"weir", "controller", "storage"}) {
      const std::string at = chaos::PathOf(program);
      path = at.substr(0, at.rfind('/')) + ":" + path;
    }
    setenv("PATH", path.c_str(), 1);
  }
};

TEST_P(Stored, ByAStoppedClusterOpensWholeAndAnswersAsItDid) {
  OldCluster cluster(PathOf(GetParam(), "stopped.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  SetWords(cluster);
  ExpectIsRaisedToTheOldestLevel(GetParam());
  ExpectOpensWhole(cluster, GetParam(), "stopped.jsonl", false);
  if (HasFatalFailure()) return;
  PlainClient client(cluster.nodes());
  ExpectHasSchemas(client, GetParam(), "stopped-schemas.jsonl");
  Session session(cluster.nodes());
  // The throttle cannot hold a rebalance of tiered partitions, so it may have ended by now. The
  // earlier fixtures replay the same steps with one that still runs.
  bool may_have_ended = std::stoi(GetParam().substr(1)) >= kFirstVersionThatTiersByDefault;
  for (const Step& step : ParseSession(TextOf(GetParam(), "session.txt"))) {
    if (step.what.contains("weir operation wait")) may_have_ended = false;
    if (may_have_ended &&
        (step.what.contains("weir operation") || step.what.contains("Operations/")))
      continue;
    const Lines answers = session.Do(Upgraded(step, LevelOf(GetParam())));
    EXPECT_EQ(Missing(step.answers, answers), "") << step.what << "\n" << session.trouble();
  }
}

class OldMirror : public Stored {};

TEST_F(OldMirror, CopiesRolesAndQuotasOnlyWhenToldTo) {
  OldCluster cluster(PathOf("v16", "stopped.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  SetWords(cluster);
  EXPECT_TRUE(OutputOf("! weir mirror update origin --quotas 2>&1").contains("--roles-and-quotas"));
  OutputOf("weir mirror update origin --no-quotas");
  EXPECT_TRUE(OutputOf("weir export").contains("copies neither roles nor quotas"));
  EXPECT_EQ(CopiesRolesAndQuotas("origin"), "[false,false]\n");
  OutputOf("weir mirror update origin --roles-and-quotas");
  EXPECT_EQ(CopiesRolesAndQuotas("origin"), "[true,true]\n");
}

TEST_P(Stored, ByAKilledClusterOpensWhole) {
  OldCluster cluster(PathOf(GetParam(), "killed.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectOpensWhole(cluster, GetParam(), "killed.jsonl", true);
  PlainClient client(cluster.nodes());
  ExpectHasSchemas(client, GetParam(), "killed-schemas.jsonl");
}

TEST_P(Stored, InABucketIsRestoredWithoutItsCluster) {
  OldCluster cluster(PathOf(GetParam(), "killed.tar.xz"));
  if (!cluster.has_bucket()) GTEST_SKIP() << "this version has no tiered storage";
  std::string said;
  ASSERT_TRUE(cluster.Restore(&said)) << said;
  PlainClient client(cluster.nodes());
  const Listing listing = ListedIn(TextOf(GetParam(), "killed.jsonl"));
  std::vector<std::string> topics = {"tiered", "compacted-tiered"};
  // It has no setting for tiering.
  if (std::stoi(GetParam().substr(1)) >= kFirstVersionThatTiersByDefault)
    topics.push_back("codecs");
  for (const std::string& topic : topics) {
    const auto found = client.Records(client.Locate(topic), 0);
    ASSERT_EQ(client.trouble(), "");
    ExpectHolds(found, listing.at({topic, 0}), false);
  }
  ExpectHasSchemas(client, GetParam(), "killed-schemas.jsonl");
  if (std::stoi(GetParam().substr(1)) >= kFirstVersionWithMirrors) {
    ExpectIsReadOnly(client, client.Locate(kMirroredTopic));
    SetWords(cluster);
    ExpectMirrorCopiesWhatItDid(GetParam());
  }
}

INSTANTIATE_TEST_SUITE_P(Formats, Stored, testing::ValuesIn(Versions()),
                         [](const auto& version) { return version.param; });

// The archives of make_additions.py, which says how each state came about.
class Addition : public Stored {
 protected:
  static void ExpectEventually(const OldCluster& cluster, const std::string& condition) {
    SetWords(cluster);
    const chaos::Ended ended =
        chaos::Run({"/bin/bash", "-c", "until " + condition + "; do sleep 0.1; done"});
    EXPECT_EQ(ended.code, 0) << condition << "\n" << ended.output;
  }

  static void ExpectRefusesFirstBatchAgain(const OldCluster& cluster) {
    PlainClient client(cluster.nodes());
    const std::string topic_id = client.Locate("orders").topic_id();
    const Bytes first = BatchAt(client, topic_id, 0, 0);
    const auto header = records::ParseHeader(first.view());
    ASSERT_TRUE(header);
    std::string sent = first.ToString().substr(0, header->size());
    records::Stamp(sent.data(), Offset(0), LeaderEpoch(-1));
    const std::string trouble = client.Append(topic_id, 0, Bytes::FromString(sent)).trouble;
    EXPECT_TRUE(trouble.contains("may be stored already")) << trouble;
  }
};

TEST_F(Addition, ALogWithACorruptTailGetsItsRecordsBack) {
  OldCluster cluster(PathOf("v21", "corrupt-tail.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectOpensWhole(cluster, "v21", "corrupt-tail.jsonl", false);
  // A log removes the marker when it opens with a checkpoint that has taken over.
  ExpectEventually(cluster, R"(weir dev restart --dir "$WEIR_FOLDER" node-1 &&
                               ! ls "$WEIR_FOLDER"/node-1/partitions/*/weir-corrupt-tail)");
}

TEST_F(Addition, ASnapshotRecognizesTheRetryOfAnEvictedProducer) {
  OldCluster cluster(PathOf("v22", "evicted-producers.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectRefusesFirstBatchAgain(cluster);
  ExpectOpensWhole(cluster, "v22", "evicted-producers.jsonl", false);
}

TEST_F(Addition, ADataObjectRecognizesTheRetryOfAnEvictedProducer) {
  OldCluster cluster(PathOf("v22", "evicted-producers.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Restore(&said)) << said;
  ExpectRefusesFirstBatchAgain(cluster);
  ExpectOpensWhole(cluster, "v22", "evicted-producers.jsonl", false);
}

TEST_F(Addition, AMirrorStillLeavesOutRoles) {
  OldCluster cluster(PathOf("v22", "mirror-without-roles.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectOpensWhole(cluster, "v22", "mirror-without-roles.jsonl", false);
  SetWords(cluster);
  EXPECT_EQ(CopiesRolesAndQuotas("old"), "[false,false]\n");
}

TEST_F(Addition, APlannedDeadLetterIsNotWrittenAgain) {
  OldCluster cluster(PathOf("v22", "dead-letter-plan.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectEventually(cluster,
                   "weir queue describe workers --format json | jq -e '.dead_letters == 1'");
  PlainClient client(cluster.nodes());
  const Listing listing = ListedIn(TextOf("v22", "dead-letter-plan.jsonl"));
  ExpectHolds(client.Records(client.Locate("jobs"), 0), listing.at({"jobs", 0}), false);
  EXPECT_EQ(client.Records(client.Locate("dlq.workers"), 0).size(), 1U) << client.trouble();
}

TEST_F(Addition, ASuspectedLossStaysUntilItIsAccepted) {
  OldCluster cluster(PathOf("v24", "suspected-loss.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectEventually(cluster, "weir cluster health | grep 'offsets 3 and above'");
  ExpectEventually(cluster, "weir partition accept-loss orders/0 --yes");
  ExpectOpensWhole(cluster, "v24", "suspected-loss.jsonl", false);
}

TEST_F(Addition, BatchesWithInferredOrJournaledIdentifiersAreServed) {
  OldCluster cluster(PathOf("v26", "unconfirmed-batches.tar.xz"));
  std::string said;
  ASSERT_TRUE(cluster.Start(&said)) << said;
  ExpectOpensWhole(cluster, "v26", "unconfirmed-batches.jsonl", false);
}

// //tests/api:wire_test looks for the lines of the protocols.
TEST(Surface, HasAllCommandsAndFlagsThatItHad) {
  const Lines now = OfferedCommands();
  for (const std::string& version : Versions()) {
    Lines before = LinesIn(TextOf(version, "surface.txt"));
    std::erase_if(before, [](const std::string& line) {
      return line.starts_with("method ") || line.starts_with("field ") ||
             line.starts_with("value ");
    });
    EXPECT_EQ(Missing(before, now), "") << "since " << version;
  }
}

}  // namespace
}  // namespace weir::compat
