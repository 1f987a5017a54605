// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/xml.h"

#include <gtest/gtest.h>

namespace weir::cloud {
namespace {

TEST(Xml, RefusesEntitiesAndDeepNesting) {
  EXPECT_FALSE(ParseXml("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>"));
  std::string nested = "<a/>";
  for (int i = 0; i < 20; ++i) nested = "<a>" + nested + "</a>";
  EXPECT_FALSE(ParseXml(nested));
}

}  // namespace
}  // namespace weir::cloud
