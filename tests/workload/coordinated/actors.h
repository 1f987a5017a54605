// SPDX-License-Identifier: Apache-2.0
// Applications of groups and transactions, which tell the checkers all that they ask and hear. One
// that is destroyed vanishes wherever it stands. All live on the strand of their stage, which
// outlives them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/checker/coordinated/groups.h"
#include "tests/checker/coordinated/transactions.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::workload {

namespace coordinated = kafka::coordinated;

struct Stage {
  host::Host host;
  std::vector<host::Endpoint> nodes;
  // Nobody stalls or aborts on purpose any more.
  bool is_calm = false;
  checker::Findings findings;
  checker::Owners owners{findings};
  checker::Commits commits{findings};
  checker::Transactions transactions{findings};
};

// An agent whose questions the checkers overhear. Each is one attempt.
class Witness : public coordinated::Agent {
 public:
  explicit Witness(Stage& stage) : Agent(stage.host, stage.nodes), stage_(stage) {}

  host::Task<std::optional<coordinated::Fetched>> Read(coordinated::Topic topic,
                                                       PartitionIndex partition, Offset from);
  // Where the group goes on.
  host::Task<std::optional<Offset>> Recall(std::string group, coordinated::Topic topic,
                                           PartitionIndex partition);
  host::Task<bool> Commit(coordinated::Member& member, coordinated::Standing as,
                          checker::Tenure tenure, Offset offset);

 private:
  Stage& stage_;
};

class Actor {
 public:
  virtual ~Actor() = default;

  host::Task<void> Run();
  // It ends in order, after the step that it is in.
  void Dismiss() { is_dismissed_ = true; }

 protected:
  explicit Actor(Stage& stage) : stage_(stage), agent_(stage) {}

  virtual host::Task<void> Step() = 0;
  virtual host::Task<void> Leave() { co_return; }

  bool MisbehavesOneIn(int cases) { return !stage_.is_calm && agent_.OneIn(cases); }
  // Now and then, for about as long as sessions and transactions may last.
  host::Task<void> Stall();

  Stage& stage_;
  Witness agent_;

 private:
  bool is_dismissed_ = false;
};

struct Membership {
  coordinated::MemberConfig config;
  // A group that is empty counts from the beginning when it changes its protocol.
  bool may_repeat_generations = false;
};

// Writes transactions over the partitions of a topic.
std::unique_ptr<Actor> MakeWriter(Stage& stage, std::string id, coordinated::Topic topic);
// Reads what is committed, at the end of a topic and again from anywhere before.
std::unique_ptr<Actor> MakeBrowser(Stage& stage, coordinated::Topic topic);
// Reads its share of a topic, and commits offsets.
std::unique_ptr<Actor> MakeSubscriber(Stage& stage, Membership membership);
// Reads its share of a topic; commits copies of it, and offsets, in one transaction.
std::unique_ptr<Actor> MakeCopier(Stage& stage, Membership membership, std::string id,
                                  coordinated::Topic into);

}  // namespace weir::workload
