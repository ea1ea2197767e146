// Takes fields out of events, and rebuilds `_raw` from those that remain.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/engine/plan/row_condition.h"
#include "query/engine/transforms/field_names.h"
#include "query/engine/transforms/row_mask.h"

namespace lynxdb::query {

// Immutable and thread-safe.
class HiddenFields {
 public:
  enum class Effect : std::uint8_t {
    kNone,
    kInHitsOnly,  // Hidden in the rows where one of its first_names() is.
    kLinesOnly,   // The field holds lines (event::kLineHolders). Those with a hidden field are
                  // hidden.
    kJsonOnly,  // A hidden path leads into the field, so its values that are JSON text are hidden.
    kAll,
  };

  // `*` is a wildcard. A name also hides what lies below it: `user` hides `user.email`, and
  // `line.user`.
  explicit HiddenFields(std::span<const std::string> patterns);

  bool empty() const { return patterns_.empty(); }
  // On a stored column. `_raw` and the columns that describe it count as hidden, unless empty().
  Effect effect_on(std::string_view field) const;
  // A search hit's member `attributes.ssn` is also stored as `ssn`, and `hostname` as `host`.
  // Returns such names of `field` that may be hidden. hide_fields() needs their columns in the
  // batch. kAnyHostName stands for all the ways to spell a host field, and so for any column.
  static constexpr std::string_view kAnyHostName = "*";
  std::vector<std::string> first_names(std::string_view field) const;
  bool has_first_names() const { return !hit_prefixes_.empty() || !copies_.empty(); }

 private:
  Effect effect_by_name(std::string_view field) const;
  bool may_hide_spelling(std::string_view request) const;

  std::vector<std::string> patterns_;
  std::vector<WildcardPattern> globs_;
  std::vector<std::string_view> hit_prefixes_;  // Those below which something is hidden.
  bool hides_spelled_hosts_ = false;
  std::vector<std::string_view> copies_;  // The built-in fields that have first_names().
};

// Some rows of a batch, and what is hidden in them.
struct VisibleRows {
  RowMask rows;
  const HiddenFields* hidden;
};

// Keeps a value if any of `parts` shows it. With `rebuilds_raw`, rows whose `_raw` is hidden get a
// JSON object of their visible fields instead, whether or not they had a hidden one.
event::EventBatch hide_fields(event::EventBatch batch, std::span<const VisibleRows> parts,
                              bool rebuilds_raw);

// A condition on stored fields that a row meets if its rebuilt `_raw` meets `condition`, or nullopt
// if none is known. Which rows meet it does not depend on hidden values. `hidden` is not empty.
std::optional<RowCondition> condition_before_hiding(
    const RowCondition& condition, const std::shared_ptr<const HiddenFields>& hidden);

}  // namespace lynxdb::query
