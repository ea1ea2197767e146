#include "storage/segment/keys/text_keys.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <string>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/hash.h"
#include "storage/segment/keys/text_patterns.h"

namespace lynxdb::segment::keys {
namespace {

constexpr unsigned kGramBits = 20;
constexpr std::size_t kSampleBytes = 8;
constexpr std::size_t kTokenWindowBytes = 16;
constexpr std::size_t kClockPrefixDigits = 8;
constexpr unsigned kClockPrefixBits = 27;
constexpr std::size_t kClockDigitsMax = 19;

template <typename T>
LYNXDB_INLINE T load_as(const char* bytes) {
  T value;
  std::memcpy(&value, bytes, sizeof value);
  return value;
}

// 30 bits of up to 12 bytes in lower case. Reads at least 8.
LYNXDB_INLINE std::uint32_t id_code(const char* text, std::size_t size) {
  auto word = load_as<std::uint64_t>(text);
  if (size < 8) word <<= 8 * (8 - size);
  if (size > 8) word += load_as<std::uint32_t>(text + size - 4) * 0x9e37'79b9'7f4a'7c15U;
  return static_cast<std::uint32_t>((word ^ word >> 29U) * 0xd6e8'feb8'6659'fd93U >> 34U);
}

LYNXDB_INLINE std::uint32_t gram_code(const char* symbols) {
  const auto four = load_as<std::uint32_t>(symbols);
  return four * 0x9e37'79b1U >> (32 - kGramBits);
}

LYNXDB_INLINE std::size_t token_length(const char* text) {
  for (std::size_t size = 0;; size += base::kShortBlockBytes) {
    const base::ShortBlock bytes = base::short_block(text + size);
    const std::uint32_t others = base::mask_of((bytes - 'a' > 25) & (bytes - '0' > 9));
    if (others != 0) return size + std::countr_zero(others);
  }
}

LYNXDB_INLINE std::size_t number_length(const char* text) {
  for (std::size_t size = 0;; size += base::kBlockBytes)
    if (const std::uint32_t others = base::bytes_not_digits(text + size); others != 0)
      return size + std::countr_zero(others);
}

LYNXDB_INLINE std::uint32_t decimal_value(std::string_view digits) {
  std::uint32_t value = 0;
  for (const char digit : digits) value = 10 * value + static_cast<std::uint32_t>(digit - '0');
  return value;
}

// --- Long tokens

constexpr std::size_t kWindowsAtOnce = 18;
// 32 lanes, in quarters: GCC moves the lanes of a wider vector one by one.
using Quarter = std::uint16_t __attribute__((vector_size(16)));
using Ranks = std::array<Quarter, 4>;

// Lane i of the quarter becomes lane i + S of the whole. The last lanes become useless.
template <int S>
LYNXDB_INLINE Quarter shifted(const Ranks& ranks, std::size_t quarter) {
  return __builtin_shufflevector(ranks[quarter], ranks[(quarter + 1) % 4], S, S + 1, S + 2, S + 3,
                                 S + 4, S + 5, S + 6, S + 7);
}

// Lane i becomes the least of itself and lane i + Shift.
template <int Shift>
LYNXDB_INLINE Ranks take_least(const Ranks& ranks) {
  Ranks least;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < 4; ++i) {
    const Quarter own = ranks[i];
    const Quarter next = shifted<Shift>(ranks, i);
    least[i] = next < own ? next : own;
  }
  return least;
}

LYNXDB_INLINE Quarter widened(const char* text) {
  using Words = std::uint64_t __attribute__((vector_size(16)));
  std::uint64_t word = 0;
  std::memcpy(&word, text, sizeof word);
  return reinterpret_cast<Quarter>(__builtin_shufflevector(
      reinterpret_cast<base::ShortBlock>(Words{word, 0}), base::ShortBlock{}, 0, 16, 1, 17, 2, 18,
      3, 19, 4, 20, 5, 21, 6, 22, 7, 23));
}

// The low bytes of sixteen lanes.
LYNXDB_INLINE base::ShortBlock narrowed(Quarter first, Quarter second) {
  return __builtin_shufflevector(reinterpret_cast<base::ShortBlock>(first),
                                 reinterpret_cast<base::ShortBlock>(second), 0, 2, 4, 6, 8, 10, 12,
                                 14, 16, 18, 20, 22, 24, 26, 28, 30);
}

struct Samples {
  std::array<std::uint8_t, base::kBlockBytes> starts;
  std::uint32_t changes;  // Bit i: window i + 1 has another sample.
};

// For each of kWindowsAtOnce windows of 16 bytes, where its sample of 8 begins. Samples whose
// middle pair of bytes has the least hash come first: they lie apart, so more windows share one.
LYNXDB_INLINE Samples choose_samples(const char* text) {
  Ranks pairs;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < 4; ++i)
    pairs[i] = (widened(text + (8 * i)) * 0x9e37) + (widened(text + (8 * i) + 1) * 0x6a09);
  const Ranks least = take_least<3>(take_least<2>(take_least<1>(pairs)));
  Ranks ranks;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < 4; ++i) {
    const Quarter middle = shifted<3>(pairs, i);
    const Quarter lanes = Quarter{0, 1, 2, 3, 4, 5, 6, 7} + static_cast<std::uint16_t>(8 * i);
    ranks[i] =
        (reinterpret_cast<Quarter>(middle != least[i]) & 0x8000) | (middle >> 6 << 5) | lanes;
  }
  ranks = take_least<1>(take_least<4>(take_least<2>(take_least<1>(ranks))));
  const base::ShortBlock low = narrowed(ranks[0], ranks[1]) & 31;
  const base::ShortBlock high = narrowed(ranks[2], ranks[3]) & 31;
  const auto next = [](base::ShortBlock first, base::ShortBlock second) {
    return __builtin_shufflevector(first, second, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15,
                                   16);
  };
  Samples chosen;
  std::memcpy(chosen.starts.data(), &low, sizeof low);
  std::memcpy(chosen.starts.data() + sizeof low, &high, sizeof high);
  chosen.changes =
      ~(base::mask_of(low == next(low, high)) | base::mask_of(high == next(high, low)) << 16U);
  return chosen;
}

