// For tests: short values of MessagePack.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "ingest/protocols/fluent/msgpack.h"

namespace lynxdb::protocols::fluent::pack {

inline std::string text(std::string_view value) {
  std::string out;
  append_text(value, out);
  return out;
}

inline std::string array(std::initializer_list<std::string> values) {
  std::string out(1, static_cast<char>(0x90 | values.size()));
  for (const std::string& value : values) out += value;
  return out;
}

inline std::string map(std::initializer_list<std::pair<std::string_view, std::string>> members) {
  std::string out(1, static_cast<char>(0x80 | members.size()));
  for (const auto& [name, value] : members) out += text(name) + value;
  return out;
}

// 2026-01-15T10:00:00Z, and as an EventTime 258 ns later.
inline std::string seconds() { return "\xce\x69\x68\xba\xa0"; }
inline std::string event_time() { return {"\xd7\0\x69\x68\xba\xa0\0\0\x01\x02", 10}; }

inline std::string entry(std::string_view log) {
  return array({seconds(), map({{"log", text(log)}})});
}

}  // namespace lynxdb::protocols::fluent::pack
