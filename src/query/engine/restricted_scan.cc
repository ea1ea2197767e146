#include "query/engine/restricted_scan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "data/event/time/time_expression.h"
#include "platform/base/ascii.h"
#include "platform/base/shortcuts.h"
#include "platform/base/utf8_decoding.h"
#include "query/engine/hidden_fields.h"
#include "query/engine/parse_query.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/run/command_compiler.h"
#include "query/engine/run/misread_values.h"
#include "query/engine/run/shard_text.h"
#include "query/engine/transforms/search.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/execution.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/level.h"
#include "query/groups/remote_groups.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/search/search_terms.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kRowFilterBytesMax = 4096;

// --- Row filters

// The parser turns `index=a` into a source, which a fragment would then ignore.
Result<spl2::Command> only_search_of(const spl2::Query& query) {
  const std::vector<spl2::Command>& commands = query.main->commands;
  if (!query.main->sources.empty())
    return Error{ErrorCode::kInvalidArgument, "it names an index", "list those in `indexes`"};
  if (!query.ctes.empty() || commands.size() != 1 ||
      !std::holds_alternative<spl2::SearchCommand>(commands.front().node))
    return Error{ErrorCode::kInvalidArgument, "it must be one search, without commands",
                 "write conditions such as service=checkout"};
  return commands.front();
}

Result<spl2::Command> read_row_filter(const std::string& search,
                                      base::FeatureLevel level = base::kNewestFeatureLevel) {
  return only_search_of(TRY(read_shard_text("| search " + search, level)));
}

const spl2::SearchExpr& search_in(const spl2::Command& command) {
  return *std::get<spl2::SearchCommand>(command.node).expr;
}

// Nesting is bounded by the parser.
Result<> check_row_filter(const spl2::SearchExpr& expr) {
  using enum spl2::SearchKind;
  if (expr.sub != nullptr)
    return Error{ErrorCode::kInvalidArgument, "it has a subsearch",
                 "list the values, as in team IN (a, b)"};
  if (expr.kind == kAll || expr.kind == kText || expr.kind == kTerm || expr.kind == kCase)
    return Error{ErrorCode::kInvalidArgument, "each condition must name a field",
                 "write conditions such as service=checkout"};
  const std::string_view field = event::alias_target(expr.field).value_or(expr.field);
  if (field == event::kIndex)
    return Error{ErrorCode::kInvalidArgument, "it names an index", "list those in `indexes`"};
  if (field == event::kTime)
    return Error{ErrorCode::kInvalidArgument, "it depends on the time", "compare other fields"};
  for (const spl2::SearchPtr& arg : expr.args) TRY(check_row_filter(*arg));
  return {};
}

// Adds `FIELD=*` for each field whose absence helps `expr` to have the result `wanted`.
void add_presence_tests(const spl2::SearchExpr& expr, bool wanted, std::set<std::string>& tests) {
  for (const spl2::SearchPtr& arg : expr.args)
    add_presence_tests(*arg, wanted != (expr.kind == spl2::SearchKind::kNot), tests);
  if (!expr.args.empty() || expr.field.empty()) return;
  RowMask matches(1, true);
  make_matcher(expr, 0)->filter(event::EventBatch(1), matches);
  if (matches.any() == wanted) tests.insert(spl2::list_name(expr.field) + "=*");
}

std::string regex_of_like(std::string_view like) {
  std::string regex;
  for (std::size_t at = 0; at < like.size(); ++at) {
    const char c = like[at];
    if (c == '\\' && like.find_first_of("%_\\", at + 1) == at + 1) ++at;
    regex += c == '%' ? ".*" : c == '_' ? "." : spl2::regex_of_text(like.substr(at, 1));
  }
  return regex;
}

bool may_have_case(const spl2::SearchPattern& value) {
  const auto is_letter = [](char c) { return base::is_alpha(c) || (c & 0x80) != 0; };
  return std::ranges::any_of(value.text, is_letter) && !event::parse_number(value.text);
}

