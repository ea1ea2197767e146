// The labels of a stream as Loki's protobuf has them: `{job="web", file="/var/log/a"}`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::protocols::loki {

struct Label {
  std::string name;
  std::string value;

  friend bool operator==(const Label&, const Label&) = default;
};

// By Prometheus's grammar. Text that breaks it is read once more as Vector writes it, with values
// that are not escaped. Nullopt when it is neither, or has more than kLabelsMax labels.
std::optional<std::vector<Label>> read_labels(std::string_view text);

// Loki takes 15.
inline constexpr std::size_t kLabelsMax = 1000;

}  // namespace lynxdb::protocols::loki
