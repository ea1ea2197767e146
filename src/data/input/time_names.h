// What documents call their time (docs/guide/ingest.md, "Timestamps").
#pragma once

#include <array>
#include <string_view>

namespace lynxdb::input {

inline constexpr std::array<std::string_view, 7> kTimeNames = {
    "_time", "_timestamp", "timestamp", "@timestamp", "time", "ts", "datetime"};

}  // namespace lynxdb::input