LYNXDB_INLINE void sample_token(std::string_view token, auto& sink) {
  const std::size_t windows = token.size() - kTokenWindowBytes + 1;
  for (std::size_t at = 0; at < windows; at += kWindowsAtOnce) {
    const auto chosen = choose_samples(&token[at]);
    const std::uint32_t last = 1U << (std::min(windows - at, kWindowsAtOnce) - 1);
    for (std::uint32_t bits = (chosen.changes & (last - 1)) | last; bits != 0; bits &= bits - 1)
      sink.id(&token[at + chosen.starts[std::countr_zero(bits)]], kSampleBytes);
  }
}

// Nine digits of every ten.
LYNXDB_INLINE void sample_number(std::string_view digits, auto& sink) {
  // The choice tends to alternate, so most samples serve two windows.
  for (std::size_t at = 0; at + kLongNumberDigits <= digits.size(); ++at) {
    const char* const d = &digits[at];
    const bool is_odd = d[1] + d[3] + d[5] + d[7] + d[9] < d[0] + d[2] + d[4] + d[6] + d[8];
    sink.id(d + (is_odd ? 1 : 0), kLongNumberDigits - 1);
  }
}

// --- Addresses

struct DottedQuad {
  std::string_view first;  // Up to three digits before the first dot.
  std::uint32_t middle = 0;
  std::string_view last;  // Up to three behind the third.
};

LYNXDB_INLINE std::optional<DottedQuad> dotted_quad_at(const char* dot) {
  DottedQuad quad;
  std::size_t before = 1;
  while (before < 3 && base::is_digit(*(dot - before - 1))) ++before;
  quad.first = {dot - before, before};
  for (unsigned part = 0; part < 3; ++part) {
    if (*dot != '.') return std::nullopt;
    quad.middle = quad.middle << 8U | (decimal_value(quad.last) & 0xffU);
    quad.last = {dot + 1, static_cast<std::size_t>(
                              std::countr_zero(base::bytes_not_digits(dot + 1) | 1U << 3U))};
    if (quad.last.empty()) return std::nullopt;
    dot += quad.last.size() + 1;
  }
  return quad;
}

// The uncertain ends come last, so that all addresses which contain a literal are neighbours.
LYNXDB_INLINE std::uint32_t address_code(std::uint32_t first, std::uint32_t middle,
                                         std::uint32_t last) {
  return middle << 16U | (last > 255 ? last / 10 : last) << 8U |
         (first > 255 ? first % 100 : first);
}

// The values of `digits` with up to three digits in all. Larger ones have the code of a shorter
// one.
std::vector<std::uint32_t> extended_octets(std::string_view digits, bool to_left, bool to_right) {
  constexpr std::array<std::uint32_t, 4> kPowers = {1, 10, 100, 1000};
  const std::uint32_t value = decimal_value(digits);
  std::vector<std::uint32_t> values{value};
  for (std::uint32_t other = value + 1; other < 256 && digits.size() < 3; ++other)
    if ((to_left && other % kPowers[digits.size()] == value) ||
        (to_right && (other / 10 == value || (digits.size() == 1 && other / 100 == value))))
      values.push_back(other);
  return values;
}

