#include "query/engine/hidden_fields.h"

#include <algorithm>
#include <climits>
#include <cstring>
#include <functional>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/json_writer.h"
#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "data/event/parse/copied_names.h"
#include "data/event/parse/export_names.h"
#include "data/event/parse/field_edits.h"
#include "data/event/parse/held_lines.h"
#include "data/event/parse/host_names.h"
#include "data/event/parse/label_column.h"
#include "data/event/stream_marks.h"
#include "platform/base/text.h"
#include "query/engine/transforms/written_forms.h"
#include "query/expression/nodes/json_path.h"

namespace lynxdb::query {
namespace {

// Where a name goes on into a member or an element.
constexpr std::string_view kPathSeparators = ".[{";

// Such as the log position, by which rows of several nodes are merged.
bool is_scan_column(std::string_view name) { return name.starts_with('\x01'); }

bool describes_raw(std::string_view name) {
  return name == event::kRaw || name == event::kAttachedValues || name == event::kAttachedNames ||
         name == event::kLabelNames || name == event::kLineFields;
}

// Whether `pattern` can match a path into the JSON text of `field`.
bool leads_into(std::string_view pattern, std::string_view field) {
  const std::size_t star = pattern.find('*');
  const std::string_view fixed = pattern.substr(0, star);
  if (fixed.size() <= field.size())
    return star != std::string_view::npos && field.starts_with(fixed);
  return fixed.starts_with(field) &&
         kPathSeparators.find(fixed[field.size()]) != std::string_view::npos;
}

// `cards{}` and `items[0].pin` as `cards` and `items.pin`, the stored fields that they can read.
std::string without_subscripts(std::string_view pattern) {
  std::string path;
  std::size_t at = 0;
  while (at < pattern.size()) {
    const bool opens = pattern[at] == '{' || pattern[at] == '[';
    const std::size_t close =
        opens ? pattern.find_first_not_of("0123456789-*", at + 1) : std::string_view::npos;
    if (close != std::string_view::npos && (pattern[close] == '}' || pattern[close] == ']'))
      at = close + 1;
    else
      path += pattern[at++];
  }
  return path;
}

// Judged by the first character alone, so that it does not reveal which members the text has.
bool may_be_json_text(event::ValueView value) {
  if (value.type() == event::Type::kList) {
    for (std::size_t i = 0; i < value.list_size(); ++i)
      if (may_be_json_text(value.list_at(i))) return true;
    return false;
  }
  return value.type() == event::Type::kString && looks_like_json(value.as_string());
}

bool holds_lines(std::string_view field) {
  while (field.starts_with(event::kLinePrefix)) field.remove_prefix(event::kLinePrefix.size());
  // A hit's line has two names, such as `message` and `_source.message`.
  return std::ranges::count(event::kLineHolders, field) > 0 ||
         std::ranges::count(event::kExportedLines, event::name_in_hit(field)) > 0;
}

RowMask without_hidden(const event::Field& field, const HiddenFields& hidden, RowMask rows,
                       int depth);

// The rows in which no value is hidden or cut off.
RowMask wholly_visible(const event::EventBatch& batch, const HiddenFields& hidden, int depth) {
  RowMask visible(batch.rows(), true);
  for (const event::Field& field : batch.fields()) {
    if (describes_raw(field.name)) continue;
    const RowMask shown = field.name == event::kTruncatedField
                              ? RowMask(batch.rows(), false)
                              : without_hidden(field, hidden, visible, depth);
    if (shown.count() < visible.count())
      visible.filter(
          [&](std::size_t row) { return shown.test(row) || field.column->is_null(row); });
  }
  return visible;
}

// Each line is parsed again. Searching it for a hidden value would miss escaped spellings, and
// would confirm a guess to whoever can log a line.
RowMask lines_with_hidden_fields(const event::Column& lines, const HiddenFields& hidden,
                                 RowMask rows, int depth) {
  constexpr int kDepthMax = 4;
  rows.filter([&](std::size_t row) { return lines.view(row).type() == event::Type::kString; });
  if (depth == kDepthMax) return rows;
  RowMask found(lines.size(), false);
  const std::vector<std::uint32_t> selected = rows.selected();
  for (std::span<const std::uint32_t> rest = selected; !rest.empty();) {
    const RowMask visible = wholly_visible(event::fields_in_lines(lines, rest), hidden, depth + 1);
    for (std::size_t i = 0; i < visible.rows(); ++i)
      if (!visible.test(i)) found.set(rest[i]);
    rest = rest.subspan(visible.rows());
  }
  return found;
}

// `depth` counts the lines that the field lies within.
RowMask without_hidden(const event::Field& field, const HiddenFields& hidden, RowMask rows,
                       int depth) {
  const HiddenFields::Effect effect = hidden.effect_on(field.name);
  if (effect == HiddenFields::Effect::kNone) return rows;
  if (effect == HiddenFields::Effect::kAll) return {rows.rows(), false};
  if (effect == HiddenFields::Effect::kJsonOnly)
    rows.filter([&](std::size_t row) { return !may_be_json_text(field.column->view(row)); });
  if (holds_lines(field.name))
    rows.subtract(lines_with_hidden_fields(*field.column, hidden, rows, depth));
  return rows;
}

// An event that is no hit may have an unrelated field of the shorter name, so values are compared.
RowMask without_second_names(const event::EventBatch& batch, const event::Field& field,
                             const HiddenFields& hidden, RowMask rows) {
  std::vector<std::string> names = hidden.first_names(field.name);
  if (std::erase(names, HiddenFields::kAnyHostName) > 0)
    for (const event::Field& other : batch.fields())
      if (other.name != field.name && event::host_rank_of(event::name_in_hit(other.name)) != 0)
        names.push_back(other.name);
  const bool is_built_in = !names.empty() && !event::fields_that_fill(field.name).empty();
  for (const std::string& name : names) {
    const event::ColumnPtr* const column = batch.find(name);
    if (column == nullptr) continue;
    const RowMask shown = without_hidden({name, *column}, hidden, rows, 0);
    rows.filter([&](std::size_t row) {
      const event::ValueView first = (*column)->view(row), second = field.column->view(row);
      if (shown.test(row) || first.is_null() || second.is_null()) return true;
      if (!is_built_in || second.type() != event::Type::kString)
        return !event::have_same_text(first, second);
      // A built-in field may be made from a number or a list, or be put into lower case.
      return first.type() == event::Type::kString &&
             !base::equal_ignoring_case(first.as_string(), second.as_string());
    });
  }
  return rows;
}

RowMask rows_showing(const event::EventBatch& batch, const event::Field& field,
                     std::span<const VisibleRows> parts) {
  RowMask shown(field.column->size(), false);
  for (const VisibleRows& part : parts)
    shown.unite(without_second_names(batch, field, *part.hidden,
                                     without_hidden(field, *part.hidden, part.rows, 0)));
  return shown;
}

event::ColumnPtr with_rows_shown(const event::ColumnPtr& column, const RowMask& shown) {
  std::vector<std::uint32_t> rows(column->size(), event::kNoRow);
  for (const std::uint32_t row : shown.selected()) rows[row] = row;
  return event::take(column, rows);
}

bool belongs_in_raw(std::string_view name) {
  return !is_scan_column(name) && !describes_raw(name) && name != event::kTime &&
         name != event::kId && name != event::kSource && name != event::kSourcetype &&
         name != event::kIndex;
}

event::ColumnPtr rebuilt_raw(const event::EventBatch& batch, const RowMask& original) {
  std::vector<const event::Field*> members;
  for (const event::Field& field : batch.fields())
    if (belongs_in_raw(field.name)) members.push_back(&field);
  std::ranges::sort(members, {}, &event::Field::name);
  const event::ColumnPtr* const raw = batch.find(event::kRaw);
  event::ColumnBuilder lines;
  std::string line;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    if (original.test(row)) {
      lines.append(raw == nullptr ? event::ValueView() : (*raw)->view(row));
      continue;
    }
    line.clear();
    event::JsonWriter out(line);
    out.begin_object();
    for (const event::Field* member : members)
      if (!member->column->is_null(row)) out.name(member->name).value(member->column->view(row));
    out.end_object();
    lines.append_string(line);
  }
  return lines.finish();
}

// The longest part of `literal` that a name or a value must hold if a rebuilt `_raw` holds all of
// it.
std::string part_in_one_field(std::string_view literal) {
  std::string text = base::lower_case(literal);
  std::ranges::replace_if(text, [](char c) { return std::strchr("{}[]:,", c) != nullptr; }, '"');
  const std::string_view part = longest_plain_part(text);
  // It may begin within an escape, as `not` does in `\not`.
  std::size_t in_escape = 0;
  for (int byte = 0; byte <= UCHAR_MAX; ++byte) {
    std::string json;
    event::append_json_string(std::string(1, static_cast<char>(byte)), json);
    json.pop_back();
    for (std::size_t at = 2; at < json.size(); ++at) {
      const std::size_t size = std::min(part.size(), json.size() - at);
      if (json.compare(at, size, part, 0, size) == 0) in_escape = std::max(in_escape, size);
    }
  }
  return std::string(part.substr(in_escape));
}

// Keeps the rows in which a field's value is not hidden.
SearchMatcherPtr shown_matcher(const std::shared_ptr<const HiddenFields>& hidden,
                               const std::string& field) {
  return matcher_of([hidden, field](const event::EventBatch& batch, RowMask& mask) {
    const VisibleRows part{mask, hidden.get()};
    if (const event::ColumnPtr* const column = batch.find(field))
      mask = rows_showing(batch, {field, *column}, {&part, 1});
  });
}

std::optional<RowCondition> word_in_visible_fields(
    std::span<const std::string> literals, const std::shared_ptr<const HiddenFields>& hidden) {
  constexpr std::size_t kWordBytesMin = 2;
  std::string word;
  for (const std::string& literal : literals)
    if (std::string part = part_in_one_field(literal); part.size() > word.size())
      word = std::move(part);
  // JSON has a word for the null in a list.
  if (word.size() < kWordBytesMin || std::string_view("null").find(word) != std::string_view::npos)
    return std::nullopt;
  // Reading the whole event of a hit in hidden text would take long enough to confirm a guess.
  const auto is_shown = [hidden](const std::string& field) -> std::optional<RowCondition> {
    const HiddenFields::Effect effect = hidden->effect_on(field);
    if (!belongs_in_raw(field) || effect == HiddenFields::Effect::kAll) return std::nullopt;
    if (effect == HiddenFields::Effect::kNone) return RowCondition();
    RowCondition shown{.test = shown_matcher(hidden, field), .fields = hidden->first_names(field)};
    shown.fields.push_back(field);
    return shown;
  };
  const spl2::SearchExpr search{.kind = spl2::SearchKind::kText,
                                .values = {{.pieces = {word}, .text = word}}};
  return RowCondition{.test = make_matcher(search, 0),
                      .in_fields = is_shown,
                      .literals = {{word}},
                      .deciding_sets = 1};
}

// Of rows with hidden fields, only the names that have a value in `visible`, and their classes. The
// marks of a line would tell about text that the caller cannot see.
event::ColumnPtr visible_names(const event::Column& names, const event::EventBatch& visible,
                               const RowMask& original) {
  const event::NameLists lists(&names, names.size());
  event::LabelColumn shown;
  std::string kept;
  for (std::size_t row = 0; row < visible.rows(); ++row) {
    const auto has_value = [&](std::string_view field) {
      const event::ColumnPtr* const column = visible.find(field);
      return column != nullptr && !(*column)->is_null(row);
    };
    const auto is_shown = [&](std::string_view entry) {
      if (!event::is_mark_entry(entry)) return has_value(entry);
      const event::Mark kind = event::kind_of_mark(entry);
      return event::is_about_field(kind) ? has_value(event::text_of_mark(entry))
                                         : kind == event::Mark::kClasses;
    };
    kept.clear();
    event::for_each_entry(lists.lists[lists.list_of_row[row]], [&](std::string_view entry) {
      if (original.test(row) || is_shown(entry)) kept.append(entry) += event::kAttachedNameEnd;
      if (!original.test(row) && event::is_mark_entry(entry) &&
          event::kind_of_mark(entry) == event::Mark::kClasses)
        event::append_mark(event::Mark::kRebuilt, "", kept);
    });
    shown.append(kept);
  }
  const event::ColumnPtr column = shown.finish();
  return column != nullptr ? column : event::Column::nulls(visible.rows());
}

}  // namespace

