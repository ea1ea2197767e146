// For commands that stand for others, such as `chart` and `delta`: builds the commands they mean.
// The planner and other nodes see only these, so such a command needs no feature level.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

using Names = std::vector<std::string>;

// The columns that rows have behind `commands`; nullopt where they depend on the data.
std::optional<Names> known_columns(const std::vector<Command>& commands);

// A regular expression that matches exactly this text, and a replacement that gives it.
std::string regex_of_text(std::string_view text);
std::string replacement_of_text(std::string_view text);

// Appends to `commands`. What it makes has the place of the token at which it was constructed.
class Rewriter {
 public:
  Rewriter(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), span_(context.token_span()) {}

  Span span() const { return span_; }

  ExprPtr field(std::string name) const;
  ExprPtr value(Literal literal) const;
  ExprPtr call(std::string name, std::vector<ExprPtr> args) const;
  ExprPtr binary(ExprPtr left, Op op, ExprPtr right) const;
  ExprPtr all(std::vector<ExprPtr> conditions) const;  // Two or more.
  ExprPtr replaced(ExprPtr text, std::string regex, std::string replacement) const;
  // Whether `text` is `name` with any number of " (value)". As in timechart, all of these get one
  // more where that is the name of a special column or row, which keeps the names distinct.
  ExprPtr is_spelled_like(const ExprPtr& text, const std::string& name) const;
  Aggregate aggregate(std::string function, ExprPtr argument, std::string output) const;
  std::vector<ByKey> keys(const Names& names) const;

  template <typename Node>
  void add(std::string name, Node node) {
    commands_.push_back({.node = std::move(node), .name = std::move(name)});
  }
  void eval(std::string name, ExprPtr expr);
  // Like eval, but `_time` is not converted back to a timestamp.
  void set_text(const std::string& name, ExprPtr expr);
  void where(ExprPtr condition);
  void sort(const Names& names);
  // streamstats with one aggregate, over all rows so far.
  void running(Aggregate aggregate, const Names& by = {});
  // From 1 in each group.
  void number_rows(std::string output, const Names& by = {});
  void table(const Names& names);
  void remove(const Names& names);
  // One row for each of `columns`, with its name in kName and its value in kValue.
  void unpivot(const Names& columns);

  static constexpr const char* kName = "_column_name";
  static constexpr const char* kValue = "_column_value";

 private:
  ExprPtr node(Expr expr) const;
  std::vector<FieldName> field_names(const Names& names) const;

  Context& context_;
  std::vector<Command>& commands_;
  const Span span_;
};

}  // namespace lynxdb::spl2
