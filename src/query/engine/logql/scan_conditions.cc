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
#include "query/engine/plan/row_condition.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/transforms/mask_kernels.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/execution/interrupted.h"
#include "query/logql/stored/required_texts.h"
#include "query/logql/syntax/printer.h"

namespace lynxdb::query {
namespace {

using Join = RowCondition::Join;
using RowTest = std::function<void(const event::EventBatch&, RowMask&)>;

class FunctionMatcher final : public SearchMatcher {
 public:
  explicit FunctionMatcher(RowTest test) : test_(std::move(test)) {}
  void filter(const event::EventBatch& batch, RowMask& mask) const override { test_(batch, mask); }

 private:
  const RowTest test_;
};

RowCondition tested_by(std::vector<std::string> fields, RowTest test) {
  return {.test = std::make_shared<FunctionMatcher>(std::move(test)), .fields = std::move(fields)};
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
    std::vector<std::uint8_t> passing;
    for (const std::string_view text : column.dictionary()->string_values())
      passing.push_back(passes(text) ? 1 : 0);
    return keep_codes(column.codes(), passing, mask);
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

class ImpliedFilters {
 public:
  explicit ImpliedFilters(const EntryReader& reader) : reader_(reader) {}

  // Of a filter that follows `before`. Nesting is bounded by the parser.
  std::optional<RowCondition> condition(const logql::LabelFilter& filter,
                                        std::span<const logql::Stage> before) {
    using enum logql::LabelFilter::Kind;
    std::vector<RowCondition> parts;
    for (const logql::LabelFilter& part : filter.parts) {
      if (std::optional<RowCondition> known = condition(part, before))
        parts.push_back(*std::move(known));
      else if (filter.kind == kOr)
        return std::nullopt;
    }
    if (!parts.empty())
      return joined(filter.kind == kOr ? Join::kAny : Join::kAll, std::move(parts));
    if (!filter.parts.empty() || comparisons_left_ == 0 ||
        (filter.kind != kText && std::ranges::any_of(before, lists_fields)))
      return std::nullopt;
    --comparisons_left_;
    const auto origin = origin_of(filter.matcher.name, before, reader_.stream_labels());
    return origin ? comparison_condition(filter, *origin) : std::nullopt;
  }

 private:
  const EntryReader& reader_;
  std::size_t comparisons_left_ = 16;  // Each compiles the stages before it.
};

// For the bounds of row groups. It leaves a condition with parts to the scan.
class ImpliedTransform final : public Transform {
 public:
  explicit ImpliedTransform(std::shared_ptr<const RowCondition> condition)
      : condition_(std::move(condition)) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    RowMask mask(batch.rows(), true);
    if (condition_->test != nullptr) condition_->test->filter(batch, mask);
    return batch.take(mask.selected());
  }
  std::string_view command() const override { return "LogQL"; }

 private:
  const std::shared_ptr<const RowCondition> condition_;
};

void collect_fields(const RowCondition& condition, std::vector<std::string>& fields) {
  for (const RowCondition& part : condition.parts) collect_fields(part, fields);
  for (const std::string& field : condition.fields)
    if (std::ranges::count(fields, field) == 0) fields.push_back(field);
}

// --- Line filters

std::optional<RowCondition> raw_condition(const std::string& text, bool is_regex) {
  const spl2::Expr field{.kind = spl2::ExprKind::kField, .name = std::string(event::kRaw)};
  return row_condition(
      spl2::Expr{.kind = is_regex ? spl2::ExprKind::kRegex : spl2::ExprKind::kCall,
                 .name = is_regex ? "" : "contains",
                 .args = {std::make_shared<spl2::Expr>(field),
                          std::make_shared<spl2::Expr>(spl2::Expr{.literal = text})}},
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

std::vector<ScanFilter> prefilter_of(const EntryReader& reader) {
  const std::string text = logql::prefilter_text(
      {.stages = {reader.stages().begin(), reader.stages().end()}}, reader.stream_labels());
  if (text.empty()) return {};
  const auto parsed = parse_query(text);
  const auto* const query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr || query->main->commands.empty()) return {};
  return scan_filters({{.command = query->main->commands.back()}}, 0);
}

// Keeps the rows whose marks pass.
RowCondition marks_condition(const std::function<bool(const event::LineMarks&)>& passes) {
  return tested_by({std::string(event::kLabelNames)}, [passes](const auto& batch, RowMask& mask) {
    RowMask failing = mask;
    const event::ColumnPtr* const found = batch.find(event::kLabelNames);
    const event::ColumnPtr names = found != nullptr ? *found : event::Column::nulls(batch.rows());
    RowMask named = mask;
    keep_present(*names, named);
    if (passes(event::LineMarks(""))) failing = named;
    keep_texts(*names, named,
               [&](std::string_view list) { return passes(event::LineMarks(list)); });
    failing.subtract(named);
    mask.subtract(failing);
  });
}

}  // namespace

std::vector<ScanFilter> filters_implied_by_labels(const EntryReader& reader) {
  std::vector<ScanFilter> filters;
  ImpliedFilters implied(reader);
  const std::span<const logql::Stage> stages = reader.stages();
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const auto* const filter = std::get_if<logql::LabelFilter>(&stages[i].node);
    auto condition = filter == nullptr ? std::nullopt : implied.condition(*filter, stages.first(i));
    if (!condition) continue;
    ScanFilter& made = filters.emplace_back();
    collect_fields(*condition, made.fields);
    made.text = "logql " + logql::to_text(stages.subspan(i, 1));
    made.condition = std::make_shared<RowCondition>(*std::move(condition));
    made.keep = std::make_shared<ImpliedTransform>(made.condition);
  }
  return filters;
}

void take_line_filters_apart(const EntryReader& reader, std::vector<ScanFilter>& filters) {
  std::vector<RowCondition> on_raw;
  bool minds_space = false;
  for (const logql::Stage& stage : reader.stages()) {
    const auto* const filter = std::get_if<logql::LineFilter>(&stage.node);
    if (filter == nullptr || filter->kind == logql::LineFilter::Kind::kPattern) return;
    const bool is_regex = filter->kind == logql::LineFilter::Kind::kRegex;
    std::vector<RowCondition> terms;
    for (const auto& [text, is_ip] : filter->terms) {
      std::optional<RowCondition> term = raw_condition(text, is_regex);
      if (!term || is_ip || text.empty() || (is_regex && has_word_class(text))) return;
      minds_space = minds_space || !ignores_lost_space(text, is_regex);
      terms.push_back(*std::move(term));
    }
    on_raw.push_back(joined(filter->is_negated ? Join::kNot : Join::kAny,
                            {joined(Join::kAny, std::move(terms))}));
  }
  const std::optional<RowCondition> has_log = raw_condition(R"("log")", false);
  if (on_raw.empty() || !has_log) return;
  const auto lost_space = [minds_space](const event::LineMarks& marks) {
    return minds_space && (!marks.spacing.empty() || !marks.line_end.empty());
  };
  // The rows whose line may not be their `_raw`.
  const RowCondition differs =
      joined(Join::kAll, {marks_condition([=](const auto& marks) {
                            return marks.may_be_envelope || lost_space(marks);
                          }),
                          joined(Join::kAny, {marks_condition(lost_space), *has_log})});
  std::vector<RowCondition> on_line{differs};
  for (const ScanFilter& part : prefilter_of(reader)) {
    on_line.push_back(*part.condition);
    std::erase_if(filters, [&](const ScanFilter& earlier) { return earlier.text == part.text; });
  }
  on_line.push_back(tested_by(reader.fields_read(), [reader](const auto& batch, RowMask& mask) {
    BatchEntries entries(reader, batch);
    mask.filter([&](std::size_t row) { return !interrupted() && entries.run(row) != nullptr; });
  }));
  on_raw.push_back(joined(Join::kNot, {differs}));
  ScanFilter& own = filters.back();
  own.condition = std::make_shared<RowCondition>(joined(
      Join::kAny, {joined(Join::kAll, std::move(on_line)), joined(Join::kAll, std::move(on_raw))}));
  collect_fields(*own.condition, own.fields);
}

}  // namespace lynxdb::query
