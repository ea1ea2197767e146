#include "query/engine/operators/ranked_rows.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <utility>

#include "data/event/common_fields.h"
#include "query/engine/operators/event_sample.h"
#include "query/engine/operators/field_contrast.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

using ContrastGroup = std::vector<const Contrast*>;

constexpr std::size_t kContrastsMax = 200;

bool has_field(const ContrastGroup& group, const std::string& field) {
  return std::ranges::any_of(group, [&](const Contrast* each) { return each->field == field; });
}

// `contrasts` are sorted by score, and so are the groups.
std::vector<ContrastGroup> groups_of_same_events(const std::vector<Contrast>& contrasts,
                                                 const EventSample& sample) {
  std::vector<EventSample::Occurrences> seen(contrasts.size());
  std::vector<std::size_t> leaders(contrasts.size());
  const auto leader_of = [&](std::size_t i) {
    while (leaders[i] != i) i = leaders[i];
    return i;
  };
  for (std::size_t i = 0; i < contrasts.size(); ++i) {
    leaders[i] = i;
    if (!contrasts[i].is_lead) continue;
    seen[i] = sample.find(contrasts[i].field, event::text(contrasts[i].value));
    for (std::size_t before = 0; before < i; ++before) {
      const auto [first, second] = std::minmax({leader_of(before), leader_of(i)});
      if (first != second && sample.coincide(seen[before], seen[i])) leaders[second] = first;
    }
  }
  std::vector<ContrastGroup> groups(contrasts.size());
  for (std::size_t i = 0; i < contrasts.size(); ++i) groups[leader_of(i)].push_back(&contrasts[i]);
  std::erase_if(groups, [](const ContrastGroup& group) { return group.empty(); });
  return groups;
}

// Values that coincide with nothing join the other such values of their field.
std::vector<ContrastGroup> with_lone_values_by_field(const std::vector<ContrastGroup>& groups) {
  std::vector<ContrastGroup> joined;
  std::map<std::string_view, std::size_t> lone;
  for (const ContrastGroup& group : groups) {
    const Contrast& first = *group.front();
    if (group.size() > 1) {
      joined.push_back(group);
    } else if (const auto found = lone.find(first.field); found != lone.end()) {
      joined[found->second].push_back(&first);
    } else if (first.is_lead || std::ranges::none_of(joined, [&](const ContrastGroup& other) {
                 return has_field(other, first.field);
               })) {
      lone.emplace(first.field, joined.size());
      joined.push_back(group);
    }
  }
  return joined;
}

bool describes_outcome(std::string field) {
  for (char& c : field) c = static_cast<char>(c | ' ');
  return std::ranges::any_of(
      std::array{"template(", "level", "severity", "status", "code", "err", "exc", "stack"},
      [&](const char* word) { return field.find(word) != std::string::npos; });
}

// If nearly all events of one host fail, the host is in the group of the symptoms, and matters
// most.
ContrastGroup with_outcomes_last(const ContrastGroup& group) {
  ContrastGroup ordered;
  for (const bool is_outcome : {false, true})
    for (const Contrast* each : group)
      if (describes_outcome(each->field) == is_outcome) ordered.push_back(each);
  return ordered;
}

class SpotlightRanker {
 public:
  SpotlightRanker(const spl2::FacetsCommand& command, bool is_of_time, Execution& execution)
      : command_(command),
        is_of_time_(is_of_time),
        execution_(execution),
        memory_(execution.memory) {}

