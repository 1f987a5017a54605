// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/backup/backup_feature.h"

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "common/host/sleep.h"
#include "storage/features/schemas/core/decide.h"
#include "storage/features/schemas/core/restoration.h"

namespace weir::registry {
namespace {

using RestoreOptions = storage::SchemaArchive::RestoreOptions;

constexpr Duration kLeaderLagPause = std::chrono::milliseconds(50);

Outcome<void> CheckHasRegistry(const Registry& registry) {
  if (registry.has_log()) return {};
  if (!registry.config().is_enabled) {
    return Reject(Code::kNotPermitted,
                  "this node's schema registry is off: start the nodes with "
                  "--schema_registry_listen");
  }
  return {};
}

host::Task<Answer<void>> DiscardPage(Bytes /*page*/) { co_return Answer<void>(); }

// One restore, or one dry run of it. Its tasks keep it alive.
class Restoration {
 public:
  Restoration(Registry& registry, RestoreOptions options)
      : registry_(registry), options_(options) {}

  host::Task<Outcome<void>> Begin() {
    if (!options_.is_dry_run) co_return co_await Submit(PlanFirstId(options_.lost_cluster_count));
    if (registry_.has_log()) {
      CO_RETURN_IF_ERROR(co_await registry_.Confirm());
    }
    merged_ = registry_.state();
    own_bytes_ = merged_.bytes;
    co_return Outcome<void>();
  }

  static host::Task<Answer<void>> AddPage(std::shared_ptr<Restoration> self, Bytes page) {
    const Outcome<void> added = co_await self->Add(std::move(page));
    if (added) co_return Answer<void>();
    co_return std::unexpected(RefusalOf(added.error()));
  }

 private:
  host::Task<Outcome<void>> Add(Bytes page) {
    auto plan = [page, count = options_.lost_cluster_count](ParsedSchemas&) {
      return PlanRestoration(page.view(), count);
    };
    Outcome<Command> command = co_await registry_.Compute(std::move(plan));
    if (!command) co_return std::unexpected(command.error());
    if (options_.is_dry_run) co_return co_await Rehearse(*std::move(command));
    co_return co_await Submit(*std::move(command));
  }

  host::Task<Outcome<void>> Rehearse(Command command) {
    const DecisionLimits limits{.bytes_max = registry_.config().stored_bytes_max(),
                                .is_restoring = true};
    auto decide = [command = std::move(command), limits, state = merged_](ParsedSchemas&) mutable {
      node::v1::SchemaResult result = Decide(command, limits, {}, state).result;
      return std::pair(std::move(result), std::move(state));
    };
    auto decided = co_await registry_.Compute(std::move(decide));
    merged_ = std::move(decided.second);
    const auto code = static_cast<Code>(decided.first.error_code());
    if (code == Code::kNone) co_return Outcome<void>();
    co_return Reject(code, code == Code::kTooLarge ? WhyTooSmall() : decided.first.error_message());
  }

  std::string WhyTooSmall() const {
    const size_t bytes = own_bytes_ + static_cast<size_t>(options_.memory_bytes);
    const int64_t needed_mib = (Config::MemoryToStore(bytes) >> 20) + 1;
    return "this node's schema registry is too small: start the nodes with "
           "--schema_registry_memory_mib=" +
           std::to_string(needed_mib) + " or more";
  }

  // The log's leader may not have heard yet that the restore has begun.
  host::Task<Outcome<void>> Submit(Command command) {
    const host::Host& host = registry_.core().host;
    const Instant deadline = host.clock.Now() + kWritePatience;
    while (true) {
      const auto result = co_await registry_.Submit(command, deadline);
      if (result) co_return Outcome<void>();
      if (result.error().code != Code::kStoreError || host.clock.Now() >= deadline) {
        co_return std::unexpected(result.error());
      }
      co_await host::Sleep(host, kLeaderLagPause, &registry_.lifetime());
    }
  }

  Registry& registry_;
  const RestoreOptions options_;
  // In a dry run: this cluster's registry with the pages so far, and its size without them.
  State merged_;
  size_t own_bytes_ = 0;
};

}  // namespace

host::Task<Result<storage::SchemaArchive::Export>> BackupFeature::BeginExport() {
  const Outcome<void> confirmed = co_await registry_.Confirm();
  if (!confirmed) co_return Fail(Error::Kind::kUnavailable, confirmed.error().message);
  const State& state = registry_.state();
  co_return Export{.revision = MessageOf(registry_.last_change()).SerializeAsString(),
                   .schema_count = static_cast<int64_t>(state.schemas.size()),
                   .memory_bytes = static_cast<int64_t>(state.bytes),
                   .next_page = [cutter = std::make_shared<PageCutter>(state)] {
                     return cutter->Next().SerializeAsString();
                   }};
}

host::Task<Answer<storage::SchemaArchive::PageSink>> BackupFeature::BeginRestore(
    RestoreOptions options) {
  Outcome<void> step = CheckHasRegistry(registry_);
  // A cluster that had no schemas needs no registry.
  if (!step && options.memory_bytes == 0) co_return PageSink(DiscardPage);
  const auto restoration = std::make_shared<Restoration>(registry_, options);
  if (step) step = co_await restoration->Begin();
  if (!step) co_return std::unexpected(RefusalOf(step.error()));
  co_return PageSink(std::bind_front(&Restoration::AddPage, restoration));
}

}  // namespace weir::registry
