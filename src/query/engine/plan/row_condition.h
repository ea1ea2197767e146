// A filter taken apart, so that a store can answer each part in its own way: by bounds, on
// encoded text, or on columns that it decodes for the rows still in question.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/text_search.h"
#include "query/engine/transforms/search.h"
#include "query/execution/int_range.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Immutable once built, thread-safe. A row meets it or does not; there is no third.
struct RowCondition {
  enum class Join : std::uint8_t { kNone, kAll, kAny, kNot };
  Join join = Join::kNone;
  std::vector<RowCondition> parts{};
  bool reads_whole_texts = false;  // ScanFilter::matched does not cover it or its parts.

  // --- Where it has no parts.

  SearchMatcherPtr test{};
  // What `test` was compiled from: at most one of these.
  spl2::SearchPtr search{};
  spl2::ExprPtr expression{};
  std::vector<std::string> fields{};  // The stored fields that `test` can read.
  // A word or phrase: a row also passes if one of its attached fields would as its `_raw`.
  bool is_word = false;
  // If set, the word is looked for in the name and the value of each field for which this gives a
  // condition, instead. A hit must meet that too, if it has a test. A source that cannot do this
  // lets every row pass.
  std::function<std::optional<RowCondition>(const std::string& field)> in_fields{};
  // Of a comparison of `_time`, as `earliest` makes: an event passes if its time is in this range.
  std::optional<IntRange> times{};

  // Of a LogQL label filter: a row that passes has one of these doubts (data/event/line_fields.h),
  // or a value, one of `texts` if they are known, in a field that `fields` ask for by spelling.
  std::optional<std::vector<std::string>> line_doubts{};

  // What follows is about this field, and true where the others of `fields` are null.
  std::string subject{};
  // A string that passes is one of these, ASCII case ignored; so for an int. Nullopt: not known.
  std::optional<std::vector<std::string>> texts{};
  std::optional<std::vector<std::int64_t>> ints{};
  // A string that passes holds all literals of one of these sets; so does any `_raw`. Empty: not
  // known.
  std::vector<std::vector<std::string>> literals{};
  base::LetterCase letter_case = base::LetterCase::kIgnoreAscii;  // Of those.
  std::size_t deciding_sets = 0;  // And one that holds any of the first so many sets passes.
  // A string passes exactly if it fails this one.
  std::shared_ptr<const RowCondition> opposite{};
};

RowCondition row_condition(const spl2::SearchExpr& expr, std::int64_t now_ns);
// Nullopt when it cannot be compiled.
std::optional<RowCondition> row_condition(const spl2::Expr& expr, std::int64_t now_ns);

}  // namespace lynxdb::query
