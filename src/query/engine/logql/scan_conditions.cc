#include "query/engine/logql/scan_conditions.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>
#include <utility>
#include <variant>

#include "data/event/json_spacing.h"
#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "platform/base/ascii.h"
#include "platform/base/numbers.h"
#include "query/engine/parse_query.h"
#include "query/engine/plan/matched_fields.h"
#include "query/engine/plan/row_condition.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/mask_kernels.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/execution/interrupted.h"
#include "query/execution/query_scopes.h"
#include "query/logql/stored/required_texts.h"
#include "query/logql/syntax/printer.h"

namespace lynxdb::query {
namespace {

using Join = RowCondition::Join;

RowCondition tested_by(const std::vector<std::string>& fields, auto test) {
  return {.test = matcher_of(std::move(test)), .fields = fields};
}

RowCondition joined(Join join, std::vector<RowCondition> parts) {
  if (join != Join::kNot && parts.size() == 1) return std::move(parts.front());
  return {.join = join, .parts = std::move(parts)};
}

// Keeps the rows that have a value whose text passes. Lists and floats stay: equal floats can have
// different texts.
void keep_texts(const event::Column& column, RowMask& mask, const auto& passes) {
  keep_present(column, mask);
  if (column.kind() == event::Kind::kDictionary && column.dictionary()->size() <= mask.count()) {
    const SearchTrial trial;
    std::vector<std::uint8_t> passing;
    for (const std::string_view text : column.dictionary()->string_values())
      passing.push_back(passes(text) ? 1 : 0);
    if (!SearchTrial::has_failed()) return keep_codes(column.codes(), passing, mask);
  }
  std::map<std::int64_t, bool> numbers;
  mask.filter([&](std::size_t row) {
    const event::ValueView value = column.view(row);
    if (value.type() == event::Type::kString) return passes(value.as_string());
    if (value.type() != event::Type::kInt) return true;
    const auto [known, is_new] = numbers.try_emplace(value.as_int());
    if (is_new) known->second = passes(event::text(value));
    return known->second;
  });
}

// --- Line filters

// Of a function such as `contains`, or without one of a regular expression.
std::optional<RowCondition> text_condition(const std::string& function, const std::string& text,
                                           std::string_view name = event::kRaw) {
  return row_condition(
      spl2::Expr{.kind = function.empty() ? spl2::ExprKind::kRegex : spl2::ExprKind::kCall,
                 .name = function,
                 .args = {spl2::field_node(std::string(name)), spl2::literal_node(text)}},
      0);
}

// Whether a match is the same with and without the white space that `_raw` may have lost: at the
// end of a line, and beside the punctuation of JSON.
bool ignores_lost_space(std::string_view text, bool is_regex) {
  if (is_regex && text.starts_with("(?i)")) text.remove_prefix(4);
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_inside = i > 0 && i + 1 < text.size() && base::is_alphanumeric(text[i - 1]) &&
                           base::is_alphanumeric(text[i + 1]);
    if (event::is_token_space(text[i]) ? !is_inside : event::is_json_punctuation(text[i]))
      return false;
    if (is_regex && std::string_view("\\.^$?*+").find(text[i]) != text.npos) return false;
  }
  return true;
}

// Only these mean something else to SPL2.
bool has_word_class(std::string_view regex) {
  return std::ranges::any_of(std::array{"\\w", "\\W", "\\b", "\\B"},
                             [regex](const char* word) { return regex.find(word) != regex.npos; });
}

std::vector<ScanFilter> prefilter_of(std::span<const logql::Stage> stages) {
  const std::string text = logql::prefilter_text({.stages = {stages.begin(), stages.end()}}, {});
  if (text.empty()) return {};
  const auto parsed = parse_query(text);
  const auto* const query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr || query->main->commands.empty()) return {};
  return scan_filters({{.command = query->main->commands.back()}}, 0);
}

