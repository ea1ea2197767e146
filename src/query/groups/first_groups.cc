#include "query/groups/first_groups.h"

#include <algorithm>
#include <optional>

#include "platform/base/shortcuts.h"
#include "query/execution/interrupted.h"
#include "query/expression/nodes/field.h"
#include "query/groups/keys/sortable.h"
#include "query/groups/passing_groups.h"

namespace lynxdb::query {
namespace {

// With fewer groups, running the steps twice costs more than it saves.
constexpr std::size_t kSteppedGroupsMin = 256;

// Column by column, groups are found to be among the first, or not, or to stand level.
class FirstChoice {
 public:
  FirstChoice(std::vector<std::uint32_t> groups, std::size_t wanted)
      : level_(std::move(groups)), wanted_(wanted) {}

  bool is_decided() const { return level_.size() <= wanted_; }
  // Those among which the next column decides.
  std::span<const std::uint32_t> level() const { return level_; }

  // value_of(i): of level()[i]. order(a, b): below 0 if a comes first, 0 if they stand level.
  template <typename ValueOf, typename Order>
  void decide(ValueOf&& value_of, Order&& order) {
    using Value = decltype(value_of(0));
    std::optional<Value> border;  // No group behind it is among the first.
    std::vector<std::pair<Value, std::uint32_t>> before;
    std::size_t at_border = 0;  // At the front of level_, which has been read that far.
    const auto move_border = [&] {
      const auto last = before.begin() + static_cast<std::ptrdiff_t>(wanted_ - 1);
      std::nth_element(before.begin(), last, before.end(),
                       [&](const auto& a, const auto& b) { return order(a.first, b.first) < 0; });
      border = last->first;
      at_border = 0;
      std::erase_if(before, [&](const auto& held) {
        const int place = order(held.first, *border);
        if (place == 0) level_[at_border++] = held.second;
        return place >= 0;
      });
    };
    for (std::size_t i = 0; i < level_.size(); ++i) {
      if (i % kBatchRows == 0 && interrupted_now()) return level_.clear();
      const Value value = value_of(i);
      const int place = border ? order(value, *border) : -1;
      if (place == 0) level_[at_border++] = level_[i];
      if (place >= 0) continue;
      before.emplace_back(value, level_[i]);
      if (before.size() >= 2 * wanted_) move_border();
    }
    if (before.size() >= wanted_) move_border();
    for (const auto& held : before) chosen_.push_back(held.second);
    wanted_ -= before.size();
    level_.resize(at_border);
  }

  std::vector<std::uint32_t> groups() && {
    chosen_.insert(chosen_.end(), level_.begin(), level_.end());
    return std::move(chosen_);
  }

