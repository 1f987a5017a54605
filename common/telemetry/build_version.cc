// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/build_version.h"

#if !defined(__clang__) && __GNUC__ < 16
#error "Weir needs GCC 16 or later, or clang. GCC 12 is known to miscompile its coroutines."
#endif

namespace weir {

namespace {

std::string_view BuildKind() {
#if defined(WEIR_SANITIZED)
  return "sanitized";
#elif defined(NDEBUG)
  return "optimized";
#else
  return "debug";
#endif
}

}  // namespace

[[gnu::weak]] const char* BuildRevision() { return ""; }

std::string_view BuildVersion() {
  static const std::string version =
      std::string("0.2.0") + (*BuildRevision() != '\0' ? "+" : "") + BuildRevision();
  return version;
}

std::string DescribeBuild() {
  return "weir " + std::string(BuildVersion()) + " (" + std::string(BuildKind()) + ")";
}

}  // namespace weir
