// SPDX-License-Identifier: Apache-2.0
// The bounds that only JSON Schema needs, beside those of common/schema/limits.h.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir::schema::json {

// Of one payload or schema. Any JSON of at most 1 MiB is within it.
inline constexpr size_t kValuesMax = 1 << 19;
inline constexpr size_t kExponentDigitsMax = 15;
inline constexpr int64_t kDivisorDigitsMax = 36;

inline constexpr size_t kSubschemasMax = 50'000;
// For resolving the $id and $ref keywords of one schema.
inline constexpr int64_t kResolutionStepsMax = 2'000'000;
// Of subschemas that are being applied within each other. It bounds the stack.
inline constexpr int kEvaluationDepthMax = 512;

// A pattern beyond this registers, but cannot be applied.
inline constexpr size_t kPatternBytesMax = 32 << 10;
// RE2 gets no pattern beyond the next two. This one counts characters and classes, with its
// repetitions written out.
inline constexpr int64_t kPatternWidthMax = 10'000;
// RE2 keeps kilobytes for each \p{...}, which its own memory limit does not count.
inline constexpr size_t kPatternPropertiesMax = 100;
// Of all patterns of one schema.
inline constexpr size_t kPatternMemoryBytesMax = 64 << 20;

class StepBudget {
 public:
  explicit StepBudget(int64_t steps) : left_(steps) {}

  // False once more has been spent than there was.
  bool Spend(size_t steps = 1) {
    left_ -= static_cast<int64_t>(steps);
    return left_ >= 0;
  }
  // For reading a text once.
  bool SpendOnBytes(size_t bytes) { return Spend(1 + bytes / 16); }
  int64_t left() const { return left_; }
  bool is_exhausted() const { return left_ < 0; }

 private:
  int64_t left_;
};

}  // namespace weir::schema::json
