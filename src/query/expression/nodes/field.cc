#include "query/expression/nodes/field.h"

#include <charconv>
#include <optional>
#include <utility>

#include "data/event/label_fields.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/json_path.h"
#include "query/expression/nodes/level.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

// "a.b.c" as field `a.b` and path `c`, then field `a` and path `b.c`: longest field first.
struct Split {
  std::string_view field;
  std::string_view path;
};

std::vector<Split> splits_of(std::string_view name) {
  // Deeper paths end at JSON that no event nests so deep.
  constexpr std::size_t kSplitsMax = 64;
  std::vector<Split> splits;
  for (std::size_t at = name.size(); at-- > 1 && splits.size() < kSplitsMax;) {
    if (name[at] != '.' && name[at] != '[') continue;
    const std::string_view path = name.substr(name[at] == '.' ? at + 1 : at);
    if (!path.empty() && name[at - 1] != '.') splits.push_back({name.substr(0, at), path});
  }
  return splits;
}

// Rows whose value is still unknown take it from `source`.
class Candidates {
 public:
  explicit Candidates(std::size_t rows) : choice_(rows, kNoSource), missing_(rows) {}

  bool complete() const { return missing_ == 0 || sources_.size() == kNoSource; }
  bool missing(std::size_t row) const { return choice_[row] == kNoSource; }

  void add(ColumnPtr source) {
    const std::size_t taken =
        choose_where(source->null_flags(), 0, static_cast<std::uint8_t>(sources_.size()), choice_);
    missing_ -= taken;
    if (taken > 0) sources_.push_back(std::move(source));
  }

  ColumnPtr result() const {
    if (sources_.empty()) return Column::nulls(choice_.size());
    if (sources_.size() == 1) return sources_.front();
    return choose(sources_, choice_);
  }

 private:
  std::vector<ColumnPtr> sources_;
  std::vector<std::uint8_t> choice_;
  std::size_t missing_;
};

// `candidates`: if given, only the rows that it still misses are looked at.
ColumnPtr extract_path(const ColumnPtr& texts, const JsonPath& path, const Candidates* candidates) {
  if (texts->kind() == Kind::kDictionary && candidates != nullptr)
    return map_dictionary(
        texts, [&](const ColumnPtr& entries) { return extract_path(entries, path, nullptr); });
  event::ColumnBuilder builder;
  for (std::size_t row = 0; row < texts->size(); ++row) {
    const bool is_wanted = candidates == nullptr || candidates->missing(row);
    const ValueView json = is_wanted ? single(texts->view(row)) : ValueView();
    if (json.type() == Type::kString)
      builder.append(path.extract(json.as_string()));
    else
      builder.append_null();
  }
  return builder.finish();
}

bool may_hold_text(Kind kind) {
  return kind == Kind::kString || kind == Kind::kDictionary || kind == Kind::kMixed ||
         kind == Kind::kList;
}

void add_paths(const EventBatch& batch, std::string_view name, Candidates& candidates) {
  for (const Split& split : splits_of(name)) {
    if (candidates.complete()) return;
    const ColumnPtr* column = batch.find(split.field);
    if (column == nullptr)
      if (const auto target = event::alias_target(split.field)) column = batch.find(*target);
    if (column == nullptr || !may_hold_text((*column)->kind())) continue;
    if (const std::optional<JsonPath> path = JsonPath::parse(split.path))
      candidates.add(extract_path(*column, *path, &candidates));
  }
}

// Splunk's `items{}.sku` is the path `items.sku`, and `items{0}.sku` is `items[0].sku`. Empty for
// a name without such braces.
std::string array_path_of(std::string_view name) {
  if (name.find('{') == std::string_view::npos) return {};
  std::string path;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const std::size_t close = name[at] == '{' ? name.find_first_not_of("0123456789", at + 1) : at;
    if (name[at] != '{') {
      path += name[at];
      continue;
    }
    if (close == std::string_view::npos || name[close] != '}') return {};
    if (close > at + 1) path.append("[").append(name.substr(at + 1, close - at - 1)).append("]");
    at = close;
  }
  return path;
}