HiddenFields::HiddenFields(std::span<const std::string> patterns) {
  for (const std::string& pattern : patterns) {
    patterns_.push_back(pattern);
    if (const auto target = event::alias_target(pattern)) patterns_.emplace_back(*target);
    // The members of an Elasticsearch hit are fields under both names.
    if (pattern.starts_with("_source.")) patterns_.emplace_back(event::name_in_hit(pattern));
    if (std::string path = without_subscripts(pattern); path != pattern)
      patterns_.push_back(std::move(path));
  }
  // Protocols keep an overridden value under a longer name.
  for (const std::string& pattern : std::vector(patterns_)) {
    for (const std::string_view prefix : event::kOverriddenPrefixes)
      patterns_.push_back(std::string(prefix) + pattern);
    patterns_.push_back(pattern + std::string(event::kOverriddenMetadataSuffix) + '*');
    if (field_glob(pattern).matches("tenant"))
      patterns_.emplace_back(event::kOverriddenTenantLabel);
  }
  for (const std::string& pattern : patterns_) globs_.push_back(field_glob(pattern));
  for (const std::string_view prefix : event::kHitPrefixes) {
    const std::string_view document = prefix.substr(0, prefix.size() - 1);
    // Hiding a line or the source does not hide what was parsed from it.
    const bool is_ordinary = holds_lines(document) || document == event::kSource;
    const auto is_below = [&](const std::string& pattern) { return leads_into(pattern, document); };
    if (is_ordinary ? std::ranges::any_of(patterns_, is_below)
                    : effect_by_name(document) != Effect::kNone)
      hit_prefixes_.push_back(prefix);
    hides_spelled_hosts_ |= !is_ordinary && effect_by_name(document) == Effect::kAll;
  }
  for (const std::string& pattern : patterns_) {
    const auto may_spell = std::bind_front(event::may_spell_host, pattern);
    hides_spelled_hosts_ |=
        pattern.contains('*') && (may_spell("") || std::ranges::any_of(hit_prefixes_, may_spell));
  }
  for (const std::string_view field : {event::kHost, event::kSource, std::string_view("level")})
    if (!first_names(field).empty()) copies_.push_back(field);
}

