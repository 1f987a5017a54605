// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/backtracker.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace weir::schema::json {
namespace {

constexpr uint32_t kBacktrackingKibMax = 16 << 10;
constexpr int64_t kShortSearchSteps = 500;

template <class T>
std::unique_ptr<T, void (*)(T*)> Owned(T* object, void (*release)(T*)) {
  return {object, release};
}

PCRE2_SPTR CodeUnits(std::string_view text) {
  return reinterpret_cast<PCRE2_SPTR>(text.empty() ? "" : text.begin());
}

// PCRE2's own match limit counts neither the characters that it scans nor its starting points.
struct StepMeter {
  static int BeforeItem(pcre2_callout_block* at, void* self) {
    auto& meter = *static_cast<StepMeter*>(self);
    const size_t scanned = at->current_position - std::min(meter.position, at->current_position);
    meter.position = at->current_position;
    // A backreference compares a whole group, which takes far less time than a scan.
    size_t compared = 0;
    for (size_t i = 2; i < 2 * size_t{at->capture_top}; i += 2)
      compared += 1 + ((at->offset_vector[i + 1] - at->offset_vector[i]) / 16);
    return meter.budget.SpendOnBytes(scanned + meter.reach + compared) ? 0 : PCRE2_ERROR_CALLOUT;
  }

  StepBudget& budget;
  size_t reach = 0;
  size_t position = 0;
};

}  // namespace

std::expected<Backtracker, std::string> Backtracker::Compile(const TranslatedPattern& pattern) {
  const auto settings = Owned(pcre2_compile_context_create(nullptr), pcre2_compile_context_free);
  pcre2_set_compile_extra_options(settings.get(), PCRE2_EXTRA_ALLOW_SURROGATE_ESCAPES);
  const uint32_t options =
      PCRE2_UTF | PCRE2_DOLLAR_ENDONLY | PCRE2_AUTO_CALLOUT |
      (pattern.has_backreferences ? PCRE2_MATCH_UNSET_BACKREF : PCRE2_NO_AUTO_CAPTURE);
  int error = 0;
  PCRE2_SIZE offset = 0;
  Backtracker made;
  made.code_ = Owned(pcre2_compile(CodeUnits(pattern.expression), pattern.expression.size(),
                                   options, &error, &offset, settings.get()),
                     pcre2_code_free);
  made.reach_ = pattern.repetitions_min;
  if (made.code_) return made;
  std::array<PCRE2_UCHAR, 256> message{};
  pcre2_get_error_message(error, message.data(), message.size());
  return std::unexpected(reinterpret_cast<const char*>(message.data()));
}

size_t Backtracker::memory_bytes() const {
  size_t bytes = 0;
  pcre2_pattern_info(code_.get(), PCRE2_INFO_SIZE, &bytes);
  return bytes;
}

std::optional<bool> Backtracker::Search(std::string_view text, StepBudget& budget) const {
  if (!budget.SpendOnBytes(text.size())) return std::nullopt;
  const int64_t before = budget.left();
  StepMeter meter{budget, std::min(reach_, text.size())};
  // Creating them takes as long as a short search.
  thread_local auto match = Owned(pcre2_match_data_create(1, nullptr), pcre2_match_data_free);
  thread_local const auto limits =
      Owned(pcre2_match_context_create(nullptr), pcre2_match_context_free);
  pcre2_set_callout(limits.get(), StepMeter::BeforeItem, &meter);
  pcre2_set_heap_limit(limits.get(), kBacktrackingKibMax);
  // The JSON parser has checked the encoding. It writes a lone surrogate like any other code point.
  const int result = pcre2_match(code_.get(), CodeUnits(text), text.size(), 0, PCRE2_NO_UTF_CHECK,
                                 match.get(), limits.get());
  // It keeps the memory of its deepest search.
  if (before - budget.left() > kShortSearchSteps) match.reset(pcre2_match_data_create(1, nullptr));
  return result >= PCRE2_ERROR_NOMATCH ? std::optional(result >= 0) : std::nullopt;
}

}  // namespace weir::schema::json
