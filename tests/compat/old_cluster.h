// SPDX-License-Identifier: Apache-2.0
// A cluster that another version has left behind in a folder, opened by the programs of this build.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/chaos/child.h"
#include "tests/compat/plain_client.h"

namespace weir::compat {

// Gives this process, and those that it starts, a network of their own, where the ports that a
// folder names are free. Where that is not allowed, they are this machine's, and mostly free too.
// To be called before there are threads.
void EnterOwnNetwork();

class OldCluster {
 public:
  // Unpacks `archive`, which holds a folder of `weir dev`, and puts the paths that are right here
  // in place of those that it names.
  explicit OldCluster(const std::string& archive);
  ~OldCluster();
  OldCluster(const OldCluster&) = delete;
  OldCluster& operator=(const OldCluster&) = delete;

  // Until every process runs and all nodes are active; what was said, and whether it came to that.
  bool Start(std::string* said);
  // The same for a new cluster that has nothing but the bucket, and is restored from it.
  bool Restore(std::string* said);

  // From version 7 on, the archive has the objects of a bucket too.
  bool has_bucket() const { return store_.has_value(); }

  const std::string& folder() const { return folder_; }
  const std::vector<host::Endpoint>& nodes() const { return nodes_; }

 private:
  void ServeBucket();

  const std::string folder_;
  std::optional<chaos::Child> store_;
  // For `weir dev start`.
  std::vector<std::string> options_;
  std::vector<host::Endpoint> nodes_;
};

}  // namespace weir::compat