std::vector<std::string> HiddenFields::first_names(std::string_view field) const {
  std::vector<std::string> names;
  if (field == event::kTime || field == event::kIndex) return names;
  std::vector<std::string_view> members = {field};
  while (field.starts_with(event::kLinePrefix)) {
    field.remove_prefix(event::kLinePrefix.size());
    members.push_back(field);
  }
  const auto add_origin = [&](const std::string& name) {
    if (effect_by_name(name) > effect_by_name(field)) names.push_back(name);
  };
  for (const std::string_view name : event::fields_that_fill(field)) {
    add_origin(std::string(name));
    for (const std::string_view prefix : hit_prefixes_)
      add_origin(std::string(prefix).append(name));
  }
  if (field == event::kHost && hides_spelled_hosts_ && effect_by_name(field) != Effect::kAll)
    names.emplace_back(kAnyHostName);
  for (const std::string& path : patterns_) {
    if (field != event::kHost) break;
    const std::size_t member = path.size() - event::name_in_hit(path).size();
    const std::string name = path.substr(0, path.find_first_of(kPathSeparators, member));
    if (event::host_rank_of(event::name_in_hit(name)) != 0) add_origin(name);
  }
  for (const std::string_view prefix : hit_prefixes_)
    for (const std::string_view member : members)
      if (std::string name = std::string(prefix).append(member);
          effect_by_name(name) != Effect::kNone)
        names.push_back(std::move(name));
  return names;
}

