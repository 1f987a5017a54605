// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/open_transactions.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/host/sleep.h"
#include "common/metadata/internal_topics.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {
namespace {

using admin::v1::Transaction;

constexpr Duration kTransactionWait = std::chrono::seconds(5);
constexpr Duration kTransactionPoll = std::chrono::milliseconds(100);

bool WritesTo(const Transaction& transaction, const std::set<std::string>& topics) {
  return std::ranges::any_of(transaction.partitions(), [&](const std::string& name) {
    const size_t start = name.find('/') + 1;
    return topics.contains(name.substr(start, name.find('/', start) - start));
  });
}

host::Task<Answer<void>> EndTransaction(const storage::ShardCore* core, PartitionId coordinator,
                                        Transaction open, bool aborts) {
  if (aborts) {
    admin::v1::AbortTransactionRequest abort;
    abort.set_name(open.name());
    // It may have ended meanwhile, which its state shows.
    std::ignore = co_await core->client.AskWithRetries(
        coordinator, admin::v1::Transactions::kAbortTransaction, abort, kTransactionWait);
  }
  admin::v1::GetTransactionRequest get;
  get.set_name(open.name());
  const Instant deadline = core->host.clock.Now() + kTransactionWait;
  while (core->host.clock.Now() < deadline) {
    const auto now = co_await core->client.AskWithRetries(
        coordinator, admin::v1::Transactions::kGetTransaction, get, kTransactionWait);
    if (!now) co_return std::unexpected(now.error());
    if (now->partitions().empty() || now->began_at_ms() != open.began_at_ms())
      co_return Answer<void>();
    co_await host::Sleep(core->host, kTransactionPoll);
  }
  co_return Refuse(
      ErrorCode::kPolicyViolation,
      PrintableExcerpt(open.name()) +
          " is open, and may commit offsets of removed records; wait for it, or abort it");
}

}  // namespace

host::Task<Answer<void>> EndOpenTransactions(const storage::ShardCore* core,
                                             std::set<std::string> held) {
  const metadata::Topic* log = core->image().TopicNamed(metadata::kTransactionsTopic);
  if (log == nullptr) co_return Answer<void>();
  for (PartitionId id{log->id, {}}; core->image().partitions.Contains(id); ++id.index) {
    admin::v1::ListTransactionsRequest list;
    list.set_partition(id.index.value());
    while (true) {
      const auto page = co_await core->client.AskWithRetries(
          id, admin::v1::Transactions::kListTransactions, list, kTransactionWait);
      if (!page) co_return std::unexpected(page.error());
      if (page->transactions().empty()) break;
      for (const Transaction& each : page->transactions()) {
        list.set_page_token(each.name());
        const bool aborts = each.state() == "Ongoing" && WritesTo(each, held);
        if (!aborts && !WritesTo(each, {metadata::kOffsetsTopic})) continue;
        const Answer<void> ended = co_await EndTransaction(core, id, each, aborts);
        if (!ended) co_return ended;
      }
    }
  }
  co_return Answer<void>();
}

}  // namespace weir::mirror