bool is_ordering(const spl2::SearchExpr& term) {
  return term.kind == spl2::SearchKind::kCompare && term.op != spl2::Op::kEq &&
         term.op != spl2::Op::kNe;
}

// The texts that compare so with `bound`, byte by byte. A search can only say that with a regex.
std::string regex_of_order(spl2::Op op, std::string_view bound) {
  using enum spl2::Op;
  std::string regex;
  std::size_t groups = 0;
  for (; !bound.empty(); ++groups) {
    const base::Utf8Character next = base::first_character(bound);
    bound.remove_prefix(std::max<std::size_t>(next.bytes, 1));
    const std::string c = fmt::format(R"(\x{{{:x}}})", static_cast<std::uint32_t>(next.code));
    regex += op == kLt || op == kLe ? R"((?:\z|[^)" + c + R"(-\x{10ffff}]|)" + c
                                    : R"((?:[^\x00-)" + c + "]|" + c;
  }
  regex += op == kLt ? R"(\z.)" : op == kLe ? R"(\z)" : op == kGt ? "." : "";
  return regex.append(groups, ')');
}

// That the field compares with the term's values in their own case. Empty if case cannot matter.
std::string test_of_case(const spl2::SearchExpr& term) {
  if (term.field == kLevelField || std::ranges::none_of(term.values, may_have_case)) return {};
  const std::string test = spl2::list_name(term.field) + "=~";
  if (is_ordering(term) && !event::try_time_expression(term.values.front().text, 0))
    return test + spl2::in_quotes(R"((?s)\A)" + regex_of_order(term.op, term.values.front().text));
  const bool is_like = term.kind == spl2::SearchKind::kLike;
  const bool lists_values = is_like || term.kind == spl2::SearchKind::kIn ||
                            term.op == spl2::Op::kEq || term.op == spl2::Op::kNe;
  if (!lists_values) return {};
  std::vector<std::string> choices;
  choices.reserve(term.values.size());
  for (const spl2::SearchPattern& value : term.values)
    choices.push_back(is_like ? regex_of_like(value.text) : spl2::regex_of_pattern(value));
  return test + spl2::in_quotes(fmt::format(R"((?s)\A(?:{})\z)", fmt::join(choices, "|")));
}

// Has the result `wanted` in fewer rows: a value lets a row in only in its own case, though it
// keeps one out in any case, and no line chooses its tenant. Nesting is bounded by the parser.
Result<spl2::SearchPtr> narrowed_filter(spl2::SearchExpr expr, bool wanted) {
  for (spl2::SearchPtr& arg : expr.args)
    arg = TRY(narrowed_filter(*arg, wanted != (expr.kind == spl2::SearchKind::kNot)));
  if (!expr.args.empty()) return spl2::SearchPtr(std::make_shared<spl2::SearchExpr>(expr));
  std::string text = spl2::to_text(expr);
  const bool lets_in = wanted != (expr.negated || expr.op == spl2::Op::kNe);
  if (const std::string same = lets_in || is_ordering(expr) ? test_of_case(expr) : "";
      !same.empty())
    text += wanted ? " AND " + same
                   : fmt::format(" OR ({}=* AND {}{})", spl2::list_name(expr.field),
                                 lets_in ? "NOT " : "", same);
  // Other nodes read the names of attached fields only for a search that names them.
  if (wanted && expr.field == kTenant)
    text += fmt::format(R"( AND NOT ("{}">"" AND "{}"=*))", event::kLabelNames, kTenantUnattached);
  return std::get<spl2::SearchCommand>(TRY(read_row_filter(text)).node).expr;
}

