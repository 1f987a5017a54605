// SPDX-License-Identifier: Apache-2.0
// What a command has found, for people (aligned text) and for programs (JSON).
#pragma once

#include <iosfwd>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/output/figure.h"
#include "cli/output/terminal.h"

namespace weir::cli {

// Rows under columns. A column is named as in JSON, "leader_epoch"; as text it is LEADER-EPOCH.
class Listing {
 public:
  explicit Listing(std::vector<std::string> columns) : columns_(std::move(columns)) {}

  // Columns that people see with --format wide alone. Programs get all.
  void OnlyIfWide(std::vector<std::string> columns) { wide_columns_ = std::move(columns); }

  // As many values as there are columns.
  void Add(std::vector<Json> row);
  size_t size() const { return rows_.size(); }

  void PrintText(std::ostream& out, const Terminal& terminal = {}, bool is_wide = false) const;
  Json ToJson() const;

 private:
  std::vector<std::string> columns_;
  std::vector<std::string> wide_columns_;
  std::vector<std::vector<Json>> rows_;
};

// "Name:  value" for each member of an object; members that are lists of objects are left out.
void PrintSheet(std::ostream& out, const Json& object, const Terminal& terminal = {});

// As JSON text over several lines. Bytes that are no UTF-8, which JSON cannot hold, are replaced.
std::string Dumped(const Json& value);

// A value as text: strings bare, lists as [1 2 3].
std::string TextOf(const Json& value);

}  // namespace weir::cli
