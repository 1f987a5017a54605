// SPDX-License-Identifier: Apache-2.0
// Takes the place of ICU's 31 MB of tables, which its converters for UTF-8 and UTF-16 do not use.
#include <unicode/utypes.h>

extern "C" {
alignas(16) extern const char U_ICUDATA_ENTRY_POINT[64] = {};
}