Result<std::vector<ScanGrant>> failing_closed(std::span<const ScanGrant> given) {
  std::vector<ScanGrant> grants(given.begin(), given.end());
  for (ScanGrant& grant : grants) {
    if (grant.search.empty()) continue;
    spl2::Command filter = TRY(read_row_filter(grant.search));
    // A line can choose its computed fields, and the role may be older than they are.
    if (const std::string own = spl2::to_text(*with_own_fields(search_in(filter)));
        own != spl2::to_text(search_in(filter))) {
      grant.search = fmt::format("({}) AND ({})", grant.search, own);
      filter = TRY(read_row_filter(grant.search));
    }
    std::set<std::string> tests;
    add_presence_tests(search_in(filter), true, tests);
    if (!tests.empty())
      grant.search = fmt::format("({}) AND (NOT _truncated=true OR ({}))", grant.search,
                                 fmt::join(tests, " AND "));
    filter = TRY(read_row_filter(grant.search));
    grant.search = spl2::to_text(*TRY(narrowed_filter(search_in(filter), true)));
  }
  return grants;
}

// The search that any grant's rows match; empty for all rows.
std::string search_of_all(std::span<const ScanGrant> grants) {
  std::set<std::string> searches;
  for (const ScanGrant& grant : grants) searches.insert(grant.search);
  if (searches.size() == 1 || searches.begin()->empty()) return *searches.begin();
  return fmt::format("({})", fmt::join(searches, ") OR ("));
}

// True if the field was not requested yet.
bool request_whole_field(const std::string& field, ScanRequest& request) {
  std::erase_if(request.matched, [&](const MatchedField& each) { return each.field == field; });
  if (field == event::kRaw) request.instead_of_raw.clear();
  if (field == event::kTime) request.time_grids.clear();
  // Not even a request for all fields brings this one.
  if (field == event::kLabelNames && !std::ranges::contains(request.fields, field))
    request.fields.push_back(field);
  return request.add_field(field);
}

Result<> prepend_row_filter(const spl2::Command& filter, base::FeatureLevel level,
                            std::string& text) {
  spl2::Pipeline pipeline;
  if (!text.empty()) pipeline = *TRY(read_shard_text(text, level)).main;
  pipeline.commands.insert(pipeline.commands.begin(), filter);
  text = spl2::to_text(pipeline);
  // Other nodes and the result cache know the filter by this text alone.
  const spl2::Query again = TRY(read_shard_text(text, level));
  const std::vector<spl2::Command>& commands = again.main->commands;
  if (commands.empty() || spl2::to_text(commands.front()) != spl2::to_text(filter))
    return Error{ErrorCode::kInvalidArgument, "the filter of a role cannot be sent to other nodes"};
  return {};
}

Result<> put_filter_first(const spl2::Command& filter, std::int64_t now_ns, ScanRequest& request) {
  const std::vector<ScanFilter> filters = scan_filters({{.command = filter}}, now_ns);
  request.filters.insert(request.filters.begin(), filters.begin(), filters.end());
  request.rows_wanted = 0;   // Rows that do not pass must not count.
  request.extremes.clear();  // The statistics of segments include those rows.
  TRY(prepend_row_filter(filter, request.level, request.filter_text));
  if (!request.shard_text.empty())
    TRY(prepend_row_filter(filter, request.level, request.shard_text));
  return {};
}

// Plans the filter as if the query began with it, and gives the fields that only it reads.
Result<std::vector<std::string>> push_row_filter(const spl2::Command& filter, std::int64_t now_ns,
                                                 ScanRequest& request) {
  std::vector<std::string> added;
  for (const std::string& field : stored_fields(fields_of(search_in(filter))))
    if (request_whole_field(field, request)) added.push_back(field);
  // The rows of a fragment that is run again here go straight to an aggregation, which must not
  // take the mark for a field.
  const bool may_mark = !request.all_fields || request.shard_text.empty();
  if (may_mark && base::is_enabled(base::Shortcut::kWholeFilters)) {
    ++request.whole_filters;
    request.only_filtered_by.insert(request.only_filtered_by.end(), added.begin(), added.end());
  }
  TRY(put_filter_first(filter, now_ns, request));
  return added;
}

