// SPDX-License-Identifier: Apache-2.0
// A radix tree: a map from names to values that finds all prefixes of a name in one pass over the
// name. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir::security {

// `Value` has empty(). A default value is empty, and stands for a name that is not in the tree.
template <class Value>
class NameTree {
 public:
  bool empty() const { return value_.empty() && children_.empty(); }

  // Calls change(Value&) for `name`. A value that is left empty takes no memory.
  template <class Change>
  void Update(std::string_view name, const Change& change) {
    if (name.empty()) return change(value_);
    const size_t slot = SlotFor(name);
    NameTree& child = children_[slot];
    child.Update(name.substr(child.label_.size()), change);
    Prune(slot);
  }

  // Calls visit(const Value&, bool is_whole_name) for the prefixes of `name`, shortest first. The
  // value may be empty.
  template <class Visit>
  void ForEachPrefixOf(std::string_view name, const Visit& visit) const {
    for (const NameTree* node = this; node != nullptr && name.starts_with(node->label_);) {
      name.remove_prefix(node->label_.size());
      visit(node->value_, name.empty());
      node = name.empty() ? nullptr : node->ChildFor(name.front());
    }
  }

  // Whether holds(const Value&) is true of any value, empty ones included.
  template <class Predicate>
  bool AnyOf(const Predicate& holds) const {
    return holds(value_) ||
           std::ranges::any_of(children_, [&](const auto& child) { return child.AnyOf(holds); });
  }

 private:
  const NameTree* ChildFor(char initial) const {
    const size_t slot = initials_.find(initial);
    return slot == std::string::npos ? nullptr : &children_[slot];
  }

  // Of a child whose label is a prefix of `name`. Adds or splits one if necessary.
  size_t SlotFor(std::string_view name) {
    const size_t slot = initials_.find(name.front());
    if (slot == std::string::npos) {
      initials_ += name.front();
      children_.emplace_back().label_ = name;
      return children_.size() - 1;
    }
    NameTree& child = children_[slot];
    const auto shared =
        static_cast<size_t>(std::ranges::mismatch(name, child.label_).in1 - name.begin());
    if (shared == child.label_.size()) return slot;
    NameTree fork;
    fork.label_ = name.substr(0, shared);
    child.label_.erase(0, shared);
    fork.initials_ = child.label_.front();
    fork.children_.push_back(std::move(child));
    children_[slot] = std::move(fork);
    return slot;
  }

  // Removes a child without a value, unless names part there.
  void Prune(size_t slot) {
    NameTree& child = children_[slot];
    if (child.empty()) {
      initials_.erase(slot, 1);
      children_.erase(children_.begin() + static_cast<ptrdiff_t>(slot));
    } else if (child.value_.empty() && child.children_.size() == 1) {
      NameTree heir = std::move(child.children_.front());
      heir.label_.insert(0, child.label_);
      child = std::move(heir);
    }
  }

  // What this node adds to its parent's name. Empty only at the root.
  std::string label_;
  // Invariant: the first byte of each child's label, in the order of `children_`.
  std::string initials_;
  std::vector<NameTree> children_;
  Value value_;
};

}  // namespace weir::security
