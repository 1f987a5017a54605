// SPDX-License-Identifier: Apache-2.0
// Where the edges of a shard ask this node's coordinators, whichever shard runs them. An answer
// never comes within the call. NOT_COORDINATOR: another node is; COORDINATOR_LOAD_IN_PROGRESS: this
// one, soon.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "storage/broker/transactional_write.h"
#include "storage/coordinator/group/commands.h"
#include "storage/coordinator/sight.h"
#include "storage/coordinator/txn/commands.h"

namespace weir::coordinator {

class Peers;

// An answer, and where the coordinator's log stood with it.
template <class Outcome>
using Told = Callback<void(Answer<Outcome>, machine::Position)>;

template <class Command>
concept OfGroups = std::is_constructible_v<group::Command, std::in_place_type_t<Command>>;

template <class Command>
inline constexpr const char* kTopicOf =
    OfGroups<Command> ? metadata::kOffsetsTopic : metadata::kTransactionsTopic;

template <class Command>
using Hearer = Callback<void(Answer<typename Command::Outcome>)>;

class Desk {
 public:
  virtual ~Desk() = default;

  // Of a group, or of a transactional id.
  template <class Command>
  void Ask(std::string_view key, Command command, Hearer<Command> done) {
    AskAt(HomeOf<Command>(key), key, std::move(command), std::move(done));
  }
  template <class Command>
  void AskAt(const PartitionId& home, std::string_view key, Command command, Hearer<Command> done) {
    using Any = std::conditional_t<OfGroups<Command>, group::Outcome, txn::Outcome>;
    Submit(home, std::string(key), std::move(command), Narrowed<Any>(std::move(done)));
  }
  // While its topic is not there, a partition that nobody leads.
  template <class Command>
  PartitionId HomeOf(std::string_view key) const {
    return metadata::HomeOf(image(), kTopicOf<Command>, key).value_or(PartitionId());
  }

  virtual void Submit(const PartitionId& home, std::string key, group::Command command,
                      Told<group::Outcome> told) = 0;
  virtual void Submit(const PartitionId& home, std::string key, txn::Command command,
                      Told<txn::Outcome> told) = 0;
  // Offsets that count when the transaction commits.
  virtual void CommitWithin(broker::TransactionalWrite transaction, std::string group,
                            group::Commit commit, Callback<void(Answer<group::Verdicts>)> done) = 0;
  // Into a partition that this node leads; `done` when it is committed.
  virtual void WriteMarker(MarkerWrite wish, Callback<void(Answer<void>)> done) = 0;

  virtual const metadata::Image& image() const = 0;
  virtual Peers& peers() = 0;

 protected:
  template <class Any, class Outcome>
  static Told<Any> Narrowed(Callback<void(Answer<Outcome>)> done) {
    return [done = std::move(done)](Answer<Any> answer, machine::Position) mutable {
      if (!answer) return done(std::unexpected(std::move(answer.error())));
      done(std::get<Outcome>(std::move(*answer)));
    };
  }
};

}  // namespace weir::coordinator