LYNXDB_INLINE void sample_mailbox(const char* at, auto& sink) {
  const auto is_in_name = [](char c) {
    return base::is_alphanumeric(c) || c == '.' || c == '_' || c == '-' || c == '+';
  };
  for (std::size_t size = 1; size <= 12 && is_in_name(*(at - size)); ++size)
    if (size % 4 == 0) sink.id(at - size, size);
}

// --- All rules for ids

LYNXDB_INLINE void sample_other(const char* at, auto& sink) {
  if (*at == '.') {
    if (const std::optional<DottedQuad> quad = dotted_quad_at(at)) sink.address(*quad);
  } else if (*at == '@') {
    sample_mailbox(at, sink);
  } else if (*at == ':') {
    sink.id(at, 12);
  } else if (at[2] != 0 && at[3] != 0) {
    sink.id(at, 4);  // Escaped letters are mostly digits, and have no grams.
  }
}

LYNXDB_INLINE void find_ids(TextPatterns& patterns, auto& sink) {
  const char* const text = patterns.lower_case();
  for (const std::uint32_t at : patterns.places(Pattern::kAnchored))
    sink.id(text + at, kSampleBytes);
  for (const std::uint32_t at : patterns.places(Pattern::kLongToken)) {
    const std::string_view token(text + at, token_length(text + at));
    // Numbers have enough keys without these.
    if (number_length(text + at) < token.size()) sample_token(token, sink);
  }
  for (const std::uint32_t at : patterns.places(Pattern::kLongNumber)) {
    const std::string_view digits(text + at, number_length(text + at));
    if (!sink.take_clock(digits)) sample_number(digits, sink);
  }
  for (const std::uint32_t at : patterns.places(Pattern::kOther)) sample_other(text + at, sink);
}

struct IndexSink {
  TextCodes& codes;
  std::int64_t clock_min = 0;
  std::int64_t clock_max = -1;

  LYNXDB_INLINE void id(const char* text, std::size_t size) { codes.ids.add(id_code(text, size)); }
  LYNXDB_INLINE void address(const DottedQuad& quad) {
    codes.addresses.add(
        address_code(decimal_value(quad.first), quad.middle, decimal_value(quad.last)));
  }
  // A time in every event would cost several keys, and takes almost no room itself.
  LYNXDB_INLINE bool take_clock(std::string_view digits) {
    const auto extra = static_cast<std::uint32_t>(digits.size() - kLongNumberDigits);
    if (digits.size() > kClockDigitsMax || extra % 3 != 0) return false;
    const std::uint32_t prefix = decimal_value({digits.data(), kClockPrefixDigits});
    if (prefix < clock_min || prefix > clock_max) return false;
    codes.clocks.add(extra / 3 << kClockPrefixBits | prefix);
    return true;
  }
};

struct LiteralSink {
  std::string_view literal;
  const char* copy;
  LiteralKeys& keys;

  void id(const char* text, std::size_t size) {
    keys.ids.push_back(
        {make_key(KeyKind::kId, id_code(text, size)), literal.substr(text - copy, size)});
  }
  void address(const DottedQuad& quad) {
    const bool ends = quad.last.data() + quad.last.size() == copy + literal.size();
    const auto firsts = extended_octets(quad.first, quad.first.data() == copy, false);
    std::vector<Key>& any = keys.addresses.emplace_back();
    for (const std::uint32_t last : extended_octets(quad.last, false, ends))
      for (const std::uint32_t first : firsts)
        any.push_back(make_key(KeyKind::kAddress, address_code(first, quad.middle, last)));
  }
  static bool take_clock(std::string_view /*digits*/) { return false; }
};

// --- Words

// Six letters with at least two vowels and no j, q or z: most parts of words, but few of ids.
void for_each_word_sample(std::string_view text, const auto& take) {
  constexpr auto kBit = [](char letter) { return 1U << (letter & 31); };
  constexpr unsigned kVowels =
      kBit('a') | kBit('e') | kBit('i') | kBit('o') | kBit('u') | kBit('y');
  constexpr unsigned kUnusual = kBit('j') | kBit('q') | kBit('z');
  constexpr unsigned kAll = (1U << kWordSampleLength) - 1;
  unsigned usual = 0;
  unsigned vowels = 0;
  std::uint64_t letters = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const unsigned bit = base::is_alpha(text[at]) ? kBit(text[at]) : 0;
    usual = (usual << 1U | unsigned{(bit & ~kUnusual) != 0}) & kAll;
    vowels = (vowels << 1U | unsigned{(bit & kVowels) != 0}) & kAll;
    letters = (letters << 5U | (text[at] & 31U)) % (1U << 5 * kWordSampleLength);
    if (usual == kAll && (vowels & (vowels - 1)) != 0)
      take(static_cast<std::uint32_t>(base::mix64(letters) >> 34U), at + 1 - kWordSampleLength);
  }
}

