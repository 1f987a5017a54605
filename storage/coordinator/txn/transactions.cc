// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/txn/transactions.h"

#include <glog/logging.h>

#include <chrono>
#include <type_traits>
#include <variant>

#include "storage/coordinator/txn/transitions.h"

namespace weir::coordinator::txn {
namespace {

constexpr Duration kPatience = std::chrono::seconds(2);
constexpr Duration kUntilClocksMayAgree = std::chrono::minutes(1);

Answer<void> Validate(const Turn& turn, const std::string& id, const Init& init) {
  if (id.empty() || id.size() > kStringBytesMax) {
    return Refuse(ErrorCode::kInvalidRequest, "a transactional.id has 1 to 32767 bytes");
  }
  const Duration most = turn.config.transaction_timeout_max;
  if (init.timeout > Duration::zero() && init.timeout <= most) return {};
  return Refuse(ErrorCode::kInvalidTransactionTimeout, "transaction.timeout.ms is from 1 to " +
                                                           std::to_string(MillisecondsOf(most)) +
                                                           " (transaction.max.timeout.ms)");
}

std::unexpected<Refusal> RefuseUnknown(const std::string& id, ErrorCode code) {
  if (id.empty()) return Refuse(ErrorCode::kInvalidRequest, "the transactional.id is empty");
  return Refuse(code, "there is no such transactional.id, or it has expired");
}

template <class What>
Answer<Transition> Judge(Turn& turn, const std::string& id, const What& what) {
  if (const Transaction* now = turn.state().Find(id)) return Step(*now, what, turn);
  return RefuseUnknown(id, std::is_same_v<What, Abort> ? ErrorCode::kTransactionalIdNotFound
                                                       : ErrorCode::kInvalidProducerIdMapping);
}

Answer<Transition> Judge(Turn& turn, const std::string& id, const Init& init) {
  if (auto valid = Validate(turn, id, init); !valid) return std::unexpected(valid.error());
  const Transaction* now = turn.state().Find(id);
  return now ? Step(*now, init, turn) : Begin(init);
}

Answer<Transition> Judge(Turn& turn, const std::string& id, const Describe&) {
  if (const Transaction* now = turn.state().Find(id)) return Transition{.outcome = *now};
  return RefuseUnknown(id, ErrorCode::kTransactionalIdNotFound);
}

Answer<Transition> Judge(Turn& turn, const std::string&, const List&) {
  return Transition{.outcome = turn.state()};
}

// Whatever the clocks have done, it is no more than `span`.
Duration LeftOf(Duration span, WallTime since, const Surroundings& around) {
  const int64_t passed_ms = around.wall.ms - std::max<int64_t>(since.ms, 0);
  return span - std::chrono::milliseconds(
                    std::max<int64_t>(0, std::min<int64_t>(passed_ms, MillisecondsOf(span))));
}

}  // namespace

Transactions::Transactions(const State& state, const Surroundings& around) {
  for (const auto& [id, its] : state) Watch(around, id, &its);
}

void Transactions::Load(const State& state, const Surroundings& around, const std::string& id) {
  TakeParked(id);
  Watch(around, id, state.Find(id));
}

void Transactions::Decide(Turn& turn, const std::string& id, Ticket ticket,
                          const Command& command) {
  Run(turn, id, ticket, command);
  if (!std::holds_alternative<Complete>(command)) return;
  for (const auto& [waiting, parked] : TakeParked(id)) Run(turn, id, waiting, parked);
}

std::optional<Answer<Outcome>> Transactions::AnswerStalled(Turn& turn, const std::string& id,
                                                           const Command& command, const Stall&) {
  if (!std::holds_alternative<List>(command) && !std::holds_alternative<Describe>(command)) {
    return std::nullopt;
  }
  Transactions({}, turn).Decide(turn, id, Ticket{1}, command);
  return std::move(turn.TakeReplies().at(0).second);
}

void Transactions::Run(Turn& turn, const std::string& id, Ticket ticket, const Command& command) {
  auto step = std::visit([&](const auto& what) { return Judge(turn, id, what); }, command);
  if (!step) return turn.Reply(ticket, std::unexpected(std::move(step.error())));
  if (auto& next = step->next) {
    next->changed_at = turn.wall;
    turn.Write(RecordOf(id, &*next));
    Watch(turn, id, &*next);
  }
  if (step->outcome) return turn.Reply(ticket, std::move(*step->outcome));
  parked_[id].emplace_back(ticket, command);
  patience_.SetIfNone(id, turn.now + kPatience);
}

Transactions::Parked Transactions::TakeParked(const std::string& id) {
  patience_.Clear(id);
  auto parked = parked_.extract(id);
  return parked ? std::move(parked.mapped()) : Parked();
}

void Transactions::Watch(const Surroundings& around, const std::string& id,
                         const Transaction* its) {
  if (its == nullptr || its->is_ending()) return ends_.Clear(id);
  const Duration left =
      its->status == Status::kOngoing
          ? LeftOf(its->timeout, its->began_at, around)
          : LeftOf(around.config.transactional_id_expiry, its->changed_at, around);
  ends_.Set(id, around.now + left);
}

std::optional<std::string> Transactions::Tick(Turn& turn) {
  if (auto id = patience_.TakeDue(turn.now)) {
    for (const auto& [ticket, command] : TakeParked(*id)) {
      turn.Reply(ticket, Refuse(ErrorCode::kConcurrentTransactions,
                                "the transaction before is still being ended; try again"));
    }
    return id;
  }
  auto id = ends_.TakeDue(turn.now);
  if (id) Expire(turn, *id);
  return id;
}

void Transactions::Expire(Turn& turn, const std::string& id) {
  const Transaction* its = turn.state().Find(id);
  CHECK(its != nullptr) << id;
  if (its->status == Status::kOngoing) {
    turn.Remark("its transaction is aborted: it took longer than its transaction.timeout.ms");
    return Run(turn, id, 0, Abort{});
  }
  if (!turn.is_wall_agreed) return ends_.Set(id, turn.now + kUntilClocksMayAgree);
  const Duration left = LeftOf(turn.config.transactional_id_expiry, its->changed_at, turn);
  if (left > Duration::zero()) return ends_.Set(id, turn.now + left);
  turn.Write(RecordOf(id, nullptr));
}

}  // namespace weir::coordinator::txn