// `tags{1}` of a field that is a list, not JSON text.
ColumnPtr list_elements(const EventBatch& batch, std::string_view path) {
  const std::size_t open = path.rfind('[');
  const ColumnPtr* lists = path.ends_with(']') ? batch.find(path.substr(0, open)) : nullptr;
  std::size_t index = 0;
  if (lists == nullptr ||
      std::from_chars(path.data() + open + 1, path.data() + path.size(), index).ec != std::errc())
    return Column::nulls(batch.rows());
  event::ColumnBuilder builder;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const ValueView list = (*lists)->view(row);
    builder.append(list.type() == Type::kList && index < list.list_size() ? list.list_at(index)
                                                                          : ValueView());
  }
  return builder.finish();
}

// A column that a command made has its nulls; of events, those without the field get theirs.
ColumnPtr resolve_level(const EventBatch& batch, const ColumnPtr* own) {
  if (own == nullptr) return derive_level(batch);
  if (batch.ordered()) return *own;
  Candidates candidates(batch.rows());
  candidates.add(*own);
  candidates.add(derive_level(batch));
  return candidates.result();
}

// The same, but a null that `eval` or `rex` made stays too, as it did before these were computed.
ColumnPtr resolve_computed(const EventBatch& batch, std::string_view name) {
  const std::optional<std::size_t> place = batch.index_of(name);
  if (!place) return compute_field(batch, name);
  const event::Field& own = batch.fields()[*place];
  if (batch.ordered() || (own.named && own.unnamed_rows == nullptr)) return own.column;
  std::vector<std::uint8_t> choice(batch.rows());
  for (std::size_t row = 0; row < choice.size(); ++row)
    choice[row] = own.column->is_null(row) && !own.prints_null(row) ? 1 : 0;
  return choose(std::vector{own.column, compute_field(batch, name)}, choice);
}

}  // namespace

ColumnPtr resolve_field(const EventBatch& batch, std::string_view name) {
  if (event::is_spelling_request(name)) return event::spelled_values(batch, name);
  if (name == kTenantUnattached) return compute_tenant_unattached(batch);
  const ColumnPtr* exact = batch.find(name);
  if (exact != nullptr && !(*exact)->has_nulls()) return *exact;
  if (name == kLevelField) return resolve_level(batch, exact);
  if (is_computed_field(name)) return resolve_computed(batch, name);
  if (const std::string path = array_path_of(name); !path.empty()) {
    Candidates candidates(batch.rows());
    if (exact != nullptr) candidates.add(*exact);
    if (!is_computed_field(path))
      candidates.add(resolve_field(batch, path));
    else if (const ColumnPtr* own = batch.find(path))
      candidates.add(*own);
    if (path.ends_with(']') && name.ends_with('}')) candidates.add(list_elements(batch, path));
    return candidates.result();
  }
  const std::optional<std::string_view> target = event::alias_target(name);
  const ColumnPtr* aliased = target ? batch.find(*target) : nullptr;
  const bool may_be_path = name.find_first_of(".[") != std::string_view::npos;
  if (aliased == nullptr && !may_be_path)
    return exact != nullptr ? *exact : Column::nulls(batch.rows());

  Candidates candidates(batch.rows());
  if (exact != nullptr) candidates.add(*exact);
  if (aliased != nullptr) candidates.add(*aliased);
  if (may_be_path) add_paths(batch, name, candidates);
  return candidates.result();
}

std::vector<std::string> stored_fields_of(std::string_view name) {
  constexpr std::size_t kCallBytesMax = 1024;
  std::vector<std::string> fields{std::string(name)};
  // The text of a long call is no path, and splitting it would take megabytes.
  if (name.size() > kCallBytesMax && name.ends_with(')')) return fields;
  if (const std::string path = array_path_of(name); !path.empty()) {
    if (is_computed_field(path)) return {std::string(name), path};
    fields.append_range(stored_fields_of(path));
    return fields;
  }
  if (const auto target = event::alias_target(name)) fields.emplace_back(*target);
  if (name == kTenantUnattached) fields.emplace_back(event::kLabelNames);
  if (name == kLevelField) fields.append_range(level_fields());
  if (is_computed_field(name)) fields.append_range(computed_from(name));
  for (const Split& split : splits_of(name)) {
    fields.emplace_back(split.field);
    if (const auto target = event::alias_target(split.field)) fields.emplace_back(*target);
  }
  return fields;
}

}  // namespace lynxdb::query