// Keeps the rows whose list of marks or notes passes. Null counts as the empty one.
RowCondition list_condition(std::string_view field,
                            const std::function<bool(std::string_view)>& passes) {
  return tested_by({std::string(field)}, [field, passes](const auto& batch, RowMask& mask) {
    RowMask failing = mask;
    const event::ColumnPtr lists = batch.column_or_nulls(field);
    RowMask listed = mask;
    keep_present(*lists, listed);
    if (passes("")) failing = listed;
    keep_texts(*lists, listed, passes);
    failing.subtract(listed);
    mask.subtract(failing);
  });
}

RowCondition marks_condition(const std::function<bool(const event::LineMarks&)>& passes) {
  return list_condition(event::kLabelNames,
                        [passes](std::string_view list) { return passes(event::LineMarks(list)); });
}

bool has_envelope_note(std::string_view notes, event::LineNote kind) {
  return event::has_line_note(notes, event::line_note(event::LineSyntax::kJson, kind, ""));
}

// True for every envelope. Only a row without notes is searched, which reads much of `_raw`.
RowCondition envelope_condition() {
  const auto is_noted = [](std::string_view notes) {
    return has_envelope_note(notes, event::LineNote::kInEnvelope) ||
           has_envelope_note(notes, event::LineNote::kInField);
  };
  std::vector<RowCondition> unknown{
      list_condition(event::kLineFields, [](std::string_view notes) { return notes.empty(); })};
  if (auto has_log = text_condition("contains", R"("log")")) unknown.push_back(*std::move(has_log));
  return joined(Join::kAny, {list_condition(event::kLineFields, is_noted),
                             joined(Join::kAll, std::move(unknown))});
}

// `on_raw` for the rows whose line is their `_raw`, as far as it matters; all of `on_line` for
// others.
RowCondition on_raw_or_line(RowCondition on_raw, bool minds_space,
                            std::vector<RowCondition> on_line) {
  const auto lost_space = [minds_space](const event::LineMarks& marks) {
    return minds_space && (!marks.spacing.empty() || !marks.line_end.empty());
  };
  const auto may_differ = [=](const auto& marks) {
    return marks.may_be_envelope || lost_space(marks);
  };
  RowCondition differs =
      joined(Join::kAll, {marks_condition(may_differ),
                          joined(Join::kAny, {marks_condition(lost_space), envelope_condition()})});
  differs.reads_whole_texts = true;
  on_line.insert(on_line.begin(), differs);
  return joined(Join::kAny,
                {{.join = Join::kAll, .parts = std::move(on_line), .reads_whole_texts = true},
                 joined(Join::kAll, {std::move(on_raw), joined(Join::kNot, {differs})})});
}

// Of stages that are all line filters, for the rows whose line is `field`.
std::optional<RowCondition> line_filters_on(std::string_view field,
                                            std::span<const logql::Stage> stages,
                                            bool& minds_space) {
  std::vector<RowCondition> all;
  for (const logql::Stage& stage : stages) {
    const auto* const filter = std::get_if<logql::LineFilter>(&stage.node);
    if (filter == nullptr || filter->kind == logql::LineFilter::Kind::kPattern) return std::nullopt;
    const bool is_regex = filter->kind == logql::LineFilter::Kind::kRegex;
    std::vector<RowCondition> terms;
    for (const auto& [text, is_ip] : filter->terms) {
      std::optional<RowCondition> term = text_condition(is_regex ? "" : "contains", text, field);
      if (!term || is_ip || text.empty() || (is_regex && has_word_class(text))) return std::nullopt;
      minds_space = minds_space || !ignores_lost_space(text, is_regex);
      terms.push_back(*std::move(term));
    }
    all.push_back(joined(filter->is_negated ? Join::kNot : Join::kAny,
                         {joined(Join::kAny, std::move(terms))}));
  }
  if (all.empty()) return std::nullopt;
  return joined(Join::kAll, std::move(all));
}

// --- Label filters

