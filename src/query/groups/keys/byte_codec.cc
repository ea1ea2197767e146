#include "query/groups/keys/byte_codec.h"

#include <bit>
#include <cmath>
#include <cstring>
#include <utility>

#include "query/execution/event_names.h"

namespace lynxdb::query {

namespace {

// Behind the numbers of Type; what has none of these is written as before there were any.
constexpr unsigned char kWrittenFloat = 7;

}  // namespace

Error corrupt_state() { return Error{ErrorCode::kCorruption, "damaged aggregate state"}; }

void put_fixed(std::uint64_t v, std::string& out) { base::put_fixed(v, out); }

void put_float(double v, std::string& out) { put_fixed(std::bit_cast<std::uint64_t>(v), out); }

void put_scalar(ValueView v, std::string& out) {
  const bool is_written = v.type() == Type::kFloat && v.fraction_digits() != 0;
  out.push_back(is_written ? static_cast<char>(kWrittenFloat) : static_cast<char>(v.type()));
  if (v.is_null() || v.type() == Type::kList) return;
  if (v.type() == Type::kString) return base::put_string(v.as_string(), out);
  if (v.type() == Type::kBool) return out.push_back(v.as_bool() ? 1 : 0);
  put_fixed(static_cast<std::uint64_t>(v.as_int()), out);  // Of a float, its bits.
  if (is_written) out.push_back(static_cast<char>(v.fraction_digits()));
}

Result<std::uint64_t> get_varint(std::string_view& bytes) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64; shift += 7) {
    if (bytes.empty()) return corrupt_state();
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7fU) << shift;
    if (byte < 0x80) return value;
  }
  return corrupt_state();
}

Result<std::uint64_t> get_fixed(std::string_view& bytes) {
  if (bytes.size() < 8) return corrupt_state();
  std::uint64_t value = 0;
  std::memcpy(&value, bytes.data(), sizeof value);
  bytes.remove_prefix(8);
  return value;
}

Result<double> get_float(std::string_view& bytes) {
  const auto value = std::bit_cast<double>(TRY(get_fixed(bytes)));
  if (!std::isfinite(value)) return corrupt_state();
  return value;
}

namespace {

Result<std::uint8_t> get_byte(std::string_view& bytes) {
  if (bytes.empty()) return corrupt_state();
  return static_cast<std::uint8_t>(std::exchange(bytes, bytes.substr(1)).front());
}

Result<ValueView> get_written_float(std::string_view& bytes) {
  const double value = TRY(get_float(bytes));
  const std::uint8_t digits = TRY(get_byte(bytes));
  if (digits == 0 || digits > event::kFractionDigitsMax) return corrupt_state();
  return ValueView::floating(value, digits);
}

}  // namespace

Result<ValueView> get_scalar(std::string_view& bytes) {
  if (bytes.empty()) return corrupt_state();
  const auto type = static_cast<unsigned char>(bytes.front());
  bytes.remove_prefix(1);
  if (type == kWrittenFloat) return get_written_float(bytes);
  switch (static_cast<Type>(type)) {
    case Type::kNull:
      return ValueView();
    case Type::kBool:
      return ValueView::boolean(TRY(get_byte(bytes)) != 0);
    case Type::kInt:
      return ValueView::integer(static_cast<std::int64_t>(TRY(get_fixed(bytes))));
    case Type::kTimestamp:
      return ValueView::timestamp(static_cast<std::int64_t>(TRY(get_fixed(bytes))));
    case Type::kFloat:
      return ValueView::floating(TRY(get_float(bytes)));
    case Type::kString: {
      const std::uint64_t size = TRY(get_varint(bytes));
      if (size > bytes.size()) break;
      return ValueView::string(std::exchange(bytes, bytes.substr(size)).substr(0, size));
    }
    case Type::kList:
      break;
  }
  return corrupt_state();
}

}  // namespace lynxdb::query
