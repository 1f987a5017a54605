// SPDX-License-Identifier: Apache-2.0
// The commands that `weir dev` names: each works as it stands, pasted into the same shell. Pure.
#pragma once

#include <string>

namespace weir::cli {

// One word of a command line, whatever is in it.
std::string ShellWord(const std::string& word);

// How somebody speaks of a cluster of `weir dev`.
struct DevPlace {
  // As it was called.
  std::string program = "weir";
  // As --dir was given.
  std::string folder = ".weir";
  // $WEIR_BOOTSTRAP or $WEIR_PROFILE, which go before the cluster of .weir.
  std::string bootstrap = "";

  // "weir dev VERB", with --dir where it is needed.
  std::string Dev(const std::string& verb) const;
};

// What a cluster that has just been started can be tried with. `kafka`: where Kafka's clients find
// it; may be empty.
std::string NextSteps(const DevPlace& place, const std::string& bootstrap, const std::string& kafka,
                      int nodes);
// The same for a cluster that was started with --secure.
std::string SecureNextSteps(const DevPlace& place, const std::string& bootstrap);
// How to get into the console of such a cluster.
std::string ConsoleLoginSteps(const DevPlace& place, const std::string& url);

}  // namespace weir::cli