 private:
  std::vector<std::uint32_t> chosen_;
  std::vector<std::uint32_t> level_;
  std::size_t wanted_;  // Of level_; at least 1.
};

template <typename T>
void decide_by_numbers(std::span<const T> values, bool descending, FirstChoice& choice) {
  choice.decide([&](std::size_t i) { return values[i]; },
                [&](T a, T b) { return a == b                  ? 0
                                       : (a < b) != descending ? -1
                                                               : 1; });
}

template <typename ValueOf>
void decide_by_values(ValueOf&& value_of, bool descending, FirstChoice& choice) {
  choice.decide([&](std::size_t i) { return Sortable(value_of(i)); },
                [&](const Sortable& a, const Sortable& b) {
                  return descending ? compare(b, a) : compare(a, b);
                });
}

void decide_by_key(const GroupTable& table, std::size_t key, bool descending, FirstChoice& choice) {
  std::string scratch;
  decide_by_values([&](std::size_t i) { return table.value(key, choice.level()[i], scratch); },
                   descending, choice);
}

// `column`: a row for each of choice.level(), without lists.
void decide_by_rows(const event::ColumnPtr& column, bool descending, FirstChoice& choice) {
  if (column->kind() == event::Kind::kInt && !column->has_nulls())
    return decide_by_numbers(column->int_values(), descending, choice);
  if (column->kind() == event::Kind::kFloat && !column->has_nulls())
    return decide_by_numbers(column->float_values(), descending, choice);
  decide_by_values([&](std::size_t i) { return column->view(i); }, descending, choice);
}

// Where a column is null, a sort reads its alias, or what the name leads to within another one.
bool may_read_other_column(const AggregationSpec& spec, const std::string& name) {
  return std::ranges::any_of(stored_fields_of(name), [&](const std::string& field) {
    const auto makes = [&](const auto& call) { return call.aggregate.output == field; };
    return field != name &&
           (std::ranges::any_of(spec.calls, makes) ||
            std::ranges::count(spec.keys, field, &AggregationSpec::Key::output) > 0);
  });
}

// False when the order of that column is not known here.
bool decide_by_column(const GroupSet& groups, const FirstRows::By& by, FirstChoice& choice) {
  const AggregationSpec& spec = groups.spec();
  if (by.column.empty() || may_read_other_column(spec, by.column)) return false;
  for (std::size_t k = 0; k < spec.keys.size(); ++k) {
    if (spec.keys[k].output != by.column) continue;
    decide_by_key(groups.table(), k, by.descending, choice);
    return true;
  }
  for (std::size_t i = 0; i < spec.calls.size(); ++i) {
    const spl2::Aggregate& aggregate = spec.calls[i].aggregate;
    if (aggregate.output != by.column) continue;
    if (aggregate.function == "values" || aggregate.function == "list") return false;
    Hints unused;
    decide_by_rows(groups.states(i).finish(choice.level(), unused), by.descending, choice);
    return true;
  }
  return false;
}

// Rows come as GroupTable::sorted has them: where keys sort as equal, their texts decide.
void decide_by_order_of_rows(const GroupTable& table, FirstChoice& choice) {
  for (std::size_t k = 0; k < table.keys() && !choice.is_decided(); ++k) {
    decide_by_key(table, k, false, choice);
    const std::span<const std::uint32_t> level = choice.level();
    const auto differs = [&](std::uint32_t g) {
      return table.code(k, g) != table.code(k, level[0]);
    };
    if (std::ranges::any_of(level, differs)) return;
  }
}

// False when the order of the key at that place is not known here.
bool decide_by_steps(const PassingGroups& passing, std::size_t key, const FirstRows::By& by,
                     FirstChoice& choice) {
  if (by.column.empty() || event::holds_lists(passing.order[key])) return false;
  std::vector<std::uint32_t> row_of(passing.groups.back() + std::size_t{1});
  for (std::uint32_t row = 0; row < passing.groups.size(); ++row) row_of[passing.groups[row]] = row;
  std::vector<std::uint32_t> rows(choice.level().size());
  std::ranges::transform(choice.level(), rows.begin(), [&](auto group) { return row_of[group]; });
  decide_by_rows(event::take(passing.order[key], rows), by.descending, choice);
  return true;
}

}  // namespace

std::vector<std::uint32_t> first_groups(const GroupSet& groups, Execution& execution) {
  const std::optional<FirstRows>& first = groups.spec().first_rows;
  if (!first) return row_numbers(groups.size());
  if (first->count == 0) return {};
  std::optional<PassingGroups> passing;
  if (!first->steps.empty()) {
    if (groups.size() >= base::threshold_of(base::Shortcut::kFirstGroups, kSteppedGroupsMin))
      passing = passing_groups(groups, *first, execution);
    if (!passing) return row_numbers(groups.size());
  }
  FirstChoice choice(passing ? passing->groups : row_numbers(groups.size()), first->count);
  bool is_known = true;
  for (std::size_t i = 0; i < first->order.size() && is_known && !choice.is_decided(); ++i)
    is_known = passing ? decide_by_steps(*passing, i, first->order[i], choice)
                       : decide_by_column(groups, first->order[i], choice);
  if (is_known && groups.spec().keys_by_text == 0) decide_by_order_of_rows(groups.table(), choice);
  std::vector<std::uint32_t> chosen = std::move(choice).groups();
  if (chosen.size() < groups.size()) base::note_taken(base::Shortcut::kFirstGroups);
  return chosen;
}

}  // namespace lynxdb::query
