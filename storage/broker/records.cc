// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/records.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/gathered.h"
#include "common/host/endpoint.h"
#include "storage/broker/replicas/partitions.h"

namespace weir::broker {
namespace {

// A hundred partitions that stand still have then taken all but a four-hundredth.
constexpr int64_t kAppendPartOfFree = 16;
// What remembers an append, beside its records.
constexpr int64_t kAppendOverhead = 512;
// Much longer than a healthy disk takes for a write.
constexpr Duration kStalledAfter = std::chrono::milliseconds(500);

// What one partition may take is the same on a node of few shards and of many.
int64_t PartOfFree(size_t shards) {
  return std::max<int64_t>(1, kAppendPartOfFree / static_cast<int64_t>(shards));
}

int64_t RoomOf(const AppendCommand& command) {
  return kAppendOverhead + static_cast<int64_t>(command.batch.size());
}

Refusal NoRoom() {
  return {ErrorCode::kRequestTimedOut,
          "nothing was appended: this node holds as many appends as it may that are not yet "
          "acknowledged; try again"};
}

using GatheredAppends = Gathered<partition::AppendAnswer>;

}  // namespace

struct Records::Bundle {
  Keeper keeper;
  std::vector<AppendCommand> commands;
  // Of all of them, in the order of `commands`.
  Callback<void(std::vector<partition::AppendAnswer>)> done;
};

struct Records::FetchWait {
  const Keeper keeper;
  const PartitionId partition;
  // Touched on the keeper's strand alone.
  KeptRecords::WaitId id = 0;
};

Records::Records(host::Host host, KeeperOf keeper_of, int64_t append_bytes, size_t shards)
    : host_(host),
      keeper_of_(std::move(keeper_of)),
      append_room_(host.strand, append_bytes / static_cast<int64_t>(shards), PartOfFree(shards)) {}

Answer<void> Records::MayAppend(const AppendCommand& command) const {
  const Keeper keeper = keeper_of_(command.partition);
  return IsHere(keeper) ? keeper.records->MayAppend(command) : Answer<void>();
}

Records::AppendDone Records::Counted(const Caller& caller, const AppendCommand& command,
                                     AppendDone done) {
  return lifetime_.Bind([this, id = command.partition, bytes = command.batch.size(),
                         client = traffic_.racks.LocateClient(host::HostOf(caller.address)),
                         arrived = host_.clock.Now(),
                         done = std::move(done)](partition::AppendAnswer answer) mutable {
    const auto passage = traffic_.Appended(id, client, bytes, arrived, answer);
    done(std::move(answer));
    if (passage) traffic_.produce.Observe(*passage, host_.clock.Now());
  });
}

Records::FetchDone Records::Counted(const Caller& caller, const FetchCommand& command,
                                    FetchDone done) {
  return lifetime_.Bind(
      [this, id = command.partition, from = command.offset,
       client = traffic_.racks.LocateClient(host::HostOf(caller.address), command.rack),
       done = std::move(done)](Answer<partition::FetchOutcome> answer) mutable {
        const auto passage = traffic_.Fetched(id, client, from, answer);
        done(std::move(answer));
        if (passage) traffic_.fetch.Observe(*passage, host_.clock.Now());
      });
}

void Records::Append(const Caller& caller, AppendCommand command, AppendDone done) {
  done = Counted(caller, command, std::move(done));
  if (auto may = MayAppend(command); !may) return done(std::unexpected(may.error()));
  if (!append_room_.Take(command.partition, RoomOf(command))) {
    return done(std::unexpected(NoRoom()));
  }
  Admit(std::move(command), std::move(done));
}

std::optional<MemoryRoom::Ticket> Records::AppendInTurn(const Caller& caller, AppendCommand command,
                                                        AppendDone done, Callback<void()> taken) {
  done = Counted(caller, command, std::move(done));
  return WaitInTurn(std::move(command), std::move(done), std::move(taken));
}

std::optional<MemoryRoom::Ticket> Records::WaitInTurn(AppendCommand command, AppendDone done,
                                                      Callback<void()> taken) {
  if (auto may = MayAppend(command); !may) {
    done(std::unexpected(may.error()));
    return std::nullopt;
  }
  const int64_t bytes = RoomOf(command);
  if (append_room_.Take(command.partition, bytes)) {
    Admit(std::move(command), std::move(done));
    return std::nullopt;
  }
  const PartitionId partition = command.partition;
  const Instant deadline = host_.clock.Now() + TimeoutWithinBounds(command.timeout);
  auto called = [this, command = std::move(command), done = std::move(done),
                 taken = std::move(taken)](bool has_room) mutable {
    if (has_room) {
      Admit(std::move(command), std::move(done));
    } else {
      done(std::unexpected(NoRoom()));
    }
    taken();
  };
  return append_room_.Wait(partition, bytes, deadline, std::move(called));
}

void Records::Withdraw(MemoryRoom::Ticket ticket) { append_room_.Leave(ticket); }

void Records::RefuseStalledAppends() {
  append_room_.ExpireStalled(host_.clock.Now(), kStalledAfter);
}

bool Records::AppendTogether(const Caller&, std::vector<AppendCommand> commands,
                             Callback<void(std::vector<partition::AppendAnswer>)> done,
                             Callback<void()> taken) {
  auto all = std::make_shared<GatheredAppends>(commands.size(), std::move(done));
  // Kept by whoever waits: the last one to go tells.
  std::shared_ptr<void> waits(nullptr, [taken = std::move(taken)](void*) mutable { taken(); });
  std::vector<Bundle> bundles;
  std::vector<std::vector<size_t>> places;
  for (size_t i = 0; i < commands.size(); ++i) {
    AppendCommand& command = commands[i];
    if (auto may = MayAppend(command); !may) {
      all->Put(i, std::unexpected(may.error()));
      continue;
    }
    auto put = [all, i](partition::AppendAnswer answer) { all->Put(i, std::move(answer)); };
    if (!append_room_.Take(command.partition, RoomOf(command))) {
      WaitInTurn(std::move(command), std::move(put), [waits] {});
      continue;
    }
    const Keeper keeper = keeper_of_(command.partition);
    auto bundle = std::ranges::find(bundles, keeper.records,
                                    [](const Bundle& each) { return each.keeper.records; });
    if (bundle == bundles.end()) {
      bundle = bundles.insert(bundle, {.keeper = keeper, .commands = {}, .done = {}});
      places.emplace_back();
    }
    bundle->commands.push_back(std::move(command));
    places[static_cast<size_t>(bundle - bundles.begin())].push_back(i);
  }
  for (size_t i = 0; i < bundles.size(); ++i) {
    bundles[i].done = [all, at = std::move(places[i])](std::vector<partition::AppendAnswer> those) {
      for (size_t j = 0; j < at.size(); ++j) all->Put(at[j], std::move(those[j]));
    };
    Admit(std::move(bundles[i]));
  }
  return waits.use_count() > 1;
}

void Records::Admit(AppendCommand command, AppendDone done) {
  const Keeper keeper = keeper_of_(command.partition);
  Bundle bundle{.keeper = keeper, .commands = {}, .done = {}};
  bundle.commands.push_back(std::move(command));
  bundle.done = [done = std::move(done)](std::vector<partition::AppendAnswer> one) mutable {
    done(std::move(one.front()));
  };
  Admit(std::move(bundle));
}

void Records::Admit(Bundle bundle) {
  const Keeper keeper = bundle.keeper;
  auto batches = std::make_shared<std::vector<std::pair<PartitionId, int64_t>>>();
  for (const AppendCommand& each : bundle.commands) {
    batches->emplace_back(each.partition, RoomOf(each) - kAppendOverhead);
  }
  Callback<void()> give_back = lifetime_.Bind([this, batches] {
    for (const auto& [partition, bytes] : *batches) {
      if (bytes > 0) append_room_.GiveBack(partition, bytes);
    }
  });
  // An append that waits for its followers keeps its overhead alone.
  std::shared_ptr<const void> overhead(nullptr, lifetime_.Bind([this, batches](const void*) {
    for (const auto& batch : *batches) append_room_.GiveBack(batch.first, kAppendOverhead);
  }));
  bundle.done = [done = std::move(bundle.done), overhead = std::move(overhead)](
                    std::vector<partition::AppendAnswer> answers) mutable {
    overhead = nullptr;
    done(std::move(answers));
  };
  // Gone when all of these records are stored here, or refused.
  std::shared_ptr<const void> hold(
      nullptr, [call = Back(keeper, std::move(give_back))](const void*) mutable { call(); });
  At(keeper, [commands = std::move(bundle.commands), done = Back(keeper, std::move(bundle.done)),
              hold = std::move(hold)](KeptRecords& records) mutable {
    auto all = std::make_shared<GatheredAppends>(commands.size(), std::move(done));
    for (size_t i = 0; i < commands.size(); ++i) {
      auto put = [all, i](partition::AppendAnswer answer) { all->Put(i, std::move(answer)); };
      records.Append(std::move(commands[i]), std::move(put), hold);
    }
  });
}

Records::FetchTicket Records::Fetch(const Caller& caller, const FetchCommand& command,
                                    FetchDone done, Callback<void()> let_go) {
  const Keeper keeper = keeper_of_(command.partition);
  auto ticket = std::make_shared<FetchWait>(keeper, command.partition);
  At(keeper, [ticket, command, done = Back(keeper, Counted(caller, command, std::move(done))),
              let_go = Back(keeper, std::move(let_go))](KeptRecords& records) mutable {
    ticket->id = records.Fetch(command, std::move(done), std::move(let_go));
  });
  return ticket;
}

void Records::CancelFetch(const FetchTicket& ticket) {
  At(ticket->keeper,
     [ticket](KeptRecords& records) { records.CancelFetch(ticket->partition, ticket->id); });
}

void Records::Watch(const PartitionId& id, partition::StandingWatch watch) {
  At(keeper_of_(id), [id, watch = std::move(watch)](KeptRecords& records) mutable {
    partition::Partition* here = records.partitions().Find(id);
    if (here == nullptr) return watch.Fire();
    here->watches().Watch(std::move(watch));
  });
}

void Records::Offsets(const Caller&, const PartitionId& id,
                      Callback<void(Answer<partition::OffsetsOutcome>)> done) {
  const Keeper keeper = keeper_of_(id);
  At(keeper, [id, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
    done(records.Offsets(id));
  });
}

void Records::EndOf(const Caller&, const PartitionId& id, LeaderEpoch epoch,
                    Callback<void(Answer<std::optional<log::LeaderEpochs::EpochEnd>>)> done) {
  const Keeper keeper = keeper_of_(id);
  At(keeper, [id, epoch, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
    records.EndOf(id, epoch, std::move(done));
  });
}

void Records::OffsetForTime(const Caller&, const PartitionId& id, WallTime at,
                            Callback<void(Answer<std::optional<log::TimedOffset>>)> done) {
  const Keeper keeper = keeper_of_(id);
  At(keeper, [id, at, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
    records.OffsetForTime(id, at, std::move(done));
  });
}

void Records::SkipByTime(const PartitionId& id, WallTime at, Offset from,
                         Callback<void(Answer<Offset>)> done) {
  const Keeper keeper = keeper_of_(id);
  done = lifetime_.Bind(std::move(done));
  At(keeper, [id, at, from, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
    records.SkipByTime(id, at, from, std::move(done));
  });
}

void Records::CommittedOffsetForTime(const PartitionId& id, WallTime at,
                                     Callback<void(CommittedTimeLookup::Found)> done) {
  const Keeper keeper = keeper_of_(id);
  At(keeper, [id, at, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
    records.CommittedOffsetForTime(id, at, std::move(done));
  });
}

void Records::DeleteRecords(const Caller&, const PartitionId& id, std::optional<Offset> before,
                            Duration timeout, Callback<void(Answer<Offset>)> done) {
  const Keeper keeper = keeper_of_(id);
  At(keeper,
     [id, before, timeout, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
       records.DeleteRecords(id, before, timeout, std::move(done));
     });
}

void Records::Producers(const Caller&, const PartitionId& id,
                        Callback<void(Answer<std::vector<partition::ActiveProducer>>)> done) {
  const Keeper keeper = keeper_of_(id);
  At(keeper, [id, done = Back(keeper, std::move(done))](KeptRecords& records) mutable {
    done(records.Producers(id));
  });
}

}  // namespace weir::broker
