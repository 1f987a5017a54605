// SPDX-License-Identifier: Apache-2.0
// What members of groups were told, held against each other: a partition has one owner, and a
// committed offset stays until a later commit replaces it. Pure; all instants are of one clock, and
// the findings outlive these.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "common/base/time.h"
#include "tests/checker/coordinated/place.h"
#include "tests/checker/findings.h"

namespace weir::checker {

// A member has a partition, and has had it without a break.
struct Tenure {
  Place place;
  std::string member;
  Instant since;
};

// Two may well believe that they own a partition: one of them is expelled, and has not heard of it.
// Only a commit that is acknowledged shows that the coordinator believes it too.
class Owners {
 public:
  explicit Owners(Findings& findings) : findings_(findings) {}

  // A static member is the same `owner` in all of its lives.
  void Assigned(const Place& place, int32_t generation, const std::string& owner);
  // A commit that was sent then is acknowledged.
  void Confirmed(const Tenure& tenure, Instant sent);

 private:
  Findings& findings_;
  std::map<std::pair<Place, int32_t>, std::string> assigned_;
  // Until when each tenure, by its member and its beginning, is known to have lasted.
  std::map<Place, std::map<std::pair<std::string, Instant>, Instant>> confirmed_;
};

// A commit without an answer may take effect at any later time, or never. Each is known by a label,
// which travels as its metadata.
class Commits {
 public:
  using Label = std::string;

  explicit Commits(Findings& findings) : findings_(findings) {}

  Label Sent(const Place& place, Offset offset, Instant now);
  // Within a transaction: that has committed.
  void Acknowledged(const Label& label, Instant now);
  // It was refused, or its transaction aborts.
  void Voided(const Label& label);

  // The commit that was sent last of those known to have taken effect; empty if there is none.
  Label Newest(const Place& place) const;
  // The answer to a stable OffsetFetch, and what was the newest before that was sent.
  void Told(const Place& place, Offset offset, const Label& label, const Label& newest,
            Instant now);

 private:
  struct Commit {
    Place place;
    Offset offset;
    Instant sent;
    Instant in_effect_by = Instant::Never();
    bool is_void = false;
  };

  void JudgeVoid(const Commit& commit);

  Findings& findings_;
  std::map<Label, Commit> commits_;
  std::map<Place, Label> newest_;
};

}  // namespace weir::checker
