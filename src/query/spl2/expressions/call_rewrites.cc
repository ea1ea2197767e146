#include "query/spl2/expressions/call_rewrites.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "data/event/time/time_expression.h"
#include "data/event/time/time_format.h"
#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/expressions/splunk_variants.h"
#include "query/spl2/functions.h"
#include "query/spl2/syntax/time_bound.h"

namespace lynxdb::spl2 {
namespace {

const std::string* literal_string(const ExprPtr& expr) {
  return std::get_if<std::string>(&expr->literal);
}

void note_call(Context& context, Expr& call) {
  if (call.kind != ExprKind::kCall) return;
  choose_variant(context, call);
  if (const Signature* signature = find_function(call.name))
    context.needs = std::max(context.needs, signature->level);
  if (call.as_splunk && call.name == "round")
    context.needs = std::max(context.needs, base::FeatureLevel::kLevel11);
}

// No rewrite repeats an argument: nested calls would grow exponentially.
class CallRewriter {
 public:
  CallRewriter(Context& context, const Expr& call, std::size_t start)
      : context_(context), call_(call), args_(call.args), start_(start), out_(context, start) {}

  // Nullopt: the call stays as it is.
  std::optional<ExprPtr> rewrite() const {
    const std::string& name = call_.name;
    if (name == "in") return out_.node(ExprKind::kIn, args_);
    if (name == "exact") return out_.call("tonumber", args_);
    if (name == "validate") return validate();
    if (name == "mvfilter") return mvfilter();
    if (name == "searchmatch") return search_as_condition(context_, *args_[0], start_);
    if (name == "json_set" && args_.size() > 3) return nested("json_set", 2);
    if (name == "json_delete") return nested("json_remove", 1);
    if ((name == "avg" || name == "sum") && args_.size() == 1) return of_one_value();
    return context_.splunk() ? as_in_splunk() : std::nullopt;
  }

 private:
  ExprPtr validate() const {
    if (args_.size() % 2 != 0)
      return context_.fail(call_.span, "validate() takes conditions and messages in pairs");
    std::vector<ExprPtr> cases = args_;
    for (std::size_t i = 0; i < cases.size(); i += 2)
      cases[i] = out_.node(ExprKind::kNot, {cases[i]});
    return out_.call("case", std::move(cases));
  }

  ExprPtr mvfilter() const {
    std::set<std::string> names;
    collect_field_names(*args_[0], names);
    if (names.size() != 1)
      return context_.fail(call_.span, "the condition of mvfilter() must name exactly one field",
                           "mvmap(f, if(CONDITION, f, null))");
    const ExprPtr list = out_.field(*names.begin());
    return out_.call("mvmap", {list, out_.call("case", {args_[0], list})});
  }

  // f(x, a, b) is f(f(x, a), b), with `width` arguments in each step.
  ExprPtr nested(const std::string& name, std::size_t width) const {
    if ((args_.size() - 1) % width != 0)
      return context_.fail(call_.span, fmt::format("{}() takes paths and values in pairs", name));
    ExprPtr result = args_[0];
    for (std::size_t i = 1; i < args_.size(); i += width) {
      std::vector<ExprPtr> step{result};
      for (std::size_t k = 0; k < width; ++k) step.push_back(args_[i + k]);
      result = out_.call(name, std::move(step));
    }
    return result;
  }

  // With one argument it is the aggregate, which outside of eval is nearly always what was meant.
  std::optional<ExprPtr> of_one_value() const {
    const bool is_in_eval = context_.command == "eval" || context_.command == "let";
    if (context_.reads_aggregates || context_.made_fields.contains(call_.call_text) ||
        !(is_in_eval || context_.splunk()))
      return std::nullopt;
    context_.hint(call_.span,
                  fmt::format("{0} uses the values of one row; to aggregate rows, use stats {0} or "
                              "eventstats {0}",
                              call_.call_text));
    return out_.call(call_.name, {args_[0], out_.value({})});
  }

  std::optional<ExprPtr> as_in_splunk() const {
    const std::string& name = call_.name;
    if (name == "isnum") return out_.call("isnumeric", args_);
    if (name == "isint") return out_.call("isint", {out_.call("tonumber", args_)});
    if (name == "mvcount")
      return out_.call("nullif", {out_.call(name, args_), out_.value(std::int64_t{0})});
    if (name == "json_keys") return out_.call("mv_to_json_array", {out_.call(name, args_)});
    if (name == "json_extract" && args_.size() == 2) return out_.call("spath", args_);
    if (name == "mvsort") return mvsort_as_text();
    if (name == "typeof") return splunk_typeof();
    if (name == "strptime") return strptime_of_prefix();
    if (name == "relative_time") return relative_time_in_zone();
    if (name == "tostring" && args_.size() == 2) return lenient_tostring();
    return std::nullopt;
  }

