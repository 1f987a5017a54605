// SPDX-License-Identifier: Apache-2.0
#include "common/flags/paths.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <system_error>

#include "common/flags/values.h"

namespace weir::flags {
namespace {

bool Exists(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

bool IsUnderHome(std::string_view path) { return path == "~" || path.starts_with("~/"); }

std::optional<std::string_view> MistakeIn(std::string_view path) {
  const auto has_any = [path](std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(parts, [path](auto part) { return path.contains(part); });
  };
  if (std::ranges::any_of(path, [](unsigned char c) { return std::iscntrl(c) != 0; })) {
    return "has a control character";
  }
  if (has_any({"\u00a0", "\u200b", "\ufeff"})) return "has an invisible character";
  if (has_any({"\"", "\u201c", "\u201d", "\u2018"}) || path.starts_with('\'') ||
      path.ends_with('\'')) {
    return "has a stray quote";
  }
  if (has_any({"$", "`", "{", "}", "<", ">", "*"}) || path.starts_with('%')) {
    return "has a variable, placeholder or pattern that nothing has expanded";
  }
  if (path.starts_with('~') && !IsUnderHome(path)) return "begins with ~, and only ~/ is expanded";
  if (has_any({"://", "\\"})) return "is a URL or a Windows path";
  if (has_any({" #"})) return "has a comment, which only a --config file may have";
  if (path.starts_with('=') || path.starts_with('[') || path.starts_with("--")) {
    return "does not begin like a path";
  }
  if (has_any({" /", " ~/", " ./", ":/", ";"})) {
    return "looks like a list, whose items need commas between them";
  }
  return std::nullopt;
}

Result<std::string> WithHome(const std::string& path) {
  if (!IsUnderHome(path)) return path;
  const char* home = std::getenv("HOME");
  if (home != nullptr && *home != '\0') return home + path.substr(1);
  return Fail(Error::Kind::kInvalid,
              Printable(path) + " begins with ~, and HOME is not set: write the whole path");
}

Result<std::string> Meant(const std::string& unquoted) {
  auto path = WithHome(unquoted);
  const auto mistake = MistakeIn(unquoted);
  if (!path || !mistake || Exists(*path)) return path;
  return Fail(Error::Kind::kInvalid, Printable(unquoted) + " " + std::string(*mistake) +
                                         "; if that really is its name, create it first");
}

}  // namespace

Result<std::string> PathIn(const std::string& written) {
  return Exists(written) ? written : Meant(Unquoted(written));
}

Result<DataDirectories> DataDirectoriesIn(const std::string& written) {
  const std::vector<std::string> literals = SplitAtCommas(written);
  const std::vector<std::string> items = ItemsOf(written);
  DataDirectories directories;
  for (size_t i = 0; i < items.size(); ++i) {
    const std::string& literal = literals.at(i);
    const auto meant = Meant(items[i]);
    if (meant.value_or("") != literal && Exists(literal)) {
      directories.paths.push_back(literal);
      directories.warnings.push_back("--data: " + Printable(literal) +
                                     " exists under exactly that name, and is used; to use " +
                                     Printable(items[i]) + ", stop the process and move it there");
      continue;
    }
    if (!meant) return Fail(Error::Kind::kInvalid, "--data: " + meant.error().message);
    directories.paths.push_back(*meant);
  }
  return directories;
}

Result<DataDirectories> SingleDataDirectoryIn(const std::string& written) {
  if (!written.contains(',')) return DataDirectoriesIn(written);
  if (Exists(written)) return DataDirectories{.paths = {written}};
  return Fail(Error::Kind::kInvalid,
              "--data: " + Printable(written) + " is a list, and a controller has one directory");
}

}  // namespace weir::flags
