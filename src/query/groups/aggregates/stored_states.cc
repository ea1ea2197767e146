#include "query/groups/aggregates/stored_states.h"

#include <string_view>
#include <utility>
#include <vector>

#include "query/execution/interrupted.h"
#include "query/groups/aggregates/makers.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kStateFieldPrefix = "_state#";
// Decoded states can be hundreds of times larger than stored ones.
constexpr std::size_t kStatesDecodedAtOnce = 256;

class MergingStates final : public AggregateStates {
 public:
  explicit MergingStates(spl2::Aggregate plain)
      : plain_(std::move(plain)), states_(make_states(plain_)) {}

  void update(std::span<const std::uint32_t> groups, const event::Column* argument,
              const RowOrigin& origin) override {
    for (std::size_t row = 0; row < groups.size() && !is_damaged_;) {
      const StatesPtr decoded = make_states(plain_);
      std::vector<std::uint32_t> mapping;
      for (; row < groups.size() && mapping.size() < kStatesDecodedAtOnce; ++row) {
        const event::ValueView value = argument->view(origin.first + row);
        if (value.type() != event::Type::kString) continue;
        std::string_view bytes = value.as_string();
        is_damaged_ = !decoded->decode_append(bytes);
        if (is_damaged_) return;
        mapping.push_back(groups[row]);
      }
      states_->merge(*decoded, mapping);
    }
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const MergingStates&>(other);
    is_damaged_ = is_damaged_ || from.is_damaged_;
    states_->merge(*from.states_, mapping);
  }

  using AggregateStates::finish;
  event::ColumnPtr finish(std::span<const std::uint32_t> groups, Hints& hints) const override {
    for (const std::uint32_t group : groups)
      if (const Result<> exact = states_->check_exact(group); !exact && fail_query(exact.error()))
        return event::Column::nulls(groups.size());
    if (!is_damaged_) return states_->finish(groups, hints);
    hints.add("'" + plain_.output + "' is empty, because its input is not a view's stored state");
    return event::Column::nulls(groups.size());
  }

  void resize(std::size_t groups) override { states_->resize(groups); }
  event::Value current(std::size_t group) const override { return states_->current(group); }
  void hint_at_estimates(std::span<const std::uint32_t> groups, Hints& hints) const override {
    states_->hint_at_estimates(groups, hints);
  }
  void encode(std::size_t group, std::string& out) const override { states_->encode(group, out); }
  Result<> decode_append(std::string_view& bytes) override { return states_->decode_append(bytes); }
  std::size_t groups() const override { return states_->groups(); }
  std::size_t memory_bytes() const override { return states_->memory_bytes(); }

 private:
  const spl2::Aggregate plain_;
  const StatesPtr states_;
  bool is_damaged_ = false;
};

std::string_view state_family(const spl2::Aggregate& aggregate) {
  return aggregate.function.starts_with("per_") ? "sum" : std::string_view(aggregate.function);
}

}  // namespace

std::string state_field(std::size_t column) {
  return std::string(kStateFieldPrefix) + std::to_string(column);
}

// No parsed field has a literal, so a query cannot pass its own text off as a state.
spl2::Aggregate over_stored_states(spl2::Aggregate aggregate, std::size_t column) {
  aggregate.argument = std::make_shared<const spl2::Expr>(
      spl2::Expr{.kind = spl2::ExprKind::kField, .name = state_field(column), .literal = true});
  return aggregate;
}

bool reads_stored_states(const spl2::Aggregate& aggregate) {
  return aggregate.argument != nullptr && aggregate.argument->kind == spl2::ExprKind::kField &&
         std::holds_alternative<bool>(aggregate.argument->literal) &&
         aggregate.argument->name.starts_with(kStateFieldPrefix);
}

bool have_same_states(const spl2::Aggregate& a, const spl2::Aggregate& b) {
  if (state_family(a) != state_family(b) || a.counts_condition != b.counts_condition) return false;
  if (a.argument == nullptr || b.argument == nullptr) return a.argument == b.argument;
  return spl2::to_text(*a.argument) == spl2::to_text(*b.argument);
}

StatesPtr make_merging_states(const spl2::Aggregate& aggregate) {
  spl2::Aggregate plain = aggregate;
  plain.argument = nullptr;
  return std::make_unique<MergingStates>(std::move(plain));
}

}  // namespace lynxdb::query
