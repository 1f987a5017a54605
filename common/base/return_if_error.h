// SPDX-License-Identifier: Apache-2.0
// Passes on the error of a std::expected whose value is not needed.
#pragma once

#include <expected>

#define WEIR_PASS_ERROR(keyword, ...)                                                           \
  do {                                                                                          \
    if (auto passed_on = (__VA_ARGS__); !passed_on) keyword std::unexpected(passed_on.error()); \
  } while (false)

#define RETURN_IF_ERROR(...) WEIR_PASS_ERROR(return, __VA_ARGS__)
#define CO_RETURN_IF_ERROR(...) WEIR_PASS_ERROR(co_return, __VA_ARGS__)
