// SPDX-License-Identifier: Apache-2.0
// Passes on the error of a std::expected, and ignores or assigns its value.
#pragma once

#include <expected>
#include <utility>

#define WEIR_PASS_ERROR(keyword, ...)                                                           \
  do {                                                                                          \
    if (auto passed_on = (__VA_ARGS__); !passed_on) keyword std::unexpected(passed_on.error()); \
  } while (false)

#define RETURN_IF_ERROR(...) WEIR_PASS_ERROR(return, __VA_ARGS__)
#define CO_RETURN_IF_ERROR(...) WEIR_PASS_ERROR(co_return, __VA_ARGS__)

#define WEIR_JOIN_TOKENS(left, right) left##right
#define WEIR_RESULT_OF_LINE(line) WEIR_JOIN_TOKENS(result_of_line_, line)
#define WEIR_ASSIGN_OR(keyword, result, target, ...)               \
  auto result = (__VA_ARGS__);                                     \
  if (!result) keyword std::unexpected(std::move(result).error()); \
  target = *std::move(result)

// Each is several statements, because `target` may declare a variable:
//   ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
#define ASSIGN_OR_RETURN(target, ...) \
  WEIR_ASSIGN_OR(return, WEIR_RESULT_OF_LINE(__LINE__), target, __VA_ARGS__)
#define CO_ASSIGN_OR_RETURN(target, ...) \
  WEIR_ASSIGN_OR(co_return, WEIR_RESULT_OF_LINE(__LINE__), target, __VA_ARGS__)
