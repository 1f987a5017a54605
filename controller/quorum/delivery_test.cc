// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/delivery.h"

#include <string>
#include <vector>

#include "controller/quorum/local_voter_fixture.h"

namespace weir::quorum {
namespace {

class DeliveryTest : public LocalVoterFixture, protected machine::LogEvents {
 protected:
  void OnLeading(int64_t epoch) override { heard_.push_back("leads " + std::to_string(epoch)); }
  void OnFollowing() override { heard_.emplace_back("follows"); }
  void OnCommitted(machine::Position, Bytes entry) override { heard_.push_back(entry.ToString()); }
  void OnSnapshot(machine::Position, Bytes snapshot) override {
    heard_.push_back(snapshot.ToString());
  }
  using Heard = std::vector<std::string>;
  Heard TakeHeard() {
    strand_.RunFor(std::chrono::milliseconds(1));
    return std::exchange(heard_, {});
  }

  Heard heard_;
  EntryCache cache_{1000};
  Delivery delivery_{voter_, cache_, *this, [this] { heard_.emplace_back("all told"); }};
};

TEST_F(DeliveryTest, TellsInOrderWhatIsInMemoryAndWhatIsNot) {
  StartWith(3);
  delivery_.Start(*disk_.snapshot);
  cache_.Append(Entry(4));
  delivery_.TellCommitted(LogIndex(4));
  delivery_.TellRole(Term(2));
  EXPECT_TRUE(heard_.empty()) << "nothing is told within a call";
  EXPECT_EQ(TakeHeard(),
            (Heard{"founding", "entry 2", "entry 3", "entry 4", "leads 2", "all told"}));
  EXPECT_EQ(delivery_.delivered(), LogIndex(4));
}

TEST_F(DeliveryTest, TellsNoEntryThatASnapshotCovers) {
  StartWith(3);
  delivery_.Start(*disk_.snapshot);
  TakeHeard();
  delivery_.TellCommitted(LogIndex(3));
  delivery_.TellRole(std::nullopt);
  // What it covers is not on the disk any more when its turn comes.
  disk_.entries.clear();
  delivery_.TellSnapshot({{LogIndex(9), Term(1)}, Bytes::FromString("newer")});
  EXPECT_EQ(TakeHeard(), (Heard{"follows", "newer", "all told"}));
  EXPECT_EQ(delivery_.delivered(), LogIndex(9));
}

TEST(EntryCache, LimitsSmallEntriesByTheirNumberButKeepsNeededOnes) {
  EntryCache cache(1 << 20);
  for (int index = 1; index <= 10'000; ++index) cache.Append({LogIndex(index), Term(1), Bytes()});
  cache.Trim(LogIndex(5000));
  EXPECT_EQ(cache.Find(LogIndex(5000)), nullptr);
  EXPECT_NE(cache.Find(LogIndex(5001)), nullptr);
  cache.Trim(LogIndex(10'000));
  EXPECT_NE(cache.Find(LogIndex(9000)), nullptr);
}

}  // namespace
}  // namespace weir::quorum