// --- Hidden fields

struct CompiledGrant {
  HiddenFields hidden;
  SearchMatcherPtr rows{};  // Null: all that pass the row filter.
};

// Finds the parts of a request that would read stored values which some grant hides.
class HiddenReads {
 public:
  explicit HiddenReads(std::span<const CompiledGrant> grants) : grants_(grants) {}

  bool in_field(std::string_view field) const {
    return std::ranges::any_of(grants_, [&](const CompiledGrant& grant) {
      return grant.hidden.effect_on(field) != HiddenFields::Effect::kNone;
    });
  }

  bool in_request(const ScanRequest& request) const {
    return request.all_fields || !request.raw_contains.empty() || in_fields(request.fields) ||
           std::ranges::any_of(request.filters,
                               [&](const auto& each) { return in_filter(each); }) ||
           in_shard(request);
  }

  // Whether a fragment that begins with this search could quote a hidden value in a hint, such as
  // the one about amounts that are text. Nesting is bounded by the parser.
  bool in_hints(const spl2::SearchPtr& search) const {
    if (!search->args.empty())
      return std::ranges::any_of(search->args, [&](const auto& arg) { return in_hints(arg); });
    spl2::Pipeline alone;
    alone.commands.push_back({.node = spl2::SearchCommand{search}, .name = "search"});
    Hints unused;
    return in_set(fields_of(*search)) && watch_misread_values(alone, unused) != nullptr;
  }

  // Leaves the store only the filters that give the same result before and after hiding, and lets
  // it look for the words of the others in the visible fields.
  Result<> remove_from(ScanRequest& request, bool finds_words) const {
    const std::vector<ScanFilter> words =
        finds_words ? filters_on_visible_fields(request.filters) : std::vector<ScanFilter>();
    const bool drops_filters =
        std::erase_if(request.filters, [&](const ScanFilter& each) { return in_filter(each); }) > 0;
    const bool keeps_text = TRY(remove_from_text(request));
    if (drops_filters || !keeps_text) request.passing_wanted = 0;
    if (drops_filters || !keeps_text || (request.limit && !request.limit->order.empty()))
      request.limit.reset();
    request.filters.insert(request.filters.end(), words.begin(), words.end());
    request.raw_contains.clear();
    request.whole_filters = 0;
    request.only_filtered_by.clear();
    request.thinning.reset();
    request.extremes.clear();
    request.time_grids.clear();  // A filter that was dropped may need exact times.
    request.matched.clear();
    request.instead_of_raw.clear();
    request.read_whole_events();
    request.shard_text.clear();  // Also keeps the result cache out of it.
    return {};
  }

 private:
  bool in_fields(const auto& fields) const {
    return std::ranges::any_of(fields, [&](const std::string& field) { return in_field(field); });
  }
  bool in_set(const FieldSet& read) const { return read.all() || in_fields(stored_fields(read)); }
  bool in_filter(const ScanFilter& filter) const {
    return filter.fields.empty() || in_fields(filter.fields);
  }

  std::vector<ScanFilter> filters_on_visible_fields(std::span<const ScanFilter> filters) const {
    const auto hidden = std::make_shared<const HiddenFields>(grants_.front().hidden);
    std::vector<ScanFilter> visible;
    for (const ScanFilter& filter : filters) {
      if (filter.condition == nullptr || !base::is_enabled(base::Shortcut::kTextPrefilter))
        continue;
      if (auto condition = condition_before_hiding(*filter.condition, hidden))
        visible.push_back({.keep = *make_search({}, 0),
                           .condition = std::make_shared<RowCondition>(*std::move(condition))});
    }
    return visible;
  }

  // Other nodes plan the text by themselves, and cannot know which of its results are unused.
  bool in_shard(const ScanRequest& request) const {
    if (request.shard_text.empty()) return false;
    const Result<spl2::Query> shard = read_shard_text(request.shard_text, request.level);
    return !shard || in_set(fields_before_all(shard->main->commands, FieldSet::everything()));
  }

