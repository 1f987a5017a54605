// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <memory>

#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/security/commands.h"
#include "cli/security/quota_words.h"
#include "cli/security/security_change.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct QuotaOptions {
  std::string entity;
  // KEY=VALUE for set, KEY for delete.
  std::vector<std::string> words;
};

// For programs a number, in bytes where it has a unit.
Json ValueOf(const Common& common, const admin::QuotaValue& quota) {
  if (!common.for_programs()) return AmountOf(quota);
  const bool is_whole = quota.value() == std::floor(quota.value()) && quota.value() < 9e18;
  return is_whole ? Json(static_cast<int64_t>(quota.value())) : Json(quota.value());
}

// `changed` are the values that `request` sets or removes.
host::Task<int> UpdateQuota(Cluster& cluster, Common common, admin::UpdateQuotaRequest request,
                            std::vector<admin::QuotaValue> changed) {
  const auto updated = co_await ChangeSecurity<admin::UpdateQuotaResponse>(
      cluster, common, "Quotas/UpdateQuota", request);
  if (!updated) co_return Complain(updated.error());
  Listing listing({"entity", "key", "value", "status"});
  for (const admin::QuotaValue& quota : changed) {
    listing.Add({WordOf(request.entity()), quota.key(), ValueOf(common, quota), StatusOf(common)});
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<client::Outcome<admin::ListQuotasResponse>> AllQuotas(Cluster& cluster) {
  return AskAllPages<admin::ListQuotasResponse>(cluster, "Quotas/ListQuotas",
                                                admin::ListQuotasRequest());
}

// Without keys, all that the entity has.
host::Task<int> DeleteQuotas(Cluster& cluster, Common common, admin::QuotaEntity entity,
                             std::vector<std::string> keys) {
  const auto all = co_await AllQuotas(cluster);
  if (!all) co_return Complain(all.error());
  admin::UpdateQuotaRequest request;
  *request.mutable_entity() = entity;
  std::vector<admin::QuotaValue> removed;
  for (const admin::Quota& quota : all->quotas()) {
    if (WordOf(quota.entity()) != WordOf(entity)) continue;
    for (const admin::QuotaValue& value : quota.values()) {
      if (!keys.empty() && std::ranges::count(keys, value.key()) == 0) continue;
      request.add_remove(value.key());
      removed.push_back(value);
    }
  }
  if (removed.empty()) {
    co_return Complain(WordOf(entity) + " has no such quota; see: weir quota list");
  }
  co_return co_await UpdateQuota(cluster, common, request, removed);
}

host::Task<int> ListQuotas(Cluster& cluster, Common common) {
  const auto all = co_await AllQuotas(cluster);
  if (!all) co_return Complain(all.error());
  Listing listing({"entity", "key", "value"});
  for (const admin::Quota& quota : all->quotas()) {
    for (const admin::QuotaValue& value : quota.values()) {
      listing.Add({WordOf(quota.entity()), value.key(), ValueOf(common, value)});
    }
  }
  Print(common, listing);
  co_return kOk;
}

int RunSetQuota(const Common& common, const QuotaOptions& options) {
  const auto entity = ParseQuotaEntity(options.entity);
  if (!entity) return Complain(entity.error().message, kUsage);
  admin::UpdateQuotaRequest request;
  *request.mutable_entity() = *entity;
  for (const std::string& word : options.words) {
    const auto value = ParseQuotaValue(word, *entity);
    if (!value) return Complain(value.error().message, kUsage);
    *request.add_set() = *value;
  }
  return RunOnCluster(common, [&](Cluster& cluster) {
    return UpdateQuota(cluster, common, request, {request.set().begin(), request.set().end()});
  });
}

int RunDeleteQuota(const Common& common, const QuotaOptions& options) {
  const auto entity = ParseQuotaEntity(options.entity);
  if (!entity) return Complain(entity.error().message, kUsage);
  std::vector<std::string> keys;
  for (const std::string& word : options.words) {
    const auto key = ParseQuotaKey(word, *entity);
    if (!key) return Complain(key.error().message, kUsage);
    keys.push_back(*key);
  }
  return RunOnCluster(
      common, [&](Cluster& cluster) { return DeleteQuotas(cluster, common, *entity, keys); });
}

}  // namespace

void AddQuotaCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<QuotaOptions>();
  CLI::App* noun = app.add_subcommand("quota", "Limit users, client ids and IP addresses");
  noun->require_subcommand(1);
  auto add = [&](const char* name, const char* help, const char* footer, auto run) {
    CLI::App* verb = noun->add_subcommand(name, help)->footer(footer);
    verb->add_option("ENTITY", options->entity,
                     "user:NAME, client:ID, user:NAME,client:ID or ip:ADDRESS; * is the default")
        ->required();
    AddFormat(verb, invocation);
    AddDryRun(verb, invocation);
    OnNamed(verb, invocation,
            [options, run](const Common& common) { return run(common, *options); });
    return verb;
  };
  CLI::App* set =
      add("set", "Set quotas; each node enforces them separately",
          "The keys are producer_byte_rate, consumer_byte_rate, request_percentage (100 is one\n"
          "thread) and controller_mutation_rate; for an address, connection_creation_rate.\n"
          "Examples:\n"
          "  weir quota set user:alice producer_byte_rate=10MiB/s consumer_byte_rate=50MB/s\n"
          "  weir quota set 'user:*' request_percentage=50\n"
          "  weir quota set ip:10.0.0.1 connection_creation_rate=20/s",
          RunSetQuota);
  set->add_option("QUOTA", options->words, "KEY=VALUE")->required()->delimiter(',');
  AddAllowUnusualNames(set, invocation);
  add("delete", "Delete quotas",
      "Examples:\n  weir quota delete user:alice\n"
      "  weir quota delete user:alice,client:app producer_byte_rate",
      RunDeleteQuota)
      ->add_option("KEY", options->words, "The quotas to delete; default: all of the entity's")
      ->delimiter(',');
  CLI::App* list = noun->add_subcommand("list", "List all quotas");
  list->footer("Examples:\n  weir quota list");
  AddFormat(list, invocation);
  OnCluster(list, invocation, ListQuotas);
}

}  // namespace weir::cli
