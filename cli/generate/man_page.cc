// SPDX-License-Identifier: Apache-2.0
#include "cli/generate/man_page.h"

#include <sstream>

#include "common/base/strings.h"

namespace weir::cli {
namespace {

constexpr char kHead[] = R"(.nh
.ad l
.SH NAME
weir \- manage Weir clusters, and write and read their records
.SH SYNOPSIS
\fBweir\fR [\fIOPTIONS\fR] \fICOMMAND\fR ...
.SH DESCRIPTION
)";

constexpr char kTail[] = R"(.SH ENVIRONMENT
.TP
.B WEIR_BOOTSTRAP, WEIR_PROFILE
The cluster to use if no option names one; see \fBweir profile current\fR.
.TP
.B NO_COLOR
If not empty, turns off colour.
.SH FILES
.TP
.I \(ti/.config/weir/profiles.yaml
The profiles. If $XDG_CONFIG_HOME is set, they are stored under it instead.
.TP
.I .weir
The cluster of \fBweir dev\fR.
.SH SEE ALSO
.BR weir\-controller (8),
.BR weir\-storage (8)
)";

// So that it is printed as it is, and an example can be pasted.
std::string Escaped(const std::string& line) {
  std::string roff = line.starts_with('.') ? "\\&" : "";
  for (char c : line) {
    switch (c) {
      case '\\':
        roff += "\\e";
        break;
      case '-':
        roff += "\\-";
        break;
      case '\'':
        roff += "\\(aq";
        break;
      case '~':
        roff += "\\(ti";
        break;
      default:
        roff += c;
    }
  }
  return roff;
}

std::string Entries(const std::vector<Parameter>& parameters) {
  std::string roff;
  for (const Parameter& each : parameters) {
    roff += ".TP\n\\fB" + Escaped(Joined(each.names, ", ")) + "\\fR";
    const std::string value = each.choices.empty() ? each.value : Joined(each.choices, "|");
    if (!value.empty()) roff += " \\fI" + Escaped(value) + "\\fR";
    roff += "\n" + Escaped(each.help) + ".\n";
    if (!each.default_value.empty()) roff += "Default: " + Escaped(each.default_value) + ".\n";
  }
  return roff;
}

std::string Footer(const std::string& footer) {
  std::string notes;
  std::string examples;
  std::istringstream lines(footer);
  for (std::string line; std::getline(lines, line);) {
    if (line != "Examples:") (line.starts_with(' ') ? examples : notes) += Escaped(line) + "\n";
  }
  return (notes.empty() ? "" : ".PP\n" + notes) +
         (examples.empty() ? "" : ".PP\nExamples:\n.EX\n" + examples + ".EE\n");
}

std::string Section(const CommandTree& command) {
  std::string title = command.path;
  for (const Parameter& argument : command.arguments) {
    const std::string name = argument.names.front() + (argument.repeats ? "..." : "");
    title += argument.is_required ? " " + name : " [" + name + "]";
  }
  for (const Parameter& flag : command.flags) {
    if (flag.is_required) title += " " + flag.names.back() + " " + flag.value;
  }
  std::string roff = ".SS " + Escaped(title) + "\n" + Escaped(command.help) + ".\n";
  for (size_t i = 1; i < command.names.size(); ++i)
    roff += "Also named \\fB" + Escaped(command.names[i]) + "\\fR.\n";
  roff += Entries(command.arguments) + Entries(command.flags);
  return command.commands.empty() ? roff + Footer(command.footer) : roff;
}

}  // namespace

std::string ManPage(const CommandTree& root, std::string_view version) {
  std::string roff = R"(.TH WEIR 1 "" "Weir )" + std::string(version) + "\"\n" + kHead;
  roff += Escaped(root.help) + "\n" + Footer(root.footer);
  roff += ".SH OPTIONS\n" + Entries(root.flags) + ".SH COMMANDS\n";
  for (const CommandTree& noun : root.commands) {
    noun.ForEach([&](const CommandTree& command) { roff += Section(command); });
  }
  return roff + kTail;
}

}  // namespace weir::cli
