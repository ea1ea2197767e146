// Status documents for people: tolerant access to their JSON, and readable units.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lynxdb::cli::status {

// A JSON value. Members that are missing or of another type read as empty, so that servers of
// other versions can be shown.
class Json {
 public:
  explicit Json(std::string text = "") : text_(std::move(text)) {}

  Json operator[](std::string_view name) const;
  std::vector<Json> items() const;
  bool exists() const { return !text_.empty() && text_ != "null"; }
  bool is_true() const { return text_ == "true"; }
  double number() const;
  std::string string() const;  // With control characters escaped.
  std::optional<std::int64_t> time_ns() const;

 private:
  std::string text_;
};

std::string readable_bytes(double bytes);      // "1.5 GB"
std::string readable_count(double count);      // "12,345", "12.3M"
std::string readable_seconds(double seconds);  // "45s", "3h 20m"
std::string readable_percent(double percent);  // "25%"

std::string joined(const std::vector<std::string>& parts, std::string_view separator);
// Lines of at most `width` columns, broken at spaces where possible.
std::vector<std::string> wrapped(std::string_view text, std::size_t width);
// At most `width` columns, ending in an ellipsis if it was cut.
std::string clipped(std::string_view text, std::size_t width);

}  // namespace lynxdb::cli::status
