// Writes and reads a binary format from one description of it. A struct's description is a function
// in its own namespace, which serves FieldWriter and FieldReader alike:
//
//   void layout(auto& io, base::MaybeConst<Point> auto& point) { io(point.x, point.y); }
//
//   bool                        one byte, 0 or 1
//   integer, enum, StrongId     varint; io.fixed() gives an integer its full width instead
//   string                      length:varint bytes
//   optional                    bool, then the value if there is one
//   vector, set, map            count:varint, then the items; keys ascend
//
// The reader takes any bytes. What the writer cannot have written makes its ByteReader fail, and
// leaves unspecified values. Formats that are new use protobuf instead.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <ranges>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "platform/base/bytes.h"

namespace lynxdb::base {

template <typename T, typename Plain>
concept MaybeConst = std::same_as<std::remove_const_t<T>, Plain>;

// Appends to `out`.
struct FieldWriter {
  static constexpr bool kReads = false;
  std::string& out;

  // `self` keeps its type, so that a derived writer can offer layouts more.
  void operator()(this auto&& self, const auto&... values) { (self.put(values), ...); }
  void fixed(std::integral auto... values) { (put_fixed(values, out), ...); }
  // One byte, with the first of them in its lowest bit.
  void flags(std::same_as<bool> auto... bits) {
    unsigned byte = 0;
    unsigned shift = 0;
    ((byte |= unsigned{bits} << shift++), ...);
    fixed(static_cast<std::uint8_t>(byte));
  }
  // A condition that the reader checks.
  void require(bool /*holds*/) {}
  // Whether an optional last part follows. The reader goes by whether bytes are left.
  bool has_more(bool is_needed) const { return is_needed; }

  template <typename T>
  void put(this auto& self, const T& value) {
    if constexpr (std::is_scalar_v<T>) {
      put_varint(static_cast<std::uint64_t>(value), self.out);
    } else if constexpr (std::convertible_to<T, std::string_view>) {
      put_string(value, self.out);
    } else if constexpr (std::ranges::range<T>) {
      self.put(value.size());
      for (const auto& item : value) self.put(item);
    } else if constexpr (requires { value.second; }) {
      self(value.first, value.second);
    } else if constexpr (requires { value.has_value(); }) {
      self.put(value.has_value());
      if (value) self.put(*value);
    } else if constexpr (requires { T(value.value()); }) {
      self.put(value.value());
    } else {
      layout(self, value);
    }
  }
};

// Fills values that are default-constructed.
struct FieldReader {
  static constexpr bool kReads = true;
  ByteReader& in;

  void operator()(this auto&& self, auto&... values) { (self.get(values), ...); }
  template <std::integral... T>
  void fixed(T&... values) {
    ((values = in.fixed<T>()), ...);
  }
  void flags(std::same_as<bool> auto&... bits) {
    unsigned byte = in.fixed<std::uint8_t>();
    ((bits = (byte & 1U) != 0, byte >>= 1U), ...);
    require(byte == 0);
  }
  void require(bool holds) {
    if (!holds) in.fail();
  }
  bool has_more(bool /*is_needed*/) const { return in.remaining() > 0; }

  template <typename T>
  T read(this auto&& self) {
    T value{};
    self.get(value);
    return value;
  }
  // Of items that take a byte or more each, so a false count cannot cost much memory.
  std::size_t count() {
    const std::uint64_t items = in.varint();
    require(items <= in.remaining());
    return in.failed() ? 0 : items;
  }

  template <typename T>
  void get(this auto& self, T& value) {
    if constexpr (std::same_as<T, bool>) {
      self.flags(value);
    } else if constexpr (std::is_scalar_v<T>) {
      const std::uint64_t number = self.in.varint();
      value = static_cast<T>(number);
      self.require(static_cast<std::uint64_t>(value) == number);
    } else if constexpr (std::same_as<T, std::string>) {
      value = self.in.string();
    } else if constexpr (std::ranges::range<T>) {
      for (std::size_t left = self.count(); left > 0 && !self.in.failed(); --left)
        self.get_item(value);
    } else if constexpr (requires { value.has_value(); }) {
      if (self.template read<bool>()) self.get(value.emplace());
    } else if constexpr (requires { T(value.value()); }) {
      value = T(self.template read<decltype(value.value())>());
    } else {
      layout(self, value);
    }
  }

  template <typename T>
  void get_item(this auto& self, T& items) {
    if constexpr (requires { typename T::key_type; }) {
      auto key = self.template read<typename T::key_type>();
      self.require(items.lower_bound(key) == items.end());
      if constexpr (requires { typename T::mapped_type; })
        self.get(items[std::move(key)]);
      else
        items.insert(std::move(key));
    } else {
      self.get(items.emplace_back());
    }
  }
};

}  // namespace lynxdb::base
