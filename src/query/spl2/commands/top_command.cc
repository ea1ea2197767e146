// top and rare. With several fields they stand for stats and sort.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/series_cut.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/flow/flow_parsers.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

class Top {
 public:
  Top(Context& context, std::string_view word, std::vector<Command>& commands)
      : context_(context), word_(word), out_(context, commands) {}

  bool parse() {
    while (!context_.at_command_end())
      if (!read_argument()) return false;
    if (fields_.empty()) return context_.fail_here(fmt::format("{} needs a field", word_));
    if (count_.name == percent_.name) return fail_same_name(out_.span(), count_.name);
    const std::uint64_t limit = has_other_ ? std::exchange(limit_, kTopAll) : kTopAll;
    if (fields_.size() == 1)
      out_.add(word_, TopCommand{word_ == "rare", limit_, fields_.front(), by_});
    else
      count_combinations();
    if (limit < kTopAll) add_other_row(limit);
    if (context_.splunk() && percent_.is_shown)
      out_.eval("percent", out_.call("round", {out_.field("percent"), out_.value(6)}));
    return finish_column("count", count_) && finish_column("percent", percent_);
  }

 private:
  struct Column {
    std::string name;
    bool is_shown = true;
  };

  bool read_argument() {
    Cursor& cursor = context_.cursor;
    const bool is_number = is_digit(cursor.peek()) && fields_.empty();
    if (has_limit_ && (is_number || (at_option(context_) && cursor.next_is("limit"))))
      return context_.fail(context_.token_span(), "the limit is given twice");
    if (is_number) return read_limit();
    if (context_.splunk() && cursor.accept(',')) return true;
    if (at_option(context_)) return read_option();
    if (fields_.empty()) return read_names(fields_);
    if (context_.splunk() && !cursor.next_is("by")) return read_names(by_.empty() ? fields_ : by_);
    if (!cursor.next_is("by"))
      return context_.fail_here(fmt::format("unexpected text in {}", word_));
    if (!by_.empty()) return fail_second_by(context_, by_.back());
    cursor.accept_keyword("by");
    return read_names(by_);
  }

  bool read_limit() {
    const std::optional<std::uint64_t> limit = read_count(context_);
    has_limit_ = true;
    limit_ = limit.value_or(0) > 0 ? *limit : kTopAll;
    return limit.has_value();
  }

  bool read_option() {
    return parse_option(context_, word_,
                        {{"limit", [this](Context&) { return read_limit(); }},
                         {"showcount", &count_.is_shown},
                         {"showperc", &percent_.is_shown},
                         {"countfield", into(count_.name, read_field)},
                         {"percentfield", into(percent_.name, read_field)},
                         {"useother", &has_other_},
                         {"otherstr", &other_}});
  }

  bool read_names(Names& names) {
    std::vector<FieldName> fields;
    if (!parse_field_list(context_, false, "by", fields)) return false;
    if (fields.empty()) return context_.fail_here(fmt::format("{} needs a field", word_));
    for (const auto& [name, glob, span] : fields) {
      if (name == "count" || name == "percent")
        return context_.fail(
            span,
            fmt::format("{0}: two columns are named '{1}': the result has a {1} of its own", word_,
                        name),
            fmt::format("rename {0} AS a_{0}", name));
      if (is_key(name)) return fail_same_name(span, name);
      names.push_back(name);
    }
    return true;
  }

  bool is_key(const std::string& name) const {
    return std::ranges::count(fields_, name) + std::ranges::count(by_, name) > 0;
  }

  Failure fail_same_name(Span span, const std::string& name) {
    return context_.fail(span, fmt::format("{}: two columns are named '{}'", word_, name));
  }

  void count_combinations() {
    std::vector<ExprPtr> lacks;
    for (const std::string& name : fields_)
      lacks.insert(lacks.end(), {out_.call("isnull", {out_.field(name)}), out_.value(false)});
    lacks.push_back(out_.value(true));
    Names keys = by_;
    keys.insert(keys.end(), fields_.begin(), fields_.end());
    out_.add("stats", StatsCommand{{out_.aggregate("count", nullptr, "count")}, out_.keys(keys)});
    out_.where(out_.call("case", std::move(lacks)));
    const ExprPtr count = out_.field("count");
    out_.add("eventstats",
             EventstatsCommand{{out_.aggregate("sum", count, "percent")}, out_.keys(by_)});
    out_.eval("percent", out_.binary(out_.binary(count, Op::kMul, out_.value(100)), Op::kDiv,
                                     out_.field("percent")));
    SortCommand order;
    for (const std::string& name : by_) order.keys.push_back({name, false, out_.span()});
    order.keys.push_back({"count", word_ == "top", out_.span()});
    out_.add("sort", std::move(order));
    if (by_.empty())
      out_.add("head", HeadCommand{limit_});
    else
      out_.add("dedup", DedupCommand{limit_, by_});
  }

  void add_other_row(std::uint64_t limit) {
    out_.number_rows("_rank", by_);
    const ExprPtr rank = out_.field("_rank");
    const ExprPtr last = out_.value(static_cast<std::int64_t>(limit));
    Names keys = by_;
    keys.insert(keys.end(), fields_.begin(), fields_.end());
    const ExprPtr is_rest = add_cut(out_, out_.binary(rank, Op::kGt, last), keys);
    const ExprPtr has_rest = add_any_cut(out_);
    for (const std::string& name : fields_) {
      const ExprPtr value = out_.field(name);
      const ExprPtr clashes = out_.all({has_rest, out_.is_spelled_like(value, other_)});
      const ExprPtr own = out_.binary(value, Op::kConcat, out_.value(" (value)"));
      out_.eval(name, out_.call("case", {is_rest, out_.value(other_), clashes, own, value}));
    }
    out_.eval("_rank",
              out_.call("if", {is_rest, out_.value(static_cast<std::int64_t>(kTopAll)), rank}));
    keys.emplace(keys.begin() + std::ssize(by_), "_rank");
    out_.add("stats", StatsCommand{{out_.aggregate("sum", out_.field("count"), "count"),
                                    out_.aggregate("sum", out_.field("percent"), "percent")},
                                   out_.keys(keys)});
    out_.remove({"_rank"});
  }

  bool finish_column(const std::string& name, const Column& column) {
    const bool is_renamed = column.is_shown && column.name != name;
    if (is_renamed && (is_key(column.name) || column.name == "percent"))
      return fail_same_name(out_.span(), column.name);
    if (is_renamed) out_.add("rename", RenameCommand{{{name, column.name, out_.span()}}});
    if (!column.is_shown) out_.remove({name});
    return true;
  }

  Context& context_;
  const std::string word_;
  Rewriter out_;
  Names fields_;
  Names by_;
  std::uint64_t limit_ = TopCommand().limit;
  bool has_limit_ = false;
  bool has_other_ = false;
  std::string other_ = "OTHER";
  Column count_{"count"};
  Column percent_{"percent"};
};

}  // namespace

bool parse_top_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  if (word == "top" && at_ranking(context)) return parse_topby_command(context, word, commands);
  return Top(context, word.ends_with("rare") ? "rare" : "top", commands).parse();
}

}  // namespace lynxdb::spl2