  // True if nothing was removed.
  Result<bool> remove_from_text(ScanRequest& request) const {
    if (request.filter_text.empty()) return true;
    const spl2::Query query = TRY(read_shard_text(request.filter_text, request.level));
    spl2::Pipeline kept;
    bool keeps_all = true;
    for (const spl2::Command& command : query.main->commands) {
      const bool filters = is_filter(command);
      if (filters && !in_set(fields_before(command, FieldSet()))) {
        kept.commands.push_back(command);
        continue;
      }
      keeps_all = false;
      if (!filters) break;
      const auto* const search = std::get_if<spl2::SearchCommand>(&command.node);
      if (search == nullptr || search->expr->kind != spl2::SearchKind::kAnd) continue;
      for (const spl2::SearchPtr& term : search->expr->args)
        if (!in_set(fields_of(*term)))
          kept.commands.push_back({.node = spl2::SearchCommand{term}, .name = "search"});
    }
    if (!keeps_all) request.filter_text = kept.commands.empty() ? "" : spl2::to_text(kept);
    return keeps_all;
  }

  const std::span<const CompiledGrant> grants_;
};

bool hide_alike(std::span<const ScanGrant> grants) {
  return std::ranges::all_of(grants, [&](const auto& each) { return each.hide == grants[0].hide; });
}

// Grants that hide different fields need to know their rows, and so the fields of their searches.
Result<> match_grants(std::span<const ScanGrant> grants, std::int64_t now_ns,
                      std::vector<CompiledGrant>& compiled, ScanRequest& request) {
  if (hide_alike(grants)) return {};
  for (std::size_t i = 0; i < grants.size(); ++i) {
    if (grants[i].search.empty()) continue;
    const spl2::Command filter = TRY(read_row_filter(grants[i].search, request.level));
    compiled[i].rows = make_matcher(search_in(filter), now_ns);
    for (const std::string& field : stored_fields(fields_of(search_in(filter))))
      request_whole_field(field, request);
  }
  return {};
}

void request_first_names(std::span<const CompiledGrant> grants, ScanRequest& request) {
  for (const CompiledGrant& grant : grants) {
    if (!grant.hidden.has_first_names()) continue;
    for (const std::string& field : std::vector(request.fields)) {
      // Which columns these bring is not known yet.
      if (event::is_label_request(field) &&
          grant.hidden.effect_on(field) != HiddenFields::Effect::kNone)
        request.all_fields = true;
      for (const std::string& name : grant.hidden.first_names(field)) {
        request.all_fields = request.all_fields || name == HiddenFields::kAnyHostName;
        request_whole_field(name, request);
      }
    }
  }
}

// --- The source

struct Restriction {
  SearchMatcherPtr filter{};                 // Null: all rows.
  std::vector<std::string> filter_fields{};  // Requested only for the filter.
  bool keeps_mark = false;                   // The query understands kFilteredField.
  bool reads_labels = false;                 // The query asks for them itself.
  std::vector<CompiledGrant> grants{};       // Empty if none hides anything.
  bool reads_hidden = false;
  bool rebuilds_raw = false;
  std::vector<std::string> known_fields{};
};

