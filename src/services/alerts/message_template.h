// The templates of labels and annotations: Go's syntax, with Prometheus' data and functions.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::alerts {

using Labels = std::map<std::string, std::string>;

// What the rule's query gives for an alert.
enum class TemplateData : std::uint8_t {
  kRow,     // SPL2: there is `$row`, names may have dots, and `$value` is printed as in the row.
  kSeries,  // LogQL: exactly as in Prometheus.
};

struct Template {
  struct Read {
    enum class Source : std::uint8_t { kLabel, kRow, kValue };
    Source source = Source::kValue;
    std::string name{};      // Of a label or column. Empty if a label is chosen while rendering.
    bool is_copied = false;  // The result is taken to tell the values apart.
  };

  std::string text{};  // As written.
  std::vector<Read> reads{};
  // Null if `text` has no action.
  std::function<std::string(const Labels& labels, const Labels& row, std::string_view value)>
      program{};
};

// `reads` has every column that the template can see.
// Errors: kInvalidArgument, naming the action, function, variable or field that is wrong.
Result<Template> parse_template(std::string_view text, TemplateData data = TemplateData::kRow);

// Values are inserted as they are and never expanded again. The work is bounded, and the result has
// at most 2 KB. As in Prometheus, a template that fails gives the text of its error.
std::string render(const Template& message, const Labels& labels, const Labels& row,
                   std::string_view value);

// Cuts at a character boundary and appends an ellipsis if `text` is longer than `bytes_max`.
std::string shortened(std::string_view text, std::size_t bytes_max);

}  // namespace lynxdb::alerts
