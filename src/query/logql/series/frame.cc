#include "query/logql/series/frame.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace lynxdb::logql {

std::uint32_t LabelSets::number_of(std::string labels) {
  // Also covers the tables by series that operators keep while they run.
  constexpr std::size_t kBytesPerSet = 192;
  const auto [found, is_new] = numbers_.try_emplace(std::move(labels), size());
  if (is_new) {
    texts_.push_back(&found->first);
    bytes_ += found->first.size() + kBytesPerSet;
  }
  return found->second;
}

Result<> Frame::settle(std::size_t extra_bytes) {
  const std::size_t bytes = series_.memory_bytes() + steps_.size() * sizeof(std::vector<Sample>) +
                            2 * samples_ * sizeof(Sample) + extra_bytes;
  if (!memory_.resize(bytes))
    return Error{ErrorCode::kOutOfBudget, "the series exceed the query's memory"};
  return limits_->check_cancelled();
}

Result<std::vector<std::uint32_t>> Frame::map_series(const std::function<void(Labels&)>& rewrite,
                                                     Frame& to) const {
  std::vector<std::uint32_t> numbers;
  numbers.reserve(series_.size());
  for (std::uint32_t series = 0; series < series_.size(); ++series) {
    Labels labels = labels_of_series(series_[series]);
    rewrite(labels);
    numbers.push_back(to.series_.number_of(series_of_labels(std::move(labels))));
    TRY(to.settle());
  }
  return numbers;
}

Labels labels_of_series(std::string_view encoded) {
  return decode_labels(encoded).value_or(Labels());
}

std::string series_of_labels(Labels labels) {
  std::string encoded;
  encode_labels(labels, encoded);
  return encoded;
}

bool precedes_by_labels(const Labels& a, const Labels& b) {
  return std::ranges::lexicographical_compare(a, b, [](const Label& x, const Label& y) {
    return std::tie(x.name, x.value) < std::tie(y.name, y.value);
  });
}

void apply_grouping(const Grouping& grouping, Labels& labels) {
  std::erase_if(labels, [&](const Label& label) {
    const bool is_named = std::ranges::find(grouping.labels, label.name) != grouping.labels.end();
    return is_named == grouping.is_without;
  });
}

void set_series_label(Labels& labels, std::string_view name, std::string_view value) {
  std::erase_if(labels, [&](const Label& label) { return label.name == name; });
  if (!value.empty()) labels.push_back({name, value});
}

}  // namespace lynxdb::logql
