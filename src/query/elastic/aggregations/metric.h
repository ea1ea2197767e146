// Aggregations that make figures of a bucket's events.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/json_writer.h"
#include "query/elastic/json.h"
#include "query/elastic/query/fields.h"

namespace lynxdb::elastic {

// Of the aggregates of a bucket; all are null in one without events.
using Cells = std::span<const event::Value>;

struct Metric {
  enum class Kind : std::uint8_t { kValue, kCount, kStats, kExtendedStats, kPercentiles };

  std::string name;
  std::string type;  // As `typed_keys` shows it.
  Kind kind = Kind::kValue;
  std::vector<std::string> aggregates{};  // In SPL2.
  std::size_t first_cell = 0;
  std::vector<double> percents{};
  double sigma = 2;
  bool is_keyed = true;

  static bool is_type(std::string_view type);
  // `body`: {"field": "ms"} under the name of its type. Errors: kInvalidArgument.
  static Result<Metric> read(const std::string& name, const Json& body);

  // `part`: "" for the only one, "avg", "95". Both for ordering buckets.
  bool has_figure(std::string_view part) const;
  std::optional<double> figure(std::string_view part, Cells cells) const;

  void write(event::JsonWriter& out, Cells cells) const;
};

// The values of fields in the events that come first by another.
struct TopMetrics {
  static constexpr std::uint64_t kSizeMax = 10;

  std::string name;
  std::vector<std::string> field_names;
  std::vector<std::string> expressions;  // What is sorted by, then the fields.
  bool is_descending = false;
  std::uint64_t size = 1;

  static Result<TopMetrics> read(const std::string& name, const Json& body);

  using Row = std::vector<event::Value>;  // As `expressions`.
  // In `number_columns`, what is no number is written as null.
  void write(event::JsonWriter& out, std::span<const Row> rows,
             const std::set<std::size_t>& number_columns) const;
};

}  // namespace lynxdb::elastic
