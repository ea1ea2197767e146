#include "ingest/core/ulid.h"

#include <array>
#include <cstring>
#include <memory>
#include <random>
#include <vector>

#include "platform/base/hash.h"

namespace lynxdb::ingest {
namespace {

constexpr std::string_view kUlidDigits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

}  // namespace

Ulid Ulid::make(std::int64_t wall_ns) {
  static thread_local std::mt19937_64 random(std::random_device{}());
  constexpr std::int64_t kNsPerMs = 1'000'000;
  Ulid ulid;
  ulid.high_ = static_cast<std::uint64_t>(wall_ns / kNsPerMs) << 16U | (random() & 0xffffU);
  // Room for the rows of a request without a carry into the time.
  ulid.low_ = random() >> 1U;
  return ulid;
}

Ulid Ulid::of(std::string_view key) {
  Ulid ulid;
  ulid.high_ = base::xxh3(key, 1);
  ulid.low_ = base::xxh3(key, 2) >> 1U;
  return ulid;
}

void Ulid::advance() {
  if (++low_ == 0) ++high_;
}

void Ulid::write(char* out) const {
  std::uint64_t high = high_;
  std::uint64_t low = low_;
  for (std::size_t i = kTextBytes; i-- > 0;) {
    out[i] = kUlidDigits[low & 31U];
    low = low >> 5U | high << 59U;
    high >>= 5U;
  }
}

event::ColumnPtr make_ids(std::size_t rows, Ulid id) {
  const auto arena = std::make_shared<event::Arena>();
  std::vector<std::string_view> texts;
  texts.reserve(rows);
  std::array<char, Ulid::kTextBytes> same{};
  std::size_t digit = 0;
  for (std::size_t i = 0; i < rows; ++i, id.advance()) {
    char* text = arena->allocate(Ulid::kTextBytes);
    // Only one in 32 differs from the one before by more than its last digit.
    if (i == 0 || ++digit == kUlidDigits.size()) {
      id.write(same.data());
      digit = kUlidDigits.find(same.back());
    }
    std::memcpy(text, same.data(), same.size());
    text[Ulid::kTextBytes - 1] = kUlidDigits[digit];
    texts.emplace_back(text, Ulid::kTextBytes);
  }
  return event::Column::strings(std::move(texts), {arena});
}

}  // namespace lynxdb::ingest
