// SPDX-License-Identifier: Apache-2.0
// Collects the findings of CheckMirror. One that holds for thousands of topics is still one
// finding, which names a few of them. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

enum class Severity { kBlocking, kAdvice };

struct CheckFinding {
  Severity severity = Severity::kAdvice;
  std::string subject;
  // It may quote the source.
  std::string message;
  std::string next_step = {};
  auto operator<=>(const CheckFinding&) const = default;
};

class CheckFindings {
 public:
  void Add(const CheckFinding& finding) { names_.try_emplace(finding); }
  // The names of equal findings follow their message, after a colon.
  void Add(const CheckFinding& finding, const std::string& name, size_t shown_max = 5);

  // Blocking ones come first.
  void PutInto(admin::v1::CheckMirrorResponse& response) const;

 private:
  struct Names {
    std::string first;
    size_t count = 0;
    size_t shown = 0;
  };
  std::map<CheckFinding, Names> names_;
};

}  // namespace weir::mirror
