// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_words.h"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace weir::cli {
namespace {

constexpr char kUsualFolder[] = ".weir";

bool IsPlain(char c) {
  constexpr std::string_view kPlain = "_-./:,=+@%";
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || kPlain.contains(c);
}

}  // namespace

std::string ShellWord(const std::string& word) {
  if (!word.empty() && std::ranges::all_of(word, IsPlain)) return word;
  std::string quoted = "'";
  for (char c : word) {
    if (c == '\'') {
      quoted += "'\\''";
    } else {
      quoted += c;
    }
  }
  return quoted + "'";
}

std::string DevPlace::Dev(const std::string& verb) const {
  std::string command = ShellWord(program) + " dev " + verb;
  return folder == kUsualFolder ? command : command + " --dir " + ShellWord(folder);
}

std::string NextSteps(const DevPlace& place, const std::string& bootstrap, const std::string& kafka,
                      int nodes) {
  const std::string weir = ShellWord(place.program);
  std::string steps = "\nNext:\n";
  // Without it, another cluster is meant, or none.
  if (place.folder != kUsualFolder || !place.bootstrap.empty()) {
    steps += "  export WEIR_BOOTSTRAP=" + ShellWord(bootstrap) + "\n";
  }
  steps += "  " + weir + " topic create orders --partitions 6 --replicas " +
           std::to_string(std::min(nodes, 3)) + "\n  echo hello | " + weir + " produce orders\n  " +
           weir + " consume orders\n";
  if (!kafka.empty()) steps += "  kcat -C -e -t orders -b " + kafka + "\n";
  return steps + "Stop it with: " + place.Dev("stop") + "\n";
}

std::string SecureNextSteps(const DevPlace& place, const std::string& bootstrap) {
  const std::string weir = ShellWord(place.program);
  const auto path = [&](const char* name) { return ShellWord(place.folder + "/" + name); };
  std::string steps = "\nNext:\n";
  if (place.folder != kUsualFolder || !place.bootstrap.empty()) {
    steps += "  export WEIR_BOOTSTRAP=" + ShellWord(bootstrap) +
             " WEIR_CLI_TLS_CA=" + path("certs/ca.crt") +
             "\n  export WEIR_CLI_TLS_CERT=" + path("certs/admin.crt") +
             " WEIR_CLI_TLS_KEY=" + path("certs/admin.key") + "\n";
  }
  return steps + "  " + weir + " topic create orders\n  " + weir + " user create alice\n  " + weir +
         " acl allow alice write topic:orders\n  echo hello | " + weir +
         " produce orders --user alice\n  kcat -F " + path("kcat.conf") +
         " -C -e -t orders\nStop it with: " + place.Dev("stop") + "\n";
}

std::string ConsoleLoginSteps(const DevPlace& place, const std::string& url) {
  const auto path = [&](const char* name) { return ShellWord(place.folder + "/" + name); };
  return "\nOpen " + url + " and log in as admin, with the password in " + path("admin.password") +
         ".\nYour browser must trust the certificate authority in " + path("certs/ca.crt") +
         ": import it, or accept the\nbrowser's warning for this address.\n";
}

}  // namespace weir::cli