// One comparison, which runs as it does in a query.
class LabelTest {
 public:
  LabelTest(logql::LabelFilter filter, std::shared_ptr<const logql::Pipeline> pipeline)
      : filter_(std::move(filter)), pipeline_(std::move(pipeline)) {}

  bool passes(const logql::Labels& labels) const {
    logql::Entry entry{.labels = labels};
    event::Arena arena;
    return pipeline_->run(entry, arena);
  }

  void keep(const event::Column& column, RowMask& mask) const {
    const logql::Matcher& matcher = filter_.matcher;
    if (filter_.kind == logql::LabelFilter::Kind::kNumber &&
        column.kind() != event::Kind::kString && column.kind() != event::Kind::kDictionary)
      return keep_numbers(column, mask);
    const bool is_equality =
        filter_.kind == logql::LabelFilter::Kind::kText && matcher.op == logql::MatchOp::kEqual;
    if (is_equality && column.kind() == event::Kind::kInt) {
      keep_present(column, mask);
      std::int64_t number = 0;
      if (!base::read_number(matcher.value, number)) return mask.keep_stretch(0, 0);
      return keep_within(column.int_values(), {number, number}, mask);
    }
    keep_texts(column, mask, [&](std::string_view text) {
      return is_equality ? text == matcher.value : passes({{matcher.name, text}});
    });
  }

 private:
  // The bound itself stays in any case.
  void keep_numbers(const event::Column& column, RowMask& mask) const {
    using enum logql::CompareOp;
    constexpr double kExactMax = 1e15;
    keep_present(column, mask);
    const double bound = filter_.number;
    if (filter_.op == kNe || !(std::abs(bound) < kExactMax)) return;
    const double low = filter_.op == kLt || filter_.op == kLe ? -HUGE_VAL : bound;
    const double high = filter_.op == kGt || filter_.op == kGe ? HUGE_VAL : bound;
    if (column.kind() == event::Kind::kFloat)
      return keep_within(column.float_values(), low, high, mask);
    const auto whole = static_cast<std::int64_t>(bound);
    if (column.kind() == event::Kind::kInt)
      return keep_within(column.int_values(),
                         {low < bound ? INT64_MIN : whole, high > bound ? INT64_MAX : whole}, mask);
    mask.filter([&](std::size_t row) {
      const std::optional<double> number = plain_number(column.view(row));
      return !number || (*number >= low && *number <= high);
    });
  }

  logql::LabelFilter filter_;
  std::shared_ptr<const logql::Pipeline> pipeline_;
};

// The values that can pass, if they are few. A list is a label as JSON, but has keys by its
// elements.
std::optional<std::vector<std::string>> passing_texts(const logql::LabelFilter& filter) {
  if (filter.kind != logql::LabelFilter::Kind::kText) return std::nullopt;
  std::optional<logql::TextChoice> texts;
  if (filter.matcher.op == logql::MatchOp::kEqual) texts = logql::TextChoice{filter.matcher.value};
  if (filter.matcher.op == logql::MatchOp::kRegex)
    texts = logql::required_texts(filter.matcher.value).whole;
  const auto is_list = [](const std::string& text) { return text.starts_with('['); };
  return texts && std::ranges::none_of(*texts, is_list) ? texts : std::nullopt;
}

