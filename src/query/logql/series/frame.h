// The series of a subexpression, held step by step, since every operator works on one step at a
// time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "platform/base/memory_budget.h"
#include "platform/base/result.h"
#include "query/logql/labels/labels.h"
#include "query/logql/series/evaluate.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

// Numbers distinct label sets, from 0.
class LabelSets {
 public:
  LabelSets() = default;
  LabelSets(LabelSets&&) = default;  // A copy would point into the original.
  LabelSets& operator=(LabelSets&&) = default;

  std::uint32_t number_of(std::string labels);
  const std::string& operator[](std::uint32_t number) const { return *texts_[number]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(texts_.size()); }
  std::size_t memory_bytes() const { return bytes_; }

 private:
  std::unordered_map<std::string, std::uint32_t> numbers_;
  std::vector<const std::string*> texts_;
  std::size_t bytes_ = 0;
};

struct Sample {
  std::uint32_t series = 0;
  double value = 0;
};

// label_replace can give a step several samples of one series.
class Frame {
 public:
  Frame(std::size_t steps, const EvaluationLimits& limits)
      : steps_(steps), limits_(&limits), memory_(limits.memory) {}

  Frame empty_like() const { return {steps_.size(), *limits_}; }

  std::size_t step_count() const { return steps_.size(); }
  const std::vector<Sample>& at(std::size_t step) const { return steps_[step]; }
  LabelSets& series() { return series_; }
  const LabelSets& series() const { return series_; }

  void add(std::size_t step, std::uint32_t series, double value) {
    steps_[step].push_back({series, value});
    ++samples_;
  }
  // Charges what was added, plus `extra_bytes` until the next call, and polls for cancellation.
  Result<> settle(std::size_t extra_bytes = 0);

  // For each series, the number in `to` of the labels that `rewrite` makes of its own.
  Result<std::vector<std::uint32_t>> map_series(const std::function<void(Labels&)>& rewrite,
                                                Frame& to) const;

 private:
  LabelSets series_;
  std::vector<std::vector<Sample>> steps_;
  std::size_t samples_ = 0;
  const EvaluationLimits* limits_;
  base::MemoryReservation memory_;
};

// Of a text that encode_labels() wrote.
Labels labels_of_series(std::string_view encoded);
std::string series_of_labels(Labels labels);
// Whether `a` sorts before `b`, by names and values.
bool precedes_by_labels(const Labels& a, const Labels& b);

// Leaves the labels that `by`, `without`, `on` or `ignoring` asks for.
void apply_grouping(const Grouping& grouping, Labels& labels);
// An empty value removes the label.
void set_series_label(Labels& labels, std::string_view name, std::string_view value);

}  // namespace lynxdb::logql
