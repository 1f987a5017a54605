// SPDX-License-Identifier: Apache-2.0
// A figure of the admin API with its caveats, as a cell of a Listing or a member of a sheet.
// People see a mark, as in "<=300", and the reason below. Programs get the plain value, or null if
// it is unknown, and the caveats in the member "caveats" of the same object.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/api/caveats.h"

namespace weir::cli {

using Json = nlohmann::ordered_json;

Json FigureWith(Json value, const std::vector<admin::v1::Caveat>& caveats);

// `value` shows the field of `message` that is named `field`.
template <class Message>
Json FigureOf(const Message& message, std::string_view field, Json value) {
  std::vector<admin::v1::Caveat> caveats;
  for (const admin::v1::Caveat& each : message.caveats()) {
    if (api::IsAbout(each, field)) caveats.push_back(each);
  }
  return FigureWith(std::move(value), caveats);
}

bool HasCaveats(const Json& value);

// These two take a value that HasCaveats.
std::string MarkedText(const Json& figure);
std::vector<std::string> ReasonsOf(const Json& figure);

// For programs: moves the caveats of the members of `object` into its member "caveats".
Json WithPlainFigures(Json object);

}  // namespace weir::cli
