// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/image.h"

#include "common/metadata/mirror.h"
#include "common/metadata/route.h"

namespace weir::metadata {

bool Image::operator==(const Image&) const = default;

bool Image::IsMirrored(const TopicId& topic) const {
  const MirroredTopic* mirrored = mirrored_topics.Find(topic);
  return mirrored != nullptr && mirrored->is_read_only();
}

}  // namespace weir::metadata