// A row passes if one of the label's columns does, or if only its line can tell.
std::optional<RowCondition> comparison_condition(const logql::LabelFilter& filter,
                                                 const LabelOrigin& origin) {
  const logql::Stage stage{.node = filter};
  const auto pipeline = logql::Pipeline::compile({&stage, 1}, nullptr, {}, 0);
  if (!pipeline || filter.kind == logql::LabelFilter::Kind::kIp) return std::nullopt;
  const LabelTest test(filter, *pipeline);
  if (test.passes({})) return std::nullopt;
  const std::vector<std::string> doubts = event::doubts_about(origin.parsed);
  const std::string request = doubts.empty() ? "" : event::known_lines_request(doubts);
  RowCondition condition = tested_by(origin.requests, [=](const auto& batch, RowMask& mask) {
    RowMask failing = mask;
    if (!request.empty()) {
      const event::ColumnPtr* const notes = batch.find(event::kLineFields);
      if (notes == nullptr) return;
      keep_present(*event::known_lines(*notes, request), failing);
    }
    for (const event::Field& field : batch.fields()) {
      if (!is_requested(field.name, origin.requests)) continue;
      RowMask passing = failing;
      test.keep(*field.column, passing);
      failing.subtract(passing);
    }
    mask.subtract(failing);
  });
  if (!doubts.empty()) condition.fields.emplace_back(event::kLineFields);
  condition.texts = passing_texts(filter);
  condition.line_doubts = doubts;
  return condition;
}

// Parsers with a list of fields make a missing one empty, which a typed filter passes as an error.
bool lists_fields(const logql::Stage& stage) {
  const auto* const json = std::get_if<logql::JsonStage>(&stage.node);
  const auto* const logfmt = std::get_if<logql::LogfmtStage>(&stage.node);
  return (json != nullptr && !json->extractions.empty()) ||
         (logfmt != nullptr && !logfmt->extractions.empty());
}

// Of `| pattern ... | code="502"`, or `regexp`: the value is in the line, unless the event has such
// a label anyway.
std::optional<RowCondition> capture_condition(const logql::LabelFilter& filter,
                                              std::span<const logql::Stage> before,
                                              std::span<const std::string> stream_labels) {
  const auto& [label, op, value] = filter.matcher;
  const auto captures = logql::is_stage_of<logql::PatternStage, logql::RegexpStage>;
  const auto parser = std::ranges::find_if(before, captures);
  if (parser == before.end() || filter.kind != logql::LabelFilter::Kind::kText ||
      op != logql::MatchOp::kEqual)
    return std::nullopt;
  std::vector<logql::Stage> others(before.begin(), before.end());
  others.erase(others.begin() + (parser - before.begin()));
  const auto origin = origin_of(label, others, stream_labels);
  const auto stored = origin ? comparison_condition(filter, *origin) : std::nullopt;
  std::string text = value;
  std::string behind;  // Unless the line ends with the value.
  if (const auto* const stage = std::get_if<logql::PatternStage>(&parser->node)) {
    const std::size_t at = stage->pattern.find('<' + label + '>');
    if (at == std::string::npos) return std::nullopt;
    const std::string start = stage->pattern.substr(0, at);
    const std::string rest = stage->pattern.substr(at + label.size() + 2);
    text = start.substr(start.rfind('>') + 1) + value;
    behind = rest.substr(0, rest.find('<'));
  }
  const auto inside = text_condition("contains", text + behind);
  const auto at_end = text_condition("endswith", text);
  if (!stored || !inside || !at_end) return std::nullopt;
  const logql::Stage contains{.node = logql::LineFilter{.terms = {{text}}}};
  std::vector<RowCondition> on_line;
  for (const ScanFilter& part : prefilter_of({&contains, 1})) on_line.push_back(*part.condition);
  return joined(
      Join::kAny,
      {*stored, on_raw_or_line(behind.empty() ? *inside : joined(Join::kAny, {*inside, *at_end}),
                               !ignores_lost_space(text + behind, false), std::move(on_line))});
}

// Of a filter that follows `before`. Nesting is bounded by the parser.
std::optional<RowCondition> implied_condition(const logql::LabelFilter& filter,
                                              std::span<const logql::Stage> before,
                                              std::span<const std::string> stream_labels,
                                              std::size_t& comparisons_left) {
  using enum logql::LabelFilter::Kind;
  std::vector<RowCondition> parts;
  for (const logql::LabelFilter& part : filter.parts) {
    if (std::optional<RowCondition> known =
            implied_condition(part, before, stream_labels, comparisons_left))
      parts.push_back(*std::move(known));
    else if (filter.kind == kOr)
      return std::nullopt;
  }
  if (!parts.empty()) return joined(filter.kind == kOr ? Join::kAny : Join::kAll, std::move(parts));
  if (!filter.parts.empty() || comparisons_left == 0 ||
      (filter.kind != kText && std::ranges::any_of(before, lists_fields)))
    return std::nullopt;
  --comparisons_left;
  const auto origin = origin_of(filter.matcher.name, before, stream_labels);
  return origin ? comparison_condition(filter, *origin)
                : capture_condition(filter, before, stream_labels);
}

