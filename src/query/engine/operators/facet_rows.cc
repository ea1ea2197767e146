#include "query/engine/operators/facet_rows.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <utility>

#include "query/engine/rows/row_spool.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

// Keeps the best values of one field at a time.
class FacetLister {
 public:
  FacetLister(const spl2::FacetsCommand& command, Execution& execution)
      : command_(command), execution_(execution), memory_(execution.memory) {
    std::vector<std::string> names = command.columns();
    names.emplace_back("rank");
    out_ = std::make_unique<RowSpool>(std::move(names), execution, "facets");
  }

  Result<> add(ValueView field, ValueView value, std::int64_t count, std::int64_t selected) {
    if (field.is_null()) {
      all_ = {.count = count, .selected = selected};
    } else if (value.is_null()) {
      TRY(close_field());
      field_ = field.to_value();
      with_field_ = count;
    } else if (++values_ <= command_.max_values) {
      Facet& facet = facets_.emplace_back(Facet{value.to_value(), count, selected, 0, values_});
      facet.weight = command_.condition ? std::abs(difference(facet)) : static_cast<double>(count);
      if (facets_.size() % kBatchRows == 0) TRY(keep_best());
    }
    return {};
  }

  Result<OperatorPtr> finish() {
    TRY(close_field());
    std::optional<std::uint64_t> limit;
    if (command_.condition && command_.limit > 0) limit = command_.limit;
    if (command_.condition && all_.count > 0 && !has_both_sides())
      execution_.hints.add(
          all_.selected == 0
              ? "spotlight: the condition is true for no event; in a comparison, text "
                "needs quotes, as in level=\"ERROR\""
              : "spotlight: the condition is true for all events, so there are no others");
    else if (command_.condition && all_.count > 0 && !has_difference_)
      execution_.hints.add("spotlight: no other field distinguishes these events from the rest");
    return make_transform_operator(
        make_sort(std::move(out_), {{"rank", false, {}}}, limit, execution_),
        {make_fields({.remove = true, .fields = {{"rank", false, {}}}})}, execution_);
  }

 private:
  struct Facet {
    event::Value value{};
    std::int64_t count = 0;
    std::int64_t selected = 0;
    double weight = 0;
    std::uint64_t place = 0;
  };

  bool has_both_sides() const { return all_.selected > 0 && all_.selected < all_.count; }

  static ValueView percent(std::int64_t part, std::int64_t all) {
    return ValueView::floating(100 * static_cast<double>(part) / static_cast<double>(all));
  }

  // As one fraction, so that equal differences are equal floats.
  double difference(const Facet& facet) const {
    if (!has_both_sides()) return 0;
    const __int128 selected = all_.selected;
    const __int128 others = all_.count - all_.selected;
    return 100 *
           static_cast<double>(facet.selected * others -
                               (facet.count - facet.selected) * selected) /
           static_cast<double>(selected * others);
  }

  void sort_facets() {
    std::ranges::sort(facets_, {},
                      [](const Facet& facet) { return std::pair(-facet.weight, facet.place); });
    if (command_.limit > 0 && facets_.size() > command_.limit) facets_.resize(command_.limit);
  }

  Result<> keep_best() {
    if (command_.limit > 0 && facets_.size() > 2 * command_.limit) sort_facets();
    std::size_t bytes = 0;
    for (const Facet& facet : facets_) bytes += sizeof(Facet) + facet.value.as_string().size();
    return memory_.resize(bytes) ? Result<>() : out_of_memory(execution_.memory, "facets");
  }

  // A message without values is its own template, and is listed once. Fields of messages sort
  // before those of templates.
  void drop_repeated_messages() {
    const std::string field(field_.as_string());
    if (std::ranges::count(message_fields_, field) > 0)
      for (const Facet& facet : facets_)
        messages_.emplace(template_facet(field), facet.value.as_string());
    std::erase_if(facets_, [&](const Facet& facet) {
      return messages_.contains({field, std::string(facet.value.as_string())});
    });
  }

  Result<> close_field() {
    constexpr std::array kBuiltIn = {event::kTime,       event::kRaw,   event::kId,  event::kSource,
                                     event::kSourcetype, event::kIndex, event::kHost};
    if (std::exchange(values_, 0) > command_.max_values) facets_ = {{.count = with_field_}};
    sort_facets();
    const auto rank =
        ValueView::integer(std::ranges::find(kBuiltIn, field_.as_string()) - kBuiltIn.begin());
    if (command_.has_templates) drop_repeated_messages();
    for (const Facet& facet : facets_) {
      if (!command_.condition)
        TRY(out_->add({field_, facet.value, ValueView::integer(facet.count),
                       percent(facet.count, all_.count), rank}));
      else if (facet.weight > 0)
        TRY(out_->add({field_, facet.value, percent(facet.selected, all_.selected),
                       percent(facet.count - facet.selected, all_.count - all_.selected),
                       ValueView::floating(difference(facet)),
                       ValueView::floating(-facet.weight)}));
    }
    has_difference_ = has_difference_ || (!facets_.empty() && facets_.front().weight > 0);
    facets_.clear();
    return {};
  }

  const spl2::FacetsCommand& command_;
  Execution& execution_;
  base::MemoryReservation memory_;
  std::unique_ptr<RowSpool> out_;
  Facet all_;
  bool has_difference_ = false;
  event::Value field_;
  std::int64_t with_field_ = 0;
  std::uint64_t values_ = 0;
  std::vector<Facet> facets_;
  const std::vector<std::string> message_fields_ = spl2::PatternsCommand().text_fields();
  std::set<std::pair<std::string, std::string>> messages_;  // That were listed.
};

}  // namespace

Result<OperatorPtr> facet_rows(Operator& counts, const spl2::FacetsCommand& command,
                               Execution& execution) {
  FacetLister lister(command, execution);
  while (const std::optional<event::EventBatch> batch = TRY(counts.next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const auto cell = [&](std::size_t column) {
        return batch->fields()[column].column->view(row);
      };
      TRY(lister.add(cell(0), cell(1), cell(2).as_int(), cell(3).as_int()));
    }
  }
  return lister.finish();
}

}  // namespace lynxdb::query