HiddenFields::Effect HiddenFields::effect_on(std::string_view field) const {
  if (empty()) return Effect::kNone;
  if (describes_raw(field)) return Effect::kAll;
  if (event::is_spelling_request(field))
    return may_hide_spelling(field) ? Effect::kAll : Effect::kNone;
  if (event::is_label_request(field)) return Effect::kAll;
  if (field == event::kTime || field == event::kIndex || is_scan_column(field))
    return Effect::kNone;
  Effect effect =
      std::max(effect_by_name(field), holds_lines(field) ? Effect::kLinesOnly : Effect::kNone);
  if (!first_names(field).empty()) effect = std::max(effect, Effect::kInHitsOnly);
  if (field.starts_with("_source."))
    effect = std::max(effect, effect_by_name(event::name_in_hit(field)));
  while (field.starts_with(event::kLinePrefix)) {
    field.remove_prefix(event::kLinePrefix.size());
    effect = std::max(effect, effect_by_name(field));
  }
  return effect;
}

bool HiddenFields::may_hide_spelling(std::string_view request) const {
  const auto may_hide = [request](const std::string& pattern) {
    const std::string fixed = pattern.substr(0, pattern.find('*'));
    return event::may_be_spelled_as(fixed, request) ||
           event::may_be_spelled_as(std::string(event::kLinePrefix) + fixed, request);
  };
  const auto is_requested = [request](std::string_view name) {
    return event::is_spelled_as(name, request) ||
           event::is_spelled_as(std::string(event::kLinePrefix).append(name), request);
  };
  const auto may_hide_member = [&](const std::string& pattern) {
    const std::string_view member = event::name_in_hit(pattern);
    if (member != pattern) return may_hide(std::string(member));
    const WildcardPattern glob = field_glob(pattern);
    return std::ranges::any_of(hit_prefixes_, [&](std::string_view prefix) {
      prefix.remove_suffix(1);
      return glob.matches(prefix) || leads_into(pattern, prefix);
    });
  };
  return std::ranges::any_of(patterns_, may_hide) || std::ranges::any_of(copies_, is_requested) ||
         (!hit_prefixes_.empty() && std::ranges::any_of(patterns_, may_hide_member)) ||
         std::ranges::any_of(event::kLineHolders, is_requested) ||
         std::ranges::any_of(event::kExportedLines, is_requested) || is_requested(event::kRaw) ||
         is_requested(event::kAttachedValues) || is_requested(event::kLabelNames);
}

