// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/client_descriptors.h"

#include <gtest/gtest.h>

namespace weir::kafka {
namespace {

TEST(ClientDescriptors, GiveWayToTheStreamsOfManyThreadsAndDirectories) {
  metadata::Image image;
  for (int id = 1; id <= 3; ++id) {
    metadata::Node node;
    node.directories.resize(4);
    image.nodes.Set(NodeId(id), node);
  }
  EXPECT_EQ(ReplicationStreamsMax(image, NodeId(1), 8), 512U);
  EXPECT_EQ(ClientDescriptors(6000, 512), 6000U);
  EXPECT_EQ(ClientDescriptors(1200, 512), 888U);
  EXPECT_EQ(ClientDescriptors(600, 512), 300U);
}

}  // namespace
}  // namespace weir::kafka
