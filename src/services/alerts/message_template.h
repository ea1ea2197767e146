// The subset of Prometheus' templates that labels and annotations may use.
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

struct Template {
  struct Part {
    enum class Source : std::uint8_t { kText, kLabel, kRow, kValue };
    Source source = Source::kText;
    std::string text{};  // The literal text, or the name of a label or column.
    bool humanizes = false;
  };

  std::string text{};  // As written.
  std::vector<Part> parts{};
  // Set by parse_prometheus_template(). `parts` then only says what it reads.
  std::function<std::string(const Labels& labels, std::string_view value)> program{};
};

// Errors: kInvalidArgument, naming the unsupported expression.
Result<Template> parse_template(std::string_view text);

// Values are inserted as they are and never expanded again. The result has at most 2 KB.
std::string render(const Template& message, const Labels& labels, const Labels& row,
                   std::string_view value);

// Cuts at a character boundary and appends an ellipsis if `text` is longer than `bytes_max`.
std::string shortened(std::string_view text, std::size_t bytes_max);

}  // namespace lynxdb::alerts