HiddenFields::Effect HiddenFields::effect_by_name(std::string_view field) const {
  const auto is_hidden = [this](std::string_view name) {
    return std::ranges::any_of(globs_,
                               [&](const WildcardPattern& glob) { return glob.matches(name); });
  };
  if (is_hidden(field)) return Effect::kAll;
  for (std::size_t end = field.find_first_of(kPathSeparators); end != std::string_view::npos;
       end = field.find_first_of(kPathSeparators, end + 1))
    if (is_hidden(field.substr(0, end))) return Effect::kAll;
  const auto holds = [&](const std::string& pattern) { return leads_into(pattern, field); };
  return std::ranges::any_of(patterns_, holds) ? Effect::kJsonOnly : Effect::kNone;
}

// Nesting is bounded by the parser.
std::optional<RowCondition> condition_before_hiding(
    const RowCondition& condition, const std::shared_ptr<const HiddenFields>& hidden) {
  using enum RowCondition::Join;
  if (condition.join == kNot) return std::nullopt;
  std::vector<std::optional<RowCondition>> parts;
  for (const RowCondition& part : condition.parts)
    parts.push_back(condition_before_hiding(part, hidden));
  if (condition.subject == event::kRaw)
    for (const auto& literals : condition.literals)
      parts.push_back(word_in_visible_fields(literals, hidden));
  RowCondition joined{.join = condition.join == kAll ? kAll : kAny};
  for (std::optional<RowCondition>& part : parts) {
    if (!part && joined.join == kAny) return std::nullopt;
    if (part) joined.parts.push_back(*std::move(part));
  }
  if (joined.parts.empty()) return std::nullopt;
  return joined;
}

event::EventBatch hide_fields(event::EventBatch batch, std::span<const VisibleRows> parts,
                              bool rebuilds_raw) {
  const event::ColumnPtr* const found = batch.find(event::kLabelNames);
  const event::ColumnPtr names = found != nullptr ? *found : nullptr;
  std::vector<event::Field> fields;
  for (const event::Field& field : batch.fields()) {
    const RowMask shown = rows_showing(batch, field, parts);
    if (!shown.any()) continue;
    fields.push_back(field);
    if (shown.count() < batch.rows()) fields.back().column = with_rows_shown(field.column, shown);
  }
  batch.replace_fields(std::move(fields));
  RowMask original(batch.rows(), false);
  for (const VisibleRows& part : parts)
    if (part.hidden->empty()) original.unite(part.rows);
  if (rebuilds_raw && original.count() < batch.rows())
    batch.set(event::kRaw, rebuilt_raw(batch, original));
  if (names != nullptr) batch.set(event::kLabelNames, visible_names(*names, batch, original));
  return batch;
}

}  // namespace lynxdb::query