// Most of a line was in an earlier one, apart from its digits, so windows seen before are skipped.
class GramSet {
 public:
  LYNXDB_INLINE void add(const char* symbols, std::span<const std::uint32_t> windows) {
    slots_.resize(std::max(slots_.size(), windows.size()));
    std::uint32_t* slot = slots_.data();
    for (const std::uint32_t window : windows) {
      const auto words = load_as<std::array<std::uint64_t, 4>>(symbols + window);
      const std::uint64_t hash = (words[0] + 8 * words[1]) * 0x9e37'79b9'7f4a'7c15U +
                                 (words[2] + 8 * words[3]) * 0xc2b2'ae3d'27d4'eb4fU;
      *slot = static_cast<std::uint32_t>(hash >> (64 - kSeenBits));
      __builtin_prefetch(&seen_[*slot++]);
    }
    slot = slots_.data();
    for (const std::uint32_t window : windows) {
      const char* const at = symbols + window;
      char* const seen = seen_[*slot++].data();
      if (base::bytes_different(at, seen) == 0) continue;
      std::memcpy(seen, at, base::kBlockBytes);
      std::uint32_t starts = ~base::bytes_not_ascii(at);
      starts &= starts >> 1U;
      for (starts &= starts >> 2U; starts != 0; starts &= starts - 1) {
        const std::uint32_t code = gram_code(at + std::countr_zero(starts));
        // Most are known, and a store would hold up the loads behind it.
        if ((bits_[code / 64] >> code % 64 & 1U) == 0)
          bits_[code / 64] |= std::uint64_t{1} << code % 64;
      }
    }
  }

  std::vector<std::uint32_t> take() {
    std::vector<std::uint32_t> codes;
    bits_[0] &= ~std::uint64_t{1};  // Punctuation alone is no gram: seen_ begins with it.
    for (std::uint32_t word = 0; word < bits_.size(); ++word)
      for (std::uint64_t& bits = bits_[word]; bits != 0; bits &= bits - 1)
        codes.push_back(64 * word + std::countr_zero(bits));
    seen_.fill({});
    return codes;
  }

 private:
  static constexpr unsigned kSeenBits = 13;
  alignas(64) std::array<std::array<char, base::kBlockBytes>, std::size_t{1} << kSeenBits> seen_{};
  std::array<std::uint64_t, (std::size_t{1} << kGramBits) / 64> bits_{};
  std::vector<std::uint32_t> slots_;
};

}  // namespace

struct TextScanner::State {
  explicit State(TextCodes& codes) : sink{codes} {}

  void append(std::string_view text) {
    constexpr std::uint32_t kStep = base::kBlockBytes - (kGramLength - 1);
    constexpr std::uint32_t kAtOnce = 16;  // Most lines then take the same branches.
    auto at = static_cast<std::uint32_t>(patterns.append(text));
    const std::size_t end = window_count + (text.size() - kGramLength) / kStep + 1;
    if (windows.size() < end + kAtOnce) windows.resize(2 * end + kAtOnce);
    for (std::size_t i = std::exchange(window_count, end); i < end;
         i += kAtOnce, at += kAtOnce * kStep)
      for (std::uint32_t k = 0; k < kAtOnce; ++k) windows[i + k] = at + k * kStep;
  }
  LYNXDB_INLINE void scan_inlined() {
    grams.add(patterns.gram_symbols(), std::span(windows).first(window_count));
    find_ids(patterns, sink);
  }
  LYNXDB_TARGET_AVX2 void scan_avx2() { scan_inlined(); }
  void scan() {
    patterns.find();
    base::has_avx2() ? scan_avx2() : scan_inlined();
    patterns.clear();
    window_count = 0;
  }

  IndexSink sink;
  TextPatterns patterns;
  // Where the windows of grams begin. They overlap by a gram less one byte.
  std::vector<std::uint32_t> windows;
  std::size_t window_count = 0;
  GramSet grams;
};

TextScanner::TextScanner(TextCodes& codes) : state_(std::make_unique<State>(codes)) {}
TextScanner::~TextScanner() = default;

