// SPDX-License-Identifier: Apache-2.0
// The order in which a file's or a message's fields and messages are printed. A record names its
// message by its index among those of its scope, where the entry of a map field and the type of a
// group count too. So each message is placed where it gets its index back. Pure.
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstdint>
#include <vector>

#include "common/schema/problem.h"
#include "common/schema/protobuf/source/bounds.h"

namespace weir::schema::protobuf {

enum class Order : uint8_t {
  kDeclared,
  kNormalized,
  // Normalized, and with the map entries first, which changes the indexes of other messages.
  kMapsFirst,
};

// A message, a oneof with its fields, or a single field or extension.
struct Member {
  const pb::Descriptor* message = nullptr;
  const pb::OneofDescriptor* oneof = nullptr;
  std::vector<const pb::FieldDescriptor*> fields = {};
};

// They fail for a descriptor that no source text gives.
Checked<std::vector<Member>> LayOut(const pb::FileDescriptor& file, Order order);
Checked<std::vector<Member>> LayOut(const pb::Descriptor& message, Order order);

// One of a descriptor's lists, such as ListOf(file, &File::service, file.service_count()).
template <class Owner, class Item>
std::vector<const Item*> ListOf(const Owner& owner, const Item* (Owner::*item)(int) const,
                                int count) {
  std::vector<const Item*> items;
  for (int i = 0; i < count; ++i) items.push_back((owner.*item)(i));
  return items;
}

}  // namespace weir::schema::protobuf