class RestrictedSource final : public Source {
 public:
  RestrictedSource(SourcePtr source, Restriction restriction)
      : source_(std::move(source)), restriction_(std::move(restriction)) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(source_->next());
    if (!batch) return batch;
    // So that a role's regex ends with the query. Its rows then mean nothing, and must not leave.
    std::optional<ExpressionMemory> scope;
    if (const AllocationMeter* meter = AllocationMeter::current())
      scope.emplace(meter->execution());
    keep_rows(*batch);
    if (restriction_.reads_hidden)
      *batch = with_values_hidden(std::move(*batch));
    else
      remove_unread(*batch);
    if (!restriction_.reads_labels) batch->remove(event::kLabelNames);
    if (scope) TRY(scope->check("search"));
    return batch;
  }
  void stop() override { source_->stop(); }
  // How many rows a scan delivers before it stops depends on how many hidden ones lie between them.
  Progress progress() const override { return {.has_ended = source_->progress().has_ended}; }
  std::vector<std::string> known_fields() const override { return restriction_.known_fields; }
  RemoteGroups* remote_groups() override { return source_->remote_groups(); }

 private:
  void keep_rows(event::EventBatch& batch) const {
    if (restriction_.filter != nullptr && batch.find(kFilteredField) == nullptr) {
      RowMask rows(batch.rows(), true);
      restriction_.filter->filter(batch, rows);
      if (rows.count() < batch.rows()) batch = batch.take(rows.selected());
    }
    if (!restriction_.keeps_mark) batch.remove(kFilteredField);
    for (const std::string& field : restriction_.filter_fields) batch.remove(field);
  }

  event::EventBatch with_values_hidden(event::EventBatch batch) const {
    std::vector<VisibleRows> parts;
    for (const CompiledGrant& grant : restriction_.grants) {
      parts.push_back({RowMask(batch.rows(), true), &grant.hidden});
      if (grant.rows != nullptr) grant.rows->filter(batch, parts.back().rows);
    }
    return hide_fields(std::move(batch), parts, restriction_.rebuilds_raw);
  }

  // A source may deliver more fields than were requested, and hints would name them.
  void remove_unread(event::EventBatch& batch) const {
    if (restriction_.grants.empty()) return;
    const HiddenReads hidden(restriction_.grants);
    std::vector<event::Field> fields;
    for (const event::Field& field : batch.fields())
      if (!hidden.in_field(field.name)) fields.push_back(field);
    if (fields.size() < batch.field_count()) batch.replace_fields(std::move(fields));
  }

  const SourcePtr source_;
  const Restriction restriction_;
};

// Passes on nothing else that the source knows of its events, such as the names of their fields.
class FilteredSource final : public Source {
 public:
  FilteredSource(SourcePtr source, TransformPtr filter, std::vector<std::string> assumed)
      : source_(std::move(source)), filter_(std::move(filter)), assumed_(std::move(assumed)) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(source_->next());
    if (!batch) return batch;
    const std::uint64_t sequence = batch->sequence();
    const std::uint64_t next_sequence = batch->next_sequence();
    batch = TRY(filter_->apply(std::move(*batch)));
    batch->set_sequence(sequence, next_sequence);
    events_ += batch->rows();
    return batch;
  }
  void stop() override { source_->stop(); }
  Progress progress() const override {
    return {.events = events_, .has_ended = source_->progress().has_ended};
  }
  std::vector<std::string> known_fields() const override { return assumed_; }
  RemoteGroups* remote_groups() override { return source_->remote_groups(); }

 private:
  const SourcePtr source_;
  const TransformPtr filter_;
  const std::vector<std::string> assumed_;
  std::atomic<std::uint64_t> events_{0};
};

}  // namespace

Result<SourcePtr> open_filtered(const std::string& filter, const std::string& field,
                                ScanRequest request,
                                const std::function<Result<SourcePtr>(const ScanRequest&)>& open) {
  const spl2::Query parsed = TRY(read_shard_text(filter, request.level));
  const spl2::Command& command = parsed.main->commands.front();
  request_whole_field(field, request);
  // Its events alone tell which fields there are, and the filter here sees them once more.
  std::erase_if(request.only_filtered_by, [](const auto& name) {
    return name != event::kRaw && name != event::kAttachedValues;
  });
  std::erase(request.only_filtered_by, field);
  TRY(put_filter_first(command, 0, request));
  TransformPtr keep = TRY(compile_transform(command, CompileContext()));
  SourcePtr source = TRY(open(request));
  // The query does not see the rows behind summaries and cached groups, so it cannot miss a field.
  std::vector<std::string> assumed;
  if (const RemoteGroups* groups = source->remote_groups(); groups && groups->is_on_this_node())
    assumed = request.fields;
  return SourcePtr(
      std::make_shared<FilteredSource>(std::move(source), std::move(keep), std::move(assumed)));
}

