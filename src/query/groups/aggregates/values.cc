// values: the distinct values of a group in sort order. mode: the most frequent value, the smallest
// of several.
#include <algorithm>
#include <utility>

#include "query/execution/interrupted.h"
#include "query/expression/nodes/values.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/value_counts.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

class ValuesStates final : public ValueCountStates {
 public:
  explicit ValuesStates(bool sorts_as_text) : sorts_as_text_(sorts_as_text) {}

  void resize(std::size_t groups) override {
    ValueCountStates::resize(groups);
    cut_.resize(groups);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    ValueCountStates::merge(other, mapping);
    const auto& from = static_cast<const ValuesStates&>(other);
    for (std::size_t g = 0; g < from.cut_.size() && !interrupted(); ++g)
      if (from.cut_[g] != 0) cut_[mapping[g]] = 1;
  }

  using AggregateStates::finish;
  event::ColumnPtr finish(std::span<const std::uint32_t> groups, Hints& hints) const override {
    if (std::ranges::any_of(groups, [this](std::uint32_t group) { return cut_[group] != 0; }))
      hints.add_estimate("values() lacks values: a node that is not upgraded kept only 10,000");
    return finish_lists(groups);
  }

  Value current(std::size_t group) const override {
    std::vector<Value> values = sorted_values(group);
    if (sorts_as_text_) sort_as_text(values);
    return Value::list(std::move(values));
  }

  Result<> check_exact(std::size_t group) const override {
    if (cut_[group] == 0) return {};
    return Error{ErrorCode::kInvalidArgument,
                 "the view kept only 10,000 of the values of a bucket, before the upgrade",
                 "compute values() from the events, or drop the view and create it again"};
  }

  void encode(std::size_t group, std::string& out) const override {
    out.push_back(static_cast<char>(cut_[group]));
    ValueCountStates::encode(group, out);
  }
  Result<> decode_append(std::string_view& bytes) override {
    cut_.push_back(TRY(get_varint(bytes)) != 0 ? 1 : 0);
    return ValueCountStates::decode_append(bytes);
  }

 private:
  const bool sorts_as_text_;
  std::vector<std::uint8_t> cut_;  // Set only by states from before feature level 11.
};

class ModeStates final : public ValueCountStates {
 public:
  Value current(std::size_t group) const override { return most_frequent(group); }
};

}  // namespace

StatesPtr make_values_states(bool sorts_as_text) {
  return std::make_unique<ValuesStates>(sorts_as_text);
}
StatesPtr make_mode_states() { return std::make_unique<ModeStates>(); }

}  // namespace lynxdb::query