  // With a prefix, no element is a number.
  ExprPtr mvsort_as_text() const {
    const ExprPtr texts = out_.call("mvconcat", {out_.value("_"), args_[0]});
    return out_.call("substr", {out_.call("mvsort", {texts}), out_.value(std::int64_t{2})});
  }

  ExprPtr splunk_typeof() const {
    constexpr std::pair<const char*, const char*> kNames[] = {{"^(int|float|timestamp)$", "Number"},
                                                              {"^string$", "String"},
                                                              {"^bool$", "Bool"},
                                                              {"^list$", "Multivalue"},
                                                              {"^null$", "Invalid"}};
    ExprPtr type = out_.call("typeof", args_);
    for (const auto& [ours, theirs] : kNames)
      type = out_.call("replace", {type, out_.value(ours), out_.value(theirs)});
    return type;
  }

  // Splunk ignores what follows the time.
  ExprPtr strptime_of_prefix() const {
    std::vector<ExprPtr> args = args_;
    const std::string* format = literal_string(args[1]);
    const std::string missing = format != nullptr ? missing_date_format(*format) : "";
    if (!missing.empty()) {
      std::vector<ExprPtr> today = args_;
      today[0] = out_.call("now", {});
      today[1] = out_.value(missing);
      args[0] = out_.call("mvconcat", {out_.call("strftime", std::move(today)), args[0]});
    }
    args[1] = format != nullptr
                  ? out_.value(missing + *format + "%*")
                  : out_.node(ExprKind::kArithmetic, {args[1], out_.value("%*")}, Op::kConcat);
    return out_.call("strptime", std::move(args));
  }

  // Splunk snaps in the user's zone. Writing it into the time expression carries it to cache keys
  // and to other nodes.
  std::optional<ExprPtr> relative_time_in_zone() const {
    const std::string* text = literal_string(args_[1]);
    if (context_.options.zone.empty()) return std::nullopt;
    if (text != nullptr && (text->find('@') == std::string::npos || names_zone(*text) ||
                            !event::try_time_expression(*text, 0)))
      return std::nullopt;
    const std::string suffix = " in " + context_.options.zone;
    if (text != nullptr) return out_.call(call_.name, {args_[0], out_.value(*text + suffix)});
    // A computed expression that names a zone keeps it.
    const ExprPtr both =
        out_.node(ExprKind::kArithmetic, {args_[1], out_.value(suffix)}, Op::kConcat);
    const ExprPtr first =
        out_.call("replace", {both, out_.value("( in .+) in .+"), out_.value("\\1")});
    return out_.call(call_.name, {args_[0], first});
  }

  std::optional<ExprPtr> lenient_tostring() const {
    const std::string* style = literal_string(args_[1]);
    if (style == nullptr || number_style(*style)) return std::nullopt;
    context_.hint(args_[1]->span,
                  fmt::format("tostring() has no style \"{}\", so it is ignored; printf() formats "
                              "numbers and strftime() formats times",
                              *style));
    return out_.call("tostring", {args_[0]});
  }

  Context& context_;
  const Expr& call_;
  const std::vector<ExprPtr>& args_;
  const std::size_t start_;
  const CallBuilder out_;
};

}  // namespace

ExprPtr CallBuilder::checked(Expr expr) const {
  if (std::ranges::count(expr.args, nullptr) > 0) return nullptr;
  note_call(context_, expr);
  return finish(context_, std::move(expr), start_);
}

ExprPtr CallBuilder::node(ExprKind kind, std::vector<ExprPtr> args, Op op) const {
  return checked({.kind = kind, .op = op, .args = std::move(args)});
}

ExprPtr CallBuilder::call(std::string name, std::vector<ExprPtr> args) const {
  return checked({.kind = ExprKind::kCall, .name = std::move(name), .args = std::move(args)});
}

ExprPtr CallBuilder::field(std::string name) const {
  return checked({.kind = ExprKind::kField, .name = std::move(name)});
}

ExprPtr CallBuilder::value(Literal literal) const {
  return checked({.literal = std::move(literal)});
}

ExprPtr finish_call(Context& context, Expr call, std::size_t start) {
  const std::optional<ExprPtr> rewritten = CallRewriter(context, call, start).rewrite();
  if (!rewritten) {
    note_call(context, call);
    return finish(context, std::move(call), start);
  }
  if (*rewritten == nullptr) return nullptr;
  // Columns are named after the call as it was written.
  Expr named = **rewritten;
  named.call_text = std::move(call.call_text);
  return std::make_shared<const Expr>(std::move(named));
}

bool has_call(const Expr& expr, std::string_view function) {
  return (expr.kind == ExprKind::kCall && expr.name == function) ||
         std::ranges::any_of(expr.args,
                             [&](const ExprPtr& arg) { return has_call(*arg, function); });
}

}  // namespace lynxdb::spl2
