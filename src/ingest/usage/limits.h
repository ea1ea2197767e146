// The limits that definitions set on indexes and API keys.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::usage {

// What a limit applies to.
struct Subject {
  enum class Kind : std::uint8_t { kIndex, kKey };

  Kind kind = Kind::kIndex;
  std::string name{};

  friend std::strong_ordering operator<=>(const Subject&, const Subject&) = default;
};

// "index" or "key".
std::string_view to_string(Subject::Kind kind);

// 0: unlimited.
struct Limit {
  std::uint64_t bytes_per_second = 0;
  std::uint64_t daily_bytes = 0;
  std::uint64_t queries = 0;
  bool drops = false;  // over_limit: drop

  bool limits_ingest() const { return bytes_per_second > 0 || daily_bytes > 0; }
};

// One definition. What it leaves out comes from a less specific one.
struct LimitSettings {
  std::optional<std::uint64_t> bytes_per_second{};
  std::optional<std::uint64_t> daily_bytes{};
  std::optional<std::uint64_t> queries{};
  std::optional<bool> drops{};

  bool is_empty() const { return !bytes_per_second && !daily_bytes && !queries && !drops; }
};

struct Limits {
  // A name that ends with '*' is a prefix. Each index or key that it matches has its own allowance.
  std::map<Subject, LimitSettings> settings;

  Limit of(const Subject& subject) const;
};

}  // namespace lynxdb::usage
