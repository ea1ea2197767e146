// Which fields a pipeline reads: walked backwards, so that sources deliver no more than is used.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/descriptor.h"

namespace lynxdb::query {

// A set of field names as the query writes them, and of patterns of stored names; or all fields.
class FieldSet {
 public:
  static FieldSet everything() {
    FieldSet set;
    set.all_ = true;
    return set;
  }
  template <typename Names = std::initializer_list<std::string_view>>
  static FieldSet of(const Names& names) {
    FieldSet set;
    for (const std::string_view name : names) set.add(name);
    return set;
  }

  // Whether it holds more than names(). If so, it may still be bounded by patterns().
  bool all() const { return all_ || !patterns_.empty(); }
  bool is_unbounded() const { return all_; }
  const std::set<std::string>& patterns() const { return patterns_; }
  // See platform/base/wildcard.h.
  void add_pattern(std::string_view pattern);
  const std::set<std::string>& names() const { return names_; }
  void add(std::string_view name) {
    if (!all_) names_.emplace(name);
  }
  void add(const FieldSet& other);
  void add_all() {
    all_ = true;
    names_.clear();
    patterns_.clear();
  }
  void erase(const std::string& name) { names_.erase(name); }
  // Reading some name of the set may read the stored field `stored` (aliases, paths into JSON
  // text).
  bool may_read(std::string_view stored) const;

 private:
  bool all_ = false;
  std::set<std::string> names_;
  std::set<std::string> patterns_;
};

// Patterns of the stored fields that a set may read, unless it is unbounded.
std::vector<std::string> stored_patterns(const FieldSet& read);

FieldSet fields_of(const spl2::Expr& expr);
FieldSet fields_of(const spl2::SearchExpr& expr);  // With `_raw` when it searches text.

// The fields that `command` must get so that those in `needed` come out right behind it. May name
// more than is read, never less.
FieldSet fields_before(const spl2::Command& command, FieldSet needed);
FieldSet fields_before_all(std::span<const spl2::Command> commands, FieldSet needed);
// The same for a command that declares `use`.
FieldSet declared_fields_before(const spl2::FieldUse& use, FieldSet needed);
// Whether such a command may change a field that `read` depends on.
bool declares_change(const spl2::FieldUse& use, const FieldSet& read);

}  // namespace lynxdb::query