void TextScanner::set_times(std::int64_t min_ns, std::int64_t max_ns) {
  constexpr std::int64_t kStepNs = 100'000'000'000;
  constexpr std::int64_t kStepsPerDay = 864;
  constexpr std::int64_t kWithoutLeadingZero = 10'000'000;
  state_->sink.clock_min = std::max(min_ns / kStepNs - kStepsPerDay, kWithoutLeadingZero);
  state_->sink.clock_max = max_ns / kStepNs + kStepsPerDay;
}

void TextScanner::add(std::string_view text) {
  constexpr std::size_t kBatchBytes = 8U << 10U;
  if (text.size() < kGramLength) return;
  state_->append(text);
  if (state_->patterns.size() >= kBatchBytes) state_->scan();
}

std::vector<std::uint32_t> TextScanner::finish() {
  state_->scan();
  return state_->grams.take();
}

void add_word_samples(std::string_view text, CodeSet& ids) {
  for_each_word_sample(text, [&](std::uint32_t code, std::size_t) { ids.add(code); });
}

namespace {

template <bool Avx2>
LYNXDB_INLINE std::optional<ValueKeys> hex_id_keys(std::string_view value) {
  constexpr std::uint32_t kUuidDashes = 1U << 8U | 1U << 13U | 1U << 18U | 1U << 23U;
  std::array<char, 2 * base::kBlockBytes> lower{};
  const std::uint32_t letters = base::block_mask<Avx2>(
      value.data(), [&](const auto& bytes, std::size_t at) LYNXDB_INLINE_LAMBDA {
        const auto folded = bytes | 0x20;
        std::memcpy(&lower[at], &folded, sizeof folded);
        return base::mask_of<Avx2>(folded - 'a' < 6);
      });
  const std::uint32_t hex = letters | ~base::bytes_not_digits<Avx2>(value.data());
  const auto key_at = [&](std::size_t at) {
    return make_key(KeyKind::kId, id_code(&lower[at], kSampleBytes));
  };
  // A number has at most one letter, and ids with few are more likely padded counters.
  if (std::popcount(letters) < 5) return std::nullopt;
  if (value.size() == 36 && hex == ~kUuidDashes) {
    const bool has_seven_digits = (letters >> 24U & 0x7fU) == 0;
    return ValueKeys{key_at(0), key_at(has_seven_digits ? 23 : 24)};
  }
  if (value.size() != 32 || ~hex != 0) return std::nullopt;
  const auto chosen = choose_samples(lower.data());
  return ValueKeys{key_at(chosen.starts[0]), key_at(chosen.starts[16])};
}

LYNXDB_TARGET_AVX2 std::optional<ValueKeys> hex_id_keys_avx2(std::string_view value) {
  return hex_id_keys<true>(value);
}

}  // namespace

std::optional<ValueKeys> keys_of_hex_id(std::string_view value) {
  if (value.size() != 32 && value.size() != 36) return std::nullopt;
  return base::has_avx2() ? hex_id_keys_avx2(value) : hex_id_keys<false>(value);
}

LiteralKeys literal_keys(std::string_view literal) {
  LiteralKeys keys;
  TextPatterns patterns;
  const std::size_t begin = patterns.append(literal);
  patterns.find();
  LiteralSink sink{literal, patterns.lower_case() + begin, keys};
  find_ids(patterns, sink);
  for (std::size_t at = 0; at + kGramLength <= literal.size(); ++at) {
    const char* const symbols = patterns.gram_symbols() + begin + at;
    const auto four = load_as<std::uint32_t>(symbols);
    if (gram_code(symbols) != 0 && (four & kNoGramSymbol * 0x0101'0101U) == 0)
      keys.grams.push_back(
          {make_key(KeyKind::kGram, gram_code(symbols)), literal.substr(at, kGramLength)});
  }
  for_each_word_sample(literal, [&](std::uint32_t code, std::size_t at) {
    keys.word_samples.push_back(
        {make_key(KeyKind::kId, code), literal.substr(at, kWordSampleLength)});
  });
  return keys;
}

bool clock_may_contain(Key clock, std::string_view digits, bool at_start) {
  const std::size_t size = kLongNumberDigits + 3 * (clock >> kClockPrefixBits & 3U);
  const std::string prefix = std::to_string(clock % (1U << kClockPrefixBits));
  for (std::size_t at = 0; at + digits.size() <= size && (at == 0 || !at_start); ++at)
    if (at >= prefix.size() || digits.starts_with(std::string_view(prefix).substr(at))) return true;
  return false;
}

}  // namespace lynxdb::segment::keys