// For the bounds of row groups. It leaves a condition with parts to the scan.
TransformPtr implied_transform(const std::shared_ptr<const RowCondition>& condition) {
  return make_transform("LogQL", [condition](const event::EventBatch& batch) {
    RowMask mask(batch.rows(), true);
    if (condition->test != nullptr) condition->test->filter(batch, mask);
    return batch.take(mask.selected());
  });
}

// Nesting is bounded by the parser.
void collect(const RowCondition& condition, bool is_matched, std::vector<std::string>& fields,
             spl2::Expr& patterns) {
  is_matched = is_matched && !condition.reads_whole_texts;
  for (const RowCondition& part : condition.parts) collect(part, is_matched, fields, patterns);
  if (is_matched && condition.expression != nullptr) patterns.args.push_back(condition.expression);
  for (const std::string& field : condition.fields)
    if (std::ranges::count(fields, field) == 0) fields.push_back(field);
}

void set_condition(RowCondition condition, ScanFilter& filter) {
  spl2::Expr patterns{.kind = spl2::ExprKind::kOr};
  collect(condition, true, filter.fields, patterns);
  filter.matched = matched_fields(patterns);
  filter.condition = std::make_shared<RowCondition>(std::move(condition));
}

}  // namespace

std::vector<ScanFilter> filters_implied_by_labels(const EntryReader& reader) {
  std::vector<ScanFilter> filters;
  std::size_t comparisons_left = 16;  // Each compiles the stages before it.
  const std::span<const logql::Stage> stages = reader.stages();
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const auto* const filter = std::get_if<logql::LabelFilter>(&stages[i].node);
    if (filter == nullptr) continue;
    auto condition =
        implied_condition(*filter, stages.first(i), reader.stream_labels(), comparisons_left);
    if (!condition) continue;
    ScanFilter& made = filters.emplace_back();
    made.text = "logql " + logql::to_text(stages.subspan(i, 1));
    set_condition(*std::move(condition), made);
    made.keep = implied_transform(made.condition);
  }
  return filters;
}

void take_line_filters_apart(const EntryReader& reader, std::vector<ScanFilter>& filters) {
  bool minds_space = false;
  const auto on_raw = line_filters_on(event::kRaw, reader.stages(), minds_space);
  const auto on_field = line_filters_on(event::kEnvelopeLine, reader.stages(), minds_space);
  if (!on_raw || !on_field) return;
  std::vector<RowCondition> on_line;
  for (const ScanFilter& part : prefilter_of(reader.stages())) {
    on_line.push_back(*part.condition);
    std::erase_if(filters, [&](const ScanFilter& earlier) { return earlier.text == part.text; });
  }
  const RowCondition built =
      tested_by(reader.fields_read(), [reader](const auto& batch, RowMask& mask) {
        BatchEntries entries(reader, batch);
        mask.filter([&](std::size_t row) { return !interrupted() && entries.run(row) != nullptr; });
      });
  const RowCondition is_in_field = list_condition(event::kLineFields, [](std::string_view notes) {
    return has_envelope_note(notes, event::LineNote::kInField);
  });
  on_line.push_back(
      joined(Join::kAny, {joined(Join::kAll, {is_in_field, *on_field}),
                          joined(Join::kAll, {joined(Join::kNot, {is_in_field}), built})}));
  set_condition(on_raw_or_line(*on_raw, minds_space, std::move(on_line)), filters.back());
}

}  // namespace lynxdb::query
