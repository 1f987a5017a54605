// SPDX-License-Identifier: Apache-2.0
// Checks what users were allowed and refused on one topic, while ACLs, roles and users change. A
// node enforces the metadata that it has applied, so an outcome is wrong only if no image that its
// node held between the request and the response explains it. Times are the world's. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/security/state.h"
#include "tests/checker/findings.h"

namespace weir::checker {

// A request, or a login.
struct Attempt {
  std::string user;
  NodeId node;
  Instant began;
  // Never: no response came, so it may take effect at any later time.
  Instant ended = Instant::Never();
};

class AccessHistory {
 public:
  explicit AccessHistory(std::string topic) : topic_(std::move(topic)) {}

  // Every state that is committed must be told, with at least one of the indexes that have it.
  void Committed(LogIndex index, const security::State& state) { states_[index] = state; }
  // Its index is among the committed ones.
  void Applied(NodeId node, LogIndex index, Instant now);

  // Returns the number that the record carries.
  size_t WriteSent(Attempt attempt);
  // With any error but a denial, or with none.
  void WriteAnswered(size_t record, Instant now);
  void WriteDenied(size_t record, Instant now);
  void Stored(size_t record);

  void Delivered(Attempt fetch, size_t record);
  void ReadDenied(const Attempt& fetch);

  void LoggedIn(const Attempt& login);
  void LoginRefused(const Attempt& login);
  // Its connection is still open, long after its node has applied the last change.
  void StillConnected(const Attempt& login);

  const Findings& findings() const { return findings_; }
  int64_t denials() const { return denials_; }
  int64_t deliveries() const { return deliveries_; }

 private:
  struct Write {
    Attempt attempt;
    bool is_denied = false;
  };

  std::vector<const security::State*> StatesDuring(const Attempt& attempt) const;
  bool Allows(const security::State& state, const std::string& user,
              security::Operation operation) const;
  bool ExistsThroughout(const Attempt& attempt) const;
  void CheckServed(const Attempt& attempt, security::Operation operation, size_t record);
  void CheckDenied(const Attempt& attempt, security::Operation operation);

  const std::string topic_;
  std::map<LogIndex, security::State> states_;
  // In the order of time. After a restart a node may begin at a lower index.
  std::map<NodeId, std::vector<std::pair<Instant, LogIndex>>> applied_;
  std::vector<Write> writes_;
  int64_t denials_ = 0;
  int64_t deliveries_ = 0;
  Findings findings_;
};

}  // namespace weir::checker
