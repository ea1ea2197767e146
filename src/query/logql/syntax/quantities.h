// Numbers, durations and sizes as Loki reads and writes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::logql {

// As Go's ParseFloat, with NaN and Inf.
std::optional<double> read_number(std::string_view text);
// A duration in a label, as Go's ParseDuration: `1h2m`, `1.5s`, `-250ms`.
std::optional<std::int64_t> read_duration_ns(std::string_view text);
// A duration in a query or a parameter, which may also have `d`, `w` and `y`.
std::optional<std::int64_t> read_query_duration_ns(std::string_view text);
// `900B`, `2MB`, `1.5 KiB`.
std::optional<std::uint64_t> read_bytes(std::string_view text);

// The shortest digits that read back, without an exponent; or `NaN`, `+Inf`, `-Inf`.
std::string number_text(double value);

}  // namespace lynxdb::logql
