// SPDX-License-Identifier: Apache-2.0
// The time and the allocations of one ACL check among 10,000 rules, in several shapes.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <cstdlib>
#include <new>
#include <random>
#include <string>
#include <vector>

#include "common/security/authorizer.h"

namespace {
size_t allocations = 0;
}  // namespace

void* operator new(size_t bytes) {
  ++allocations;
  void* memory = std::malloc(std::max<size_t>(bytes, 1));
  if (memory == nullptr) std::abort();
  return memory;
}
void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, size_t) noexcept { std::free(memory); }

namespace weir::security {
namespace {

constexpr int kRules = 10'000;

// A rule, and a request that it allows.
struct Rule {
  Acl acl;
  Identity identity;
  std::string topic;
  std::string host = "10.1.2.3";
};

std::string UserOf(int number) { return "User:service-" + std::to_string(number); }
std::string TopicOf(int number) {
  return "team-" + std::to_string(number % 100) + ".orders.region-" + std::to_string(number);
}
Rule RuleFor(const std::string& user, const std::string& topic) {
  return {{.resource_name = topic, .principal = user}, {.principal = user}, topic};
}

Rule Spread(int number) { return RuleFor(UserOf(number % 1000), TopicOf(number)); }
Rule OneResource(int number) { return RuleFor(UserOf(number), TopicOf(0)); }
Rule OneUser(int number) { return RuleFor(UserOf(0), TopicOf(number)); }

// Up to four of them apply to a topic.
Rule Prefixes(int number) {
  Rule rule = OneUser(number);
  rule.acl.pattern_type = PatternType::kPrefixed;
  rule.topic += ".events";
  return rule;
}

Rule Hosts(int number) {
  Rule rule = OneUser(0);
  rule.host = "10.0." + std::to_string(number / 256) + "." + std::to_string(number % 256);
  rule.acl.host = rule.host;
  return rule;
}

// Each user has three groups, and one of them has a role.
Rule Roles(int number) {
  Rule rule = Spread(number);
  rule.acl.principal = "Role:" + std::to_string(number % 100);
  rule.identity.groups = {"Group:all", "Group:" + std::to_string(number % 100), "Group:europe"};
  return rule;
}

// Asks for every rule in random order, so that the index does not fit the processor's first cache.
void Check(benchmark::State& run, Rule (*rule_of)(int), Operation operation) {
  State state;
  std::vector<Rule> rules;
  for (int number = 0; number < kRules; ++number) {
    state.acls.Set(rules.emplace_back(rule_of(number)).acl, {});
  }
  for (int number = 0; number < 100; ++number) {
    state.roles.Set(std::to_string(number), {{"Group:" + std::to_string(number)}});
  }
  std::ranges::shuffle(rules, std::mt19937(1));
  // The copy's strings lie in the order of their use, as a request that was just read is in cache.
  const std::vector<Rule> asked = rules;
  Authorizer authorizer({.super_users = {"User:admin"}, .allows_everyone_if_no_acl_found = true});
  authorizer.Update(state);

  const size_t allocations_before = allocations;
  size_t checks = 0;
  size_t allowed = 0;
  for ([[maybe_unused]] auto iteration : run) {
    const Rule& rule = asked[checks++ % kRules];
    const AccessRequest request{rule.identity, rule.host, operation, Resource::Topic(rule.topic)};
    allowed += authorizer.Decide(request).is_allowed();
  }
  const size_t allocated = allocations - allocations_before;
  run.counters["allocations"] = static_cast<double>(allocated);
  if (allowed != (operation == Operation::kRead ? checks : 0)) run.SkipWithError("wrong decision");
}

BENCHMARK_CAPTURE(Check, spread, Spread, Operation::kRead);
BENCHMARK_CAPTURE(Check, spread_denied, Spread, Operation::kWrite);
BENCHMARK_CAPTURE(Check, one_resource, OneResource, Operation::kRead);
BENCHMARK_CAPTURE(Check, one_user, OneUser, Operation::kRead);
BENCHMARK_CAPTURE(Check, prefixes, Prefixes, Operation::kRead);
BENCHMARK_CAPTURE(Check, hosts, Hosts, Operation::kRead);
BENCHMARK_CAPTURE(Check, roles, Roles, Operation::kRead);

}  // namespace
}  // namespace weir::security

BENCHMARK_MAIN();