  Result<> add(const event::EventBatch& batch, std::size_t row) {
    const auto cell = [&](std::size_t column) { return batch.fields()[column].column->view(row); };
    const ValueView field = cell(0);
    const ValueView value = cell(1);
    if (field.is_null() && !value.is_null()) {
      sample_.add(static_cast<std::size_t>(value.as_int()), cell(5).as_string());
      return charge(sample_bytes_, cell(5).as_string().size());
    }
    const SideCounts sides{.selected = static_cast<double>(cell(4).as_int()),
                           .others = static_cast<double>(cell(3).as_int() - cell(4).as_int())};
    constexpr std::size_t kEntryBytes = 128;
    if (field.is_null()) {
      all_[cell(2).as_int()] += sides;
      return charge(sample_bytes_, kEntryBytes);
    }
    if (field.as_string() != counts_.field) close_field(field.as_string());
    if (counts_.values.size() > command_.max_values) return {};
    const std::int64_t stratum = names_stratum_ ? 0 : cell(2).as_int();
    if (!value.is_null() &&
        (counts_.values.empty() || event::sort_compare(counts_.values.back().first, value) != 0))
      counts_.values.emplace_back(value.to_value(), StratumCounts());
    (value.is_null() ? counts_.with_field : counts_.values.back().second)[stratum] += sides;
    return charge(
        field_bytes_,
        kEntryBytes + (value.type() == event::Type::kString ? value.as_string().size() : 0));
  }

  Result<OperatorPtr> finish() {
    close_field("");
    const SideCounts total = total_of(all_);
    add_hint(total);
    sample_.set_sizes(total.selected, total.others);
    auto out = std::make_unique<RowSpool>(command_.columns(), execution_, "spotlight");
    std::uint64_t rows = 0;
    std::int64_t number = 0;
    for (const ContrastGroup& group :
         with_lone_values_by_field(groups_of_same_events(contrasts_, sample_))) {
      ++number;
      for (const Contrast* each : with_outcomes_last(group)) {
        if (++rows > command_.limit && command_.limit > 0) break;
        TRY(out->add({ValueView::string(each->field), each->value, percent(each->selected),
                      percent(each->others), percent(each->selected - each->others),
                      ValueView::integer(static_cast<std::int64_t>(each->events)),
                      ValueView::integer(number)}));
      }
    }
    return OperatorPtr(std::move(out));
  }

 private:
  static ValueView percent(double share) {
    return ValueView::floating(std::round(share * 1e6) / 1e4);
  }

  Result<> charge(std::size_t& account, std::size_t bytes) {
    account += bytes;
    return memory_.resize(sample_bytes_ + field_bytes_)
               ? Result<>()
               : out_of_memory(execution_.memory, "spotlight");
  }

  void close_field(std::string_view next) {
    if (!counts_.values.empty() && counts_.values.size() <= command_.max_values) {
      const StratumCounts pooled{{0, total_of(all_)}};
      std::ranges::move(contrasts_of(counts_, names_stratum_ ? pooled : all_, is_of_time_),
                        std::back_inserter(contrasts_));
      std::ranges::sort(contrasts_, ranks_before);
      contrasts_.resize(std::min(contrasts_.size(), kContrastsMax));
    }
    counts_ = {.field = std::string(next)};
    field_bytes_ = 0;
    names_stratum_ = next == event::kSource || next == event::kIndex ||
                     next == event::kSourcetype ||
                     std::ranges::count(event::kServiceFields, next) > 0;
  }

  void add_hint(const SideCounts& total) const {
    if (all_.empty() || !contrasts_.empty()) return;
    execution_.hints.add(
        total.selected == 0 ? "spotlight: the condition is true for no event"
        : total.others == 0
            ? "spotlight: the condition is true for all events, so there are no others"
            : "spotlight: no difference is larger than chance would explain");
  }

  const spl2::FacetsCommand& command_;
  const bool is_of_time_;
  Execution& execution_;
  base::MemoryReservation memory_;
  std::size_t sample_bytes_ = 0;
  std::size_t field_bytes_ = 0;
  StratumCounts all_;
  EventSample sample_;
  FieldCounts counts_;
  bool names_stratum_ = false;  // Such a field is constant within each, so they are pooled.
  std::vector<Contrast> contrasts_;
};

}  // namespace

Result<OperatorPtr> ranked_rows(Operator& counts, const spl2::FacetsCommand& command,
                                bool is_of_time, Execution& execution) {
  SpotlightRanker ranker(command, is_of_time, execution);
  while (const std::optional<event::EventBatch> batch = TRY(counts.next()))
    for (std::size_t row = 0; row < batch->rows(); ++row) TRY(ranker.add(*batch, row));
  return ranker.finish();
}

}  // namespace lynxdb::query
