// SPDX-License-Identifier: Apache-2.0
// Why a schema, a change of one, or a payload is rejected.
#pragma once

#include <expected>
#include <string>
#include <utility>

namespace weir::schema {

// The texts quote a user's names and values only as excerpts, so each is short.
struct Problem {
  // Where it is, such as "Order.items[2].price" or "line 3, column 7". It may be empty.
  std::string path;
  std::string reason;
  // What would be right. It may be empty if `reason` says so.
  std::string cure = {};
  // The input may be valid, but it exceeds one of limits.h, which `reason` names.
  bool is_over_limit = false;
  // The payload may be valid, but its schema does not let Weir decide that, or what it means.
  bool is_undecidable = false;

  std::string ToString() const {
    return (path.empty() ? "" : path + ": ") + reason + (cure.empty() ? "" : "; " + cure);
  }
};

template <class T>
using Checked = std::expected<T, Problem>;

inline std::unexpected<Problem> Reject(std::string path, std::string reason,
                                       std::string cure = {}) {
  return std::unexpected(Problem{std::move(path), std::move(reason), std::move(cure)});
}

inline std::unexpected<Problem> OverLimit(std::string path, std::string reason) {
  return std::unexpected(Problem{std::move(path), std::move(reason), {}, true});
}

}  // namespace weir::schema
