// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/access_history.h"

#include <algorithm>
#include <set>
#include <sstream>

namespace weir::checker {
namespace {

using security::Operation;
using security::State;

std::string TextOf(const Attempt& attempt) {
  std::ostringstream text;
  text << attempt.user << " at node " << attempt.node << " (from " << attempt.began << " to "
       << attempt.ended << ")";
  return text.str();
}

}  // namespace

void AccessHistory::Applied(NodeId node, LogIndex index, Instant now) {
  auto& applied = applied_[node];
  if (applied.empty() || applied.back().second != index) applied.emplace_back(now, index);
}

size_t AccessHistory::WriteSent(Attempt attempt) {
  writes_.push_back({.attempt = std::move(attempt)});
  return writes_.size() - 1;
}

void AccessHistory::WriteAnswered(size_t record, Instant now) {
  writes_.at(record).attempt.ended = now;
}

void AccessHistory::WriteDenied(size_t record, Instant now) {
  WriteAnswered(record, now);
  writes_[record].is_denied = true;
  CheckDenied(writes_[record].attempt, Operation::kWrite);
}

void AccessHistory::Stored(size_t record) {
  const Write& write = writes_.at(record);
  if (write.is_denied) {
    findings_.Add(Checker::kAccess, "record ", record, " is stored, though it was denied to ",
                  TextOf(write.attempt));
  }
  CheckServed(write.attempt, Operation::kWrite, record);
}

// A fetch that waits must obey a change, so only the time since the record was sent counts.
void AccessHistory::Delivered(Attempt fetch, size_t record) {
  ++deliveries_;
  fetch.began = std::max(fetch.began, writes_.at(record).attempt.began);
  CheckServed(fetch, Operation::kRead, record);
}

void AccessHistory::ReadDenied(const Attempt& fetch) { CheckDenied(fetch, Operation::kRead); }

void AccessHistory::LoggedIn(const Attempt& login) {
  const auto has_user = [&](const State* state) { return state->users.Contains(login.user); };
  if (std::ranges::any_of(StatesDuring(login), has_user)) return;
  findings_.Add(Checker::kAccess, "a user who does not exist has logged in: ", TextOf(login));
}

void AccessHistory::LoginRefused(const Attempt& login) {
  if (!ExistsThroughout(login)) return;
  findings_.Add(Checker::kAccess, "the right password was refused to ", TextOf(login));
}

void AccessHistory::StillConnected(const Attempt& login) {
  const security::User* now = states_.rbegin()->second.users.Find(login.user);
  const auto has_same_user = [&](const State* state) {
    const security::User* then = state->users.Find(login.user);
    return now != nullptr && then != nullptr && then->created_at == now->created_at;
  };
  if (std::ranges::any_of(StatesDuring(login), has_same_user)) return;
  findings_.Add(Checker::kAccess, "a deleted user is still connected: ", TextOf(login));
}

// A node may apply several entries in one event, so the indexes between those seen count too.
std::vector<const State*> AccessHistory::StatesDuring(const Attempt& attempt) const {
  const auto applied = applied_.find(attempt.node);
  if (applied == applied_.end()) return {};
  auto step = std::ranges::lower_bound(applied->second, attempt.began, {},
                                       &std::pair<Instant, LogIndex>::first);
  if (step != applied->second.begin()) --step;
  std::set<LogIndex> seen;
  for (; step != applied->second.end() && step->first <= attempt.ended; ++step) {
    seen.insert(step->second);
  }
  if (seen.empty()) return {};
  std::vector<const State*> states;
  const auto end = states_.upper_bound(*seen.rbegin());
  for (auto state = states_.lower_bound(*seen.begin()); state != end; ++state) {
    states.push_back(&state->second);
  }
  return states;
}

// A plain walk over the list, which shares no code with the index of the product.
bool AccessHistory::Allows(const State& state, const std::string& user, Operation operation) const {
  std::set<std::string> principals = {"User:*", "User:" + user};
  for (const auto& [name, role] : state.roles) {
    if (std::ranges::count(role.members, "User:" + user) > 0) principals.insert("Role:" + name);
  }
  bool is_allowed = false;
  for (const auto& [acl, nothing] : state.acls) {
    const bool names_topic = acl.pattern_type == security::PatternType::kPrefixed
                                 ? topic_.starts_with(acl.resource_name)
                                 : acl.resource_name == topic_ || acl.resource_name == "*";
    if (acl.resource_type != security::ResourceType::kTopic || !names_topic ||
        !principals.contains(acl.principal) ||
        (acl.operation != operation && acl.operation != Operation::kAll)) {
      continue;
    }
    if (acl.permission == security::Permission::kDeny) return false;
    is_allowed = true;
  }
  return is_allowed;
}

// Also true if the node had no image: it cannot know that a user is missing, and must not say so.
bool AccessHistory::ExistsThroughout(const Attempt& attempt) const {
  std::set<LogIndex> creations;
  for (const State* state : StatesDuring(attempt)) {
    const security::User* user = state->users.Find(attempt.user);
    if (user == nullptr) return false;
    creations.insert(user->created_at);
  }
  return creations.size() <= 1;
}

void AccessHistory::CheckServed(const Attempt& attempt, Operation operation, size_t record) {
  const std::vector<const State*> states = StatesDuring(attempt);
  const auto has_user = [&](const State* state) { return state->users.Contains(attempt.user); };
  const auto allows = [&](const State* state) { return Allows(*state, attempt.user, operation); };
  const bool exists = std::ranges::any_of(states, has_user);
  if (exists && std::ranges::any_of(states, allows)) return;
  findings_.Add(Checker::kAccess, "record ", record,
                operation == Operation::kWrite ? " was stored for " : " was delivered to ",
                TextOf(attempt), exists ? ", who was denied" : ", who did not exist",
                " throughout");
}

void AccessHistory::CheckDenied(const Attempt& attempt, Operation operation) {
  ++denials_;
  const auto allows = [&](const State* state) { return Allows(*state, attempt.user, operation); };
  if (!ExistsThroughout(attempt) || !std::ranges::all_of(StatesDuring(attempt), allows)) return;
  findings_.Add(Checker::kAccess, operation == Operation::kWrite ? "a write" : "a read",
                " was denied to ", TextOf(attempt), ", who was allowed throughout");
}

}  // namespace weir::checker
