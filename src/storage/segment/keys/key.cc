#include "storage/segment/keys/key.h"

#include <bit>
#include <cstring>
#include <optional>

#include "data/event/value.h"
#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "platform/base/utf8.h"
#include "storage/segment/keys/text_keys.h"

namespace lynxdb::segment::keys {
namespace {

// Ignores ASCII case.
std::uint64_t value_hash(std::string_view text) {
  constexpr std::uint64_t kLowerCase = 0x2020'2020'2020'2020U;
  std::uint64_t hash = text.size();
  const auto add = [&](std::uint64_t word) {
    hash = (hash ^ (word | kLowerCase)) * 0x9e37'79b9'7f4a'7c15U;
    hash ^= hash >> 32U;
  };
  std::uint64_t word = 0;
  if (text.size() < sizeof word) {
    for (std::size_t i = 0; i < text.size(); ++i)
      word |= std::uint64_t{static_cast<unsigned char>(text[i])} << (8 * i);
  } else {
    for (std::size_t at = 0; at + sizeof word < text.size(); at += sizeof word) {
      std::memcpy(&word, text.data() + at, sizeof word);
      add(word);
    }
    std::memcpy(&word, text.data() + text.size() - sizeof word, sizeof word);
  }
  add(word);
  return base::mix64(hash);
}

Key hashed_value_key(std::uint64_t field, std::uint64_t value) {
  return make_key(KeyKind::kValue, static_cast<std::uint32_t>(base::mix64(field ^ value)));
}

}  // namespace

std::uint64_t field_hash(std::string_view name) {
  std::uint64_t hash = 0;
  const auto add = [&hash](char c) { hash = base::mix64(hash + static_cast<unsigned char>(c)); };
  if (!name.empty() && base::is_digit(name.front())) add('_');
  for (const char c : name)
    if (!base::is_continuation(c)) add(base::is_alphanumeric(c) ? c : '_');
  return hash;
}

Key number_key(std::uint64_t field, double value) {
  return hashed_value_key(field, value == 0 ? 0 : std::bit_cast<std::uint64_t>(value));
}

ValueKeys value_keys(std::uint64_t field, std::string_view value) {
  if (const std::optional<ValueKeys> shared = keys_of_hex_id(value)) return *shared;
  const bool may_be_number = !value.empty() && !base::is_alpha(value.front());
  const event::ValueView number =
      may_be_number ? event::to_number(event::ValueView::string(value)) : event::ValueView();
  Key key = 0;
  if (number.type() == event::Type::kInt)
    key = number_key(field, static_cast<double>(number.as_int()));
  else if (number.type() == event::Type::kFloat)
    key = number_key(field, number.as_float());
  else
    key = hashed_value_key(field, value_hash(value));
  return {key, key};
}

}  // namespace lynxdb::segment::keys