Result<std::string> print_row_filter(std::string_view text) {
  if (text.size() > kRowFilterBytesMax)
    return Error{ErrorCode::kInvalidArgument, "it is longer than 4 KB", "use wildcards"};
  const auto parsed = parse_query("| search " + std::string(text));
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message, errors->front().suggestion};
  const spl2::Command written = TRY(only_search_of(std::get<spl2::Query>(parsed)));
  TRY(check_row_filter(search_in(written)));
  std::string canonical = spl2::to_text(search_in(written));
  const Result<spl2::Command> again = read_row_filter(canonical);
  if (!again || spl2::to_text(search_in(*again)) != canonical)
    return Error{ErrorCode::kInvalidArgument, "it cannot be sent to other nodes",
                 "write it in a simpler way"};
  return canonical;
}

Result<SourcePtr> open_restricted(
    std::span<const ScanGrant> grants, ScanRequest request, std::int64_t now_ns,
    const std::function<Result<SourcePtr>(const ScanRequest&)>& open) {
  if (grants.empty()) return Error{ErrorCode::kInvalidArgument, "the scan has no grant"};
  const std::vector<ScanGrant> closed = TRY(failing_closed(grants));
  grants = closed;
  Restriction restriction;
  restriction.reads_labels = std::ranges::any_of(request.fields, event::is_label_request);
  // The store applies the query's filters, so the query may never see their fields. Whether they
  // exist only in hidden rows must not show, so they all count as known.
  for (const ScanFilter& filter : request.filters)
    restriction.known_fields.append_range(filter.fields);

  if (std::ranges::any_of(grants, [](const ScanGrant& grant) { return !grant.hide.empty(); })) {
    for (const ScanGrant& grant : grants) restriction.grants.push_back({HiddenFields(grant.hide)});
    const HiddenReads hidden(restriction.grants);
    restriction.reads_hidden = hidden.in_request(request);
    if (restriction.reads_hidden) {
      restriction.rebuilds_raw = request.all_fields ||
                                 std::ranges::count(request.fields, event::kRaw) > 0 ||
                                 std::ranges::count(request.fields, event::kAttachedValues) > 0;
      request.all_fields = restriction.rebuilds_raw;
      TRY(hidden.remove_from(request, restriction.rebuilds_raw && hide_alike(grants)));
      TRY(match_grants(grants, now_ns, restriction.grants, request));
      request_first_names(restriction.grants, request);
    }
  }

  restriction.keeps_mark = request.whole_filters > 0;
  if (const std::string search = search_of_all(grants); !search.empty()) {
    // Other nodes read it at the level of the request.
    const spl2::Command filter = TRY(read_row_filter(search, request.level));
    restriction.filter = make_matcher(search_in(filter), now_ns);
    if (!restriction.grants.empty() &&
        HiddenReads(restriction.grants).in_hints(std::get<spl2::SearchCommand>(filter.node).expr))
      request.shard_text.clear();
    restriction.filter_fields = TRY(push_row_filter(filter, now_ns, request));
    // They may be labels, which are read without being named.
    if (restriction.reads_labels) restriction.filter_fields.clear();
  }
  SourcePtr source = TRY(open(request));
  // Nor does the query see the rows behind summaries and cached groups.
  if (const RemoteGroups* groups = source->remote_groups(); groups && groups->is_on_this_node())
    restriction.known_fields.append_range(request.fields);
  return SourcePtr(std::make_shared<RestrictedSource>(std::move(source), std::move(restriction)));
}

}  // namespace lynxdb::query
