// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/directory_marks.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include "common/base/planted_bug.h"

namespace weir::decide {
namespace {

bool Has(const metadata::Node& node, const DirectoryId& directory) {
  return std::ranges::count(node.directories, directory) > 0;
}

// Directories that the node does not have, and to which replicas are still assigned.
std::set<DirectoryId> AbsentDirectories(const metadata::Image& image, const metadata::Node& node) {
  std::set<DirectoryId> absent;
  for (const auto& [id, partition] : image.partitions) {
    const metadata::Replica* replica = partition.ReplicaOn(node.id);
    if (replica != nullptr && !Has(node, replica->directory)) absent.insert(replica->directory);
  }
  return absent;
}

}  // namespace

LogIndex MarkToRecord(const metadata::Image& image, const metadata::Node& node, LogIndex reached) {
  if (reached <= node.mark || AbsentDirectories(image, node).empty()) return reached;
  return node.mark;
}

// Without its mark an older copy would look like a directory after any crash, and the records that
// it lacks would be truncated on all other replicas.
std::vector<DirectoryId> OutdatedDirectories(const metadata::Image& image,
                                             const RegisterNode& command) {
  std::vector<DirectoryId> outdated;
  const metadata::Node* known = image.nodes.Find(command.node);
  if (known == nullptr || PLANTED_BUG("decide: a copy counts as the original")) return outdated;
  const std::set<DirectoryId> absent = AbsentDirectories(image, *known);
  for (size_t i = 0; i < command.marks.size(); ++i) {
    const DirectoryId& directory = command.directories[i];
    // Any other directory holds no replica, so nothing can be missing from it.
    LogIndex expected(0);
    if (Has(*known, directory)) expected = command.last_reported.ReachedBy(*known);
    if (absent.contains(directory)) expected = known->mark;
    if (command.marks[i] > LogIndex(0) && command.marks[i] < expected) {
      outdated.push_back(directory);
    }
  }
  return outdated;
}

}  // namespace weir::decide
