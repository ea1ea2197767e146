#include "storage/segment/keys/key.h"

#include <bit>
#include <optional>

#include "data/event/value.h"
#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "platform/base/utf8.h"
#include "storage/segment/keys/text_keys.h"
#include "storage/segment/value_index.h"

namespace lynxdb::segment::keys {
namespace {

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
