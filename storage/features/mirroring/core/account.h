// SPDX-License-Identifier: Apache-2.0
// Collects what a mirror has not copied, for every command that reports it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

inline constexpr char kInternalTopicReason[] =
    "a registry, MirrorMaker or a vendor keeps it for one cluster; name it in full with --topic to "
    "copy it";
inline constexpr char kUnseenTopicReason[] =
    "the source does not have it, or does not let the mirror describe it";
inline constexpr char kActiveGroupReason[] = "it is in use here, and keeps its own offsets";
inline constexpr char kSkippedTombstonesReason[] =
    "it is compacted and may skip what has expired, so it may have keys that the source has "
    "deleted";

std::string DeletedFrontReason(int64_t offset_count);

class Account {
 public:
  // `kind` is as in MirrorAccount.Item. The other texts may quote the source.
  void Missing(const std::string& kind, std::string_view name, std::string_view reason) {
    Add(true, kind, name, reason);
  }
  void LeftOut(const std::string& kind, std::string_view name, std::string_view reason) {
    Add(false, kind, name, reason);
  }
  void Add(bool is_missing, const std::string& kind, std::string_view name,
           std::string_view reason);

  admin::v1::MirrorAccount ToMessage() const;

 private:
  admin::v1::MirrorAccount missing_;
  admin::v1::MirrorAccount left_out_;
};

}  // namespace weir::mirror
