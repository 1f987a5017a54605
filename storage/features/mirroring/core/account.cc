// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/account.h"

#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {

std::string DeletedFrontReason(int64_t offset_count) {
  return "this cluster has deleted the first " + std::to_string(offset_count) +
         " offsets that the source has; only a fresh copy of the topic brings them back";
}

void Account::Add(bool is_missing, const std::string& kind, std::string_view name,
                  std::string_view reason) {
  constexpr int kItemsMax = 1000;
  admin::v1::MirrorAccount& part = is_missing ? missing_ : left_out_;
  if (is_missing) {
    part.set_missing_count(part.missing_count() + 1);
  } else {
    part.set_left_out_count(part.left_out_count() + 1);
  }
  if (part.items_size() == kItemsMax) return;
  admin::v1::MirrorAccount::Item& item = *part.add_items();
  item.set_kind(kind);
  item.set_name(PrintableExcerpt(name));
  item.set_is_missing(is_missing);
  item.set_reason(PrintableExcerpt(reason));
}

admin::v1::MirrorAccount Account::ToMessage() const {
  admin::v1::MirrorAccount all = missing_;
  all.MergeFrom(left_out_);
  return all;
}

}  // namespace weir::mirror
