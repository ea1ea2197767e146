// MessagePack, read in place. Nothing is allocated for a length that the bytes only claim.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/json_writer.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::fluent {

// A scalar, or the head of an array or a map.
struct Token {
  enum class Kind : std::uint8_t {
    kNil,
    kBool,
    kUnsigned,
    kNegative,
    kFloat,
    kBytes,  // str and bin, which senders use alike.
    kExtension,
    kArray,
    kMap,
    kInvalid,
  };

  Kind kind = Kind::kInvalid;
  // The bool, the integer's bits, the type of an extension, elements, pairs.
  std::uint64_t number = 0;
  double real = 0;
  std::string_view bytes{};
};

// Both remove what they read from `bytes`. Nullopt, and nothing is removed, when it is not all
// there; for a value also when it is malformed.
std::optional<Token> take_token(std::string_view& bytes);
std::optional<std::string_view> take_value(std::string_view& bytes);
// The text of a str or bin; "" for any other value, which is removed all the same.
std::string_view take_text(std::string_view& bytes);

// The value of the last member of that name; "" if there is none, or `map` is something else.
std::string_view member_of(std::string_view map, std::string_view name);
std::string_view text_member_of(std::string_view map, std::string_view name);

// Of Fluentd's EventTime, and of seconds since 1970.
std::optional<std::int64_t> time_ns_of(const Token& token);

// Writes a whole value. Keys become text, an EventTime seconds; other extensions, and what lies
// below 64 levels, become null.
void write_json(std::string_view value, event::JsonWriter& out);

void append_text(std::string_view text, std::string& out);

// Cuts a stream into values; each byte is looked at once. Belongs to one thread.
class ValueStream {
 public:
  void feed(std::string_view bytes);
  // Borrowed until the next call; nullopt: more bytes are needed. Errors, both final: kParse, and
  // kOverloaded for a value of more than `bytes_max`.
  Result<std::optional<std::string_view>> next(std::size_t bytes_max);

  std::size_t held_bytes() const { return held_.size() - begin_; }

 private:
  void forget_read();

  std::string held_;
  std::size_t begin_ = 0;  // Of the next value.
  std::size_t scanned_ = 0;
  std::uint64_t missing_tokens_ = 1;
};

}  // namespace lynxdb::protocols::fluent
