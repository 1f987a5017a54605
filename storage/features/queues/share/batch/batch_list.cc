// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/batch/batch_list.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace weir::share {

BatchList::BatchList(Offset from, Offset end, Pieces batches)
    : from_(from), end_(end), pieces_(std::move(batches)) {
  size_t begin = 0;
  size_t position = 0;
  for (const Bytes& piece : pieces_) {
    while (position < begin + piece.size()) {
      const auto header = records::ParseHeader(piece.view().substr(position - begin));
      CHECK(header) << "the log returned a malformed batch: " << header.error();
      if (header->count > 0 && !header->is_control() && header->end_offset() > from) {
        entries_.push_back({*header, position});
      }
      position += header->size();
    }
    piece_ends_.push_back(begin += piece.size());
  }
  CHECK_EQ(position, begin);
}

Bytes BatchList::BatchAt(size_t index) const {
  return Join(Cut(entries_[index].position, entries_[index].end()));
}

Bytes BatchList::RecordsAt(size_t index) const {
  return Join(Cut(entries_[index].position + records::kHeaderBytes, entries_[index].end()));
}

Pieces BatchList::Select(std::span<const size_t> indexes) const {
  Pieces selected;
  for (size_t i = 0; i < indexes.size();) {
    const size_t begin = entries_[indexes[i]].position;
    size_t end = begin;
    for (; i < indexes.size() && entries_[indexes[i]].position == end; ++i) {
      end = entries_[indexes[i]].end();
    }
    std::ranges::move(Cut(begin, end), std::back_inserter(selected));
  }
  return selected;
}

Pieces BatchList::Cut(size_t begin, size_t end) const {
  Pieces cut;
  auto index =
      static_cast<size_t>(std::ranges::upper_bound(piece_ends_, begin) - piece_ends_.begin());
  for (; begin < end; begin = piece_ends_[index++]) {
    const size_t piece_begin = piece_ends_[index] - pieces_[index].size();
    cut.push_back(pieces_[index].Slice(begin - piece_begin, end - begin));
  }
  return cut;
}

}  // namespace weir::share
