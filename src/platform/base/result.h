// Result<T>: a value or an Error, with std::expected's member names so that an alias can replace
// it. Unlike Debian 12's expected types it is [[nodiscard]]: a dropped failure does not compile.
#pragma once

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/error.h"

namespace lynxdb::base {

template <typename T = void>
class [[nodiscard]] Result {
 public:
  using value_type = T;

  // NOLINTBEGIN(google-explicit-constructor)
  Result(T value) : value_(std::move(value)), has_value_(true) {}
  Result(Error error) : error_(std::move(error)), has_value_(false) {}
  template <typename U>
    requires(std::is_convertible_v<U &&, T> && !std::is_same_v<std::remove_cvref_t<U>, T> &&
             !std::is_same_v<std::remove_cvref_t<U>, Error> &&
             !std::is_same_v<std::remove_cvref_t<U>, Result>)
  Result(U&& value) : value_(std::forward<U>(value)), has_value_(true) {}
  // NOLINTEND(google-explicit-constructor)

  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
  {
    construct_from(other);
  }
  Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) {
    construct_from(std::move(other));
  }
  Result& operator=(Result other) noexcept {
    destroy();
    construct_from(std::move(other));
    return *this;
  }
  ~Result() { destroy(); }

  bool has_value() const { return has_value_; }
  explicit operator bool() const { return has_value(); }

  // The value; a check fails when there is none.
  T& value() & {
    LYNXDB_CHECK(has_value());
    return value_;
  }
  const T& value() const& {
    LYNXDB_CHECK(has_value());
    return value_;
  }
  T&& value() && {
    LYNXDB_CHECK(has_value());
    return std::move(value_);
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  Error& error() & {
    LYNXDB_CHECK(!has_value());
    return error_;
  }
  const Error& error() const& {
    LYNXDB_CHECK(!has_value());
    return error_;
  }
  Error&& error() && {
    LYNXDB_CHECK(!has_value());
    return std::move(error_);
  }

 private:
  template <typename Other>
  void construct_from(Other&& other) {
    has_value_ = other.has_value_;
    if (has_value_) {
      std::construct_at(&value_, std::forward<Other>(other).value_);
    } else {
      std::construct_at(&error_, std::forward<Other>(other).error_);
    }
  }

  void destroy() {
    if (has_value_) {
      value_.~T();
    } else {
      error_.~Error();
    }
  }

  // Not a std::variant: with hundreds of types T, its helpers are slow to compile.
  union {
    T value_;
    Error error_;
  };
  bool has_value_;
};

template <>
class [[nodiscard]] Result<void> {
 public:
  using value_type = void;

  Result() = default;
  Result(Error error) : error_(std::move(error)) {}  // NOLINT(google-explicit-constructor)

  bool has_value() const { return !error_.has_value(); }
  explicit operator bool() const { return has_value(); }
  void value() const { LYNXDB_CHECK(has_value()); }

  Error& error() & {
    LYNXDB_CHECK(!has_value());
    return *error_;
  }
  const Error& error() const& {
    LYNXDB_CHECK(!has_value());
    return *error_;
  }
  Error&& error() && {
    LYNXDB_CHECK(!has_value());
    return std::move(*error_);
  }

 private:
  std::optional<Error> error_;
};

}  // namespace lynxdb::base

namespace lynxdb {
using base::Error;
using base::ErrorCause;
using base::ErrorCode;
using base::Result;
}  // namespace lynxdb

// TRY(expr): the value of a Result, or return its error from the enclosing function. May be nested.
#define TRY(...) LYNXDB_TRY_NAMED(LYNXDB_TRY_NAME(lynxdb_try_, __COUNTER__), __VA_ARGS__)
#define LYNXDB_TRY_NAME(prefix, number) LYNXDB_TRY_PASTE(prefix, number)
#define LYNXDB_TRY_PASTE(prefix, number) prefix##number
#define LYNXDB_TRY_NAMED(name, ...)     \
  ({                                    \
    auto name = (__VA_ARGS__);          \
    if (!name.has_value()) [[unlikely]] \
      return std::move(name).error();   \
    std::move(name).value();            \
  })
