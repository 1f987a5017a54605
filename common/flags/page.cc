// SPDX-License-Identifier: Apache-2.0
#include "common/flags/page.h"

#include "common/flags/assignments.h"

namespace weir::flags {
namespace {

std::string Markdown(const Definitions& flags) {
  std::string page = "| flag | default | |\n|---|---|---|\n";
  for (const auto& flag : flags) {
    const std::string usual = flag.default_value.empty() ? "" : "`" + flag.default_value + "`";
    page += "| `--" + flag.name + "` | " + usual + " | " + flag.description + " |\n";
  }
  return page;
}

std::string Roff(const std::string& text) {
  std::string escaped;
  for (char c : text) {
    if (c == '-' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string Man(const std::string& program, const std::string& usage, const Definitions& flags) {
  const std::string name = "weir\\-" + program;
  std::string page =
      ".TH " + name + " 8 \"\" Weir\n.SH NAME\n" + name + " \\- " +
      Roff(usage.substr(0, usage.find('\n'))) + "\n.SH SYNOPSIS\n.B " + name +
      "\n[\\-\\-\\fIflag\\fR=\\fIvalue\\fR]...\n.SH DESCRIPTION\n"
      "A flag has the value of the command line, else that of its environment variable, else that "
      "of the file that \\-\\-config names, else its default.\n.SH OPTIONS\n";
  for (const auto& flag : flags) {
    page += ".TP\n\\fB\\-\\-" + flag.name + "\\fR, \\fB" + VariableOf(flag.name) + "\\fR\n" +
            Roff(flag.description) + "\n";
    if (!flag.default_value.empty()) page += "Default: " + Roff(flag.default_value) + ".\n";
  }
  return page + ".SH SEE ALSO\n.BR weir (1)\n";
}

}  // namespace

Result<std::string> PageOf(const std::string& program, const std::string& usage,
                           const Definitions& flags, const std::string& format) {
  if (format == "markdown") return Markdown(flags);
  if (format == "man") return Man(program, usage, flags);
  if (format != "names") {
    return Fail(Error::Kind::kInvalid,
                "--print_flags is markdown, man or names, not '" + format + "'");
  }
  std::string names;
  for (const auto& flag : flags) names += flag.name + "\n";
  return names;
}

}  // namespace weir::flags
