// Writes and reads records through one list of fields per type, so the two cannot disagree.
// A type takes part by having `void fields(auto& io, RecordOf<Type> auto&)` in its namespace.
#pragma once

#include <concepts>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "platform/base/bytes.h"
#include "services/alerts/message_template.h"

namespace lynxdb::alerts {

template <typename T>
concept Scalar = std::integral<T> || std::is_enum_v<T>;

struct FieldWriter {
  std::string out{};

  void operator()(const auto&... values) { (put(values), ...); }

  void put(Scalar auto value) { base::put_varint(static_cast<std::uint64_t>(value), out); }
  void put(const std::string& text) { base::put_string(text, out); }
  void put(const Labels& labels) {
    put(labels.size());
    for (const auto& [name, value] : labels) (*this)(name, value);
  }
  template <typename T>
  void put(const std::vector<T>& values) {
    put(values.size());
    for (const T& value : values) put(value);
  }
  template <typename T>
    requires std::is_aggregate_v<T>
  void put(const T& record) {
    fields(*this, record);
  }
};

struct FieldReader {
  base::ByteReader in;

  void operator()(auto&... values) { (get(values), ...); }

  template <Scalar T>
  void get(T& value) {
    value = static_cast<T>(in.varint());
  }
  void get(std::string& text) { text = in.string(); }
  void get(Labels& labels) {
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      get(labels[std::string(in.string())]);
  }
  template <typename T>
  void get(std::vector<T>& values) {
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      get(values.emplace_back());
  }
  template <typename T>
    requires std::is_aggregate_v<T>
  void get(T& record) {
    fields(*this, record);
  }
};

// Matches `Type` with and without const.
template <typename T, typename Type>
concept RecordOf = std::same_as<std::remove_const_t<T>, Type>;

}  // namespace lynxdb::alerts
