// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/remote/remote_journal.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/journal/journal_fixture.h"
#include "storage/journal/remote/journal_server.h"

namespace weir::journal {
namespace {

constexpr sharding::ShardSlot kLocalShard{0, 2};
constexpr sharding::ShardSlot kRemoteShard{1, 2};

PartitionId PartitionOn(sharding::ShardSlot shard) {
  int number = 0;
  while (!shard.Owns(PartitionOf(number))) ++number;
  return PartitionOf(number);
}

// One log on the journal's own shard, and one on a remote shard.
class RemoteJournalTest : public testing::Test {
 protected:
  void SetUp() override {
    Connect();
    OpenLogs();
  }
  void Connect() {
    fixture_.Open();
    host::Strand& strand = fixture_.world.host().strand;
    server_ = std::make_unique<JournalServer>(strand, *fixture_.journal);
    server_->Connect(strand, kRemoteShard,
                     [this](std::unique_ptr<Journal> journal) { remote_ = std::move(journal); });
    Settle();
  }
  void OpenLogs() {
    local_log_ = std::make_unique<ModelLog>(fixture_.world, local_id_, local_segments_);
    remote_log_ = std::make_unique<ModelLog>(fixture_.world, remote_id_, remote_segments_);
    ASSERT_EQ(local_log_->Open(*fixture_.journal), "");
    ASSERT_EQ(remote_log_->Open(*remote_), "");
  }
  // The segments lose everything that was not synced.
  void CrashAndConnect() {
    local_log_.reset();
    remote_log_.reset();
    remote_.reset();
    server_.reset();
    fixture_.journal.reset();
    Settle();
    local_segments_.written.resize(local_segments_.synced);
    remote_segments_.written.resize(remote_segments_.synced);
    Connect();
  }
  void AppendToBoth(const std::string& text) {
    remote_log_->Append(text);
    local_log_->Append(text);
    Settle();
  }
  void Settle() { fixture_.world.RunAll(); }

  const PartitionId local_id_ = PartitionOn(kLocalShard);
  const PartitionId remote_id_ = PartitionOn(kRemoteShard);
  JournalFixture fixture_;
  std::unique_ptr<JournalServer> server_;
  std::unique_ptr<Journal> remote_;
  ModelLog::Segments local_segments_;
  ModelLog::Segments remote_segments_;
  std::unique_ptr<ModelLog> local_log_;
  std::unique_ptr<ModelLog> remote_log_;
};

TEST_F(RemoteJournalTest, RestoresCommittedRecordsAfterACrash) {
  for (const char* text : {"a", "b", "c"}) AppendToBoth(text);
  ASSERT_EQ(remote_log_->durable, Offset(3));
  const Entries written = remote_segments_.written;
  CrashAndConnect();
  EXPECT_EQ(remote_->Unclaimed(), std::vector{remote_id_});
  EXPECT_FALSE(remote_->Knows(local_id_));
  EXPECT_EQ(remote_->PutsBackFrom(remote_id_), Offset(0));
  OpenLogs();
  EXPECT_EQ(remote_segments_.written, written);
}

TEST_F(RemoteJournalTest, SyncsItsSegmentsSoThatTheJournalWrapsAround) {
  for (int i = 0; i < 200; ++i) AppendToBoth(std::string(2000, 'x'));
  EXPECT_EQ(remote_log_->durable, Offset(200));
  EXPECT_GT(remote_log_->asked, 0);
}

TEST_F(RemoteJournalTest, KeepsRecordsThatFollowASyncedMark) {
  AppendToBoth("synced");
  const Ticket mark = remote_log_->stream().newest();
  AppendToBoth("not synced");
  remote_segments_.synced = 1;
  remote_log_->stream().Synced(mark);
  remote_log_->is_deaf = true;
  for (int i = 0; i < 50; ++i) {
    local_log_->Append(std::string(2000, 'x'));
    Settle();
  }
  CrashAndConnect();
  EXPECT_EQ(remote_->PutsBackFrom(remote_id_), Offset(1));
}

TEST_F(RemoteJournalTest, HasTheJournalsSizeLimit) {
  const size_t bytes_max = fixture_.journal->progress().append_bytes_max;
  EXPECT_TRUE(remote_log_->Append(std::string(bytes_max, 'x')));
  EXPECT_FALSE(remote_log_->Append(std::string(bytes_max + 1, 'x')));
  Settle();
  EXPECT_EQ(remote_log_->durable, Offset(2));
}

TEST_F(RemoteJournalTest, PassesOnIdentifiersAndLosses) {
  ASSERT_FALSE(remote_log_->Append(std::string(30'000, 'x')));
  AppendToBoth("a");
  EXPECT_EQ(remote_log_->durable, Offset(2));
  EXPECT_FALSE(remote_->has_lost_records());
  fixture_.file().pop_back();
  CrashAndConnect();
  const Tail tail = remote_->TailOf(remote_id_);
  ASSERT_EQ(tail.size(), 2U);
  EXPECT_EQ(tail[0], (Extent{0, 30'000, Offset(0), Offset(1), LeaderEpoch(1), false}));
  EXPECT_TRUE(remote_->has_lost_records());
}

TEST_F(RemoteJournalTest, KnowsAPartitionUntilForgettingItIsCommitted) {
  AppendToBoth("a");
  remote_log_->Leave();
  std::optional<Result<void>> forgotten;
  remote_->Forget(remote_id_, [&](Result<void> result) { forgotten = std::move(result); });
  EXPECT_TRUE(remote_->Knows(remote_id_));
  Settle();
  EXPECT_TRUE(forgotten && *forgotten);
  EXPECT_FALSE(remote_->Knows(remote_id_));
  CrashAndConnect();
  EXPECT_FALSE(remote_->Knows(remote_id_));
}

}  // namespace
}  // namespace weir::journal
