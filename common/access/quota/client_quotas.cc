// SPDX-License-Identifier: Apache-2.0
#include "common/access/quota/client_quotas.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/access/authorization/access_control.h"
#include "common/base/planted_bug.h"
#include "common/host/deadline_timer.h"
#include "common/security/identity.h"
#include "common/security/quota/budget_table.h"

namespace weir::access {

using security::Quota;
using security::QuotaType;

// One thread's copy of the node's budgets. Usage is posted to the other threads in batches, but at
// once after a pause, and when it is a noticeable part of its budget.
class ClientQuotas::SharedBudgets {
 public:
  explicit SharedBudgets(host::Host host)
      : host_(host), timer_(host.strand, [this] { PostUnshared(); }) {}

  const security::BudgetTable& table() const { return table_; }
  void AddPeer(SharedBudgets& peer) { peers_.push_back(&peer); }

  void Record(const Quota& quota, double amount) {
    const Instant now = host_.clock.Now();
    table_.Record(quota, amount, now);
    if (peers_.empty() || PLANTED_BUG("quota: each thread has its own budget")) return;
    Usage& usage = unshared_[quota.budget];
    usage.rate = quota.rate;
    usage.amount += amount;
    if (now >= next_post_ || usage.amount >= quota.rate * kUnsharedSecondsMax)
      return PostUnshared();
    timer_.Set(next_post_);
  }

 private:
  struct Usage {
    double rate = 0;
    double amount = 0;
  };
  using Usages = std::map<security::BudgetKey, Usage>;

  static constexpr Duration kPostInterval = std::chrono::milliseconds(5);
  // Of a quota. A small budget can be spent several times over within one interval.
  static constexpr double kUnsharedSecondsMax = 0.1;

  void PostUnshared() {
    timer_.Set(Instant::Never());
    next_post_ = host_.clock.Now() + kPostInterval;
    const auto usages = std::make_shared<const Usages>(std::exchange(unshared_, {}));
    for (SharedBudgets* peer : peers_) {
      peer->host_.strand.Post([peer, usages] { peer->Merge(*usages); });
    }
  }

  void Merge(const Usages& usages) {
    const Instant now = host_.clock.Now();
    for (const auto& [budget, usage] : usages) {
      table_.Record({.budget = budget, .rate = usage.rate}, usage.amount, now);
    }
  }

  const host::Host host_;
  std::vector<SharedBudgets*> peers_;
  security::BudgetTable table_;
  Usages unshared_;
  Instant next_post_;
  host::DeadlineTimer timer_;
};

ClientQuotas::ClientQuotas(host::Host host)
    : counts_{{QuotaType::kProduce, {}},
              {QuotaType::kFetch, {}},
              {QuotaType::kRequestTime, {}},
              {QuotaType::kMutation, {}},
              {QuotaType::kConnectionRate, {}}},
      clock_(host.clock),
      budgets_(std::make_unique<SharedBudgets>(host)) {}

ClientQuotas::~ClientQuotas() = default;

void ClientQuotas::Meet(std::vector<ClientQuotas*> all) {
  std::erase(all, this);
  for (const ClientQuotas* other : all) budgets_->AddPeer(*other->budgets_);
}

void ClientQuotas::Publish(const metadata::Image& image) {
  const auto before = std::exchange(published_, image.security.quotas);
  if (before != published_) rules_ = security::QuotaRules(published_);
}

std::optional<Quota> ClientQuotas::Find(QuotaType type, const host::Caller& caller) const {
  if (empty()) return std::nullopt;
  const security::Identity& identity = IdentityOf(caller);
  if (identity.process) return std::nullopt;
  std::string_view user = identity.principal;
  if (user.starts_with(security::kUserPrefix)) user.remove_prefix(security::kUserPrefix.size());
  return rules_.OfClient(type, user, caller.client_id);
}

Duration ClientQuotas::Record(const Quota& quota, double amount) {
  if (amount != 0) budgets_->Record(quota, amount);
  return Delay(quota);
}

Duration ClientQuotas::Delay(const Quota& quota) const {
  return budgets_->table().Delay(quota, clock_.Now());
}

Duration ClientQuotas::DelayBefore(const Quota& quota, double amount) const {
  return budgets_->table().DelayBefore(quota, amount, clock_.Now());
}

Duration ClientQuotas::AdmitConnection(const host::Endpoint& peer) {
  if (empty()) return {};
  const host::Caller caller{.address = peer};
  const std::optional<Quota> quota = rules_.OfAddress(HostOf(caller));
  if (!quota) return {};
  const Duration delay = DelayBefore(*quota, 1);
  if (delay > Duration::zero()) {
    CountThrottled(QuotaType::kConnectionRate, delay);
  } else {
    budgets_->Record(*quota, 1);
  }
  return delay;
}

void ClientQuotas::CountThrottled(QuotaType type, Duration delay) {
  ThrottleCount& count = counts_[type];
  ++count.requests;
  count.time += delay;
}

}  // namespace weir::access
