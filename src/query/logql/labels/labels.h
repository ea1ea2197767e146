// The labels of one log line or series, and their form as one string.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::logql {

inline constexpr std::string_view kErrorLabel = "__error__";
inline constexpr std::string_view kErrorDetailsLabel = "__error_details__";

enum class LabelClass : std::uint8_t { kStream, kMetadata, kParsed };

// Borrows its texts.
struct Label {
  std::string_view name;
  std::string_view value;
  LabelClass kind = LabelClass::kStream;
  bool is_derived = false;  // Loki would not have it, so a parsed field takes its place.

  friend bool operator==(const Label&, const Label&) = default;
};

// In any order, with each name once.
using Labels = std::vector<Label>;

// The labels that somebody reads. Nullopt: all of them.
using WantedLabels = std::optional<std::set<std::string, std::less<>>>;

// Null if there is none.
const Label* find_label(const Labels& labels, std::string_view name);
// Empty if there is none.
std::string_view label_value(const Labels& labels, std::string_view name);

// Other characters than ASCII letters, digits and `_` become `_`, and a leading digit gets one.
std::string label_name_of(std::string_view field);

// Sorts `labels` by name, and appends a text that is the same exactly for equal labels. It is UTF-8
// if they are, and empty if there are none. To identify a series, give them all one class first.
void encode_labels(Labels& labels, std::string& out);
// Sorted, and borrowed from `text`. Takes any bytes; nullopt if encode_labels() did not write them.
std::optional<Labels> decode_labels(std::string_view text);

}  // namespace lynxdb::logql
