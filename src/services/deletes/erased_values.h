// The values that an erasure must also remove from LynxDB's own copies: views, the audit log, the
// history of alerts and usage (docs/decisions/033-deletes.md).
//
// They start as the literals and patterns that the filter asks for. Those that an earlier event
// still has are then given up, so `user=ann level=error` does not erase the word "error".
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "platform/io/object_store.h"
#include "query/regex/bounded_regex.h"

namespace lynxdb::deletes {

inline constexpr std::string_view kRedacted = "[deleted]";

// Matching ignores case, and never splits a word. Const methods are thread-safe.
class ErasedValues {
 public:
  struct Value {
    std::string field;      // Empty: it is erased from any field and text.
    std::string regex;      // Finds it in a text.
    std::string condition;  // A search for the events that have it.
    // It alone selects events, or is unlike a common word or a small number.
    bool is_distinctive = false;
  };
  struct Label {
    std::string name;
    std::string value;

    friend auto operator<=>(const Label&, const Label&) = default;
  };
  // Where the events are.
  struct Events {
    const metadata::State& state;
    io::ObjectStore& objects;
    std::function<bool(std::string_view index)> is_searched{};  // Empty: the delete's index.
  };

  // Errors: kInvalidArgument.
  static Result<ErasedValues> of_filter(const metadata::DeleteFilter& filter);
  // Those of `labels` that only the delete's events have. They must not have been rewritten yet.
  // Errors: those of reading segments; kInvalidArgument for one that cannot be found or redacted.
  static Result<ErasedValues> of_labels(const metadata::DeleteFilter& filter,
                                        std::span<const Label> labels, const Events& events);

  bool empty() const { return values_.empty(); }
  // Gives up the values of events that the delete leaves in place. Only the first call searches,
  // which can take as long as a query of the whole index. Errors: those of reading segments.
  Result<> drop_surviving(const Events& events);
  std::span<const Value> values() const { return values_; }
  // Errors: kInvalidArgument.
  Result<> add(std::span<const Value> more);

  // Replaces each value with kRedacted, and leaves the result unchanged if called again. A value of
  // one field is replaced only if the text names that field.
  std::string redact(std::string_view text) const;
  // Whether `text`, which comes from the fields that `is_from` accepts, is or contains a value.
  // Values that are not distinctive count only in their own field, and only if `is_strict`.
  bool is_in(std::string_view text, const std::function<bool(std::string_view field)>& is_from,
             bool is_strict) const;

 private:
  // Finds any of several values that have the same properties.
  struct Finder {
    std::string field;
    bool is_distinctive;
    std::shared_ptr<const query::BoundedRegex> regex;
  };

  explicit ErasedValues(metadata::DeleteFilter filter) : filter_(std::move(filter)) {}
  // Errors: kInvalidArgument if a value is too large for a regular expression.
  Result<> make_finders();

  metadata::DeleteFilter filter_;
  std::vector<Value> values_;
  std::vector<Finder> finders_;
  bool has_dropped_surviving_ = false;
};

}  // namespace lynxdb::deletes
