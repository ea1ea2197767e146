// The keys of text. Every rule depends only on the bytes that it covers, so a text has all the keys
// of its substrings, in any ASCII case. The exceptions, addresses and epoch times, have lookups of
// their own. docs/formats/key-index.md lists the rules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/segment/keys/code_set.h"
#include "storage/segment/keys/key.h"

namespace lynxdb::segment::keys {

inline constexpr std::size_t kGramLength = 4;
inline constexpr std::size_t kWordSampleLength = 6;
inline constexpr std::size_t kLongNumberDigits = 10;

struct TextCodes {
  CodeSet clocks;
  CodeSet addresses;
  CodeSet ids;
};

// Collects the keys of one row group at a time. Needs 500 KB and up to 8 times the longest text.
class TextScanner {
 public:
  explicit TextScanner(TextCodes& codes);
  ~TextScanner();

  // Numbers within a day of this range count as epoch times.
  void set_times(std::int64_t min_ns, std::int64_t max_ns);
  void add(std::string_view text);
  // Completes the codes, and returns those of the grams, ascending.
  std::vector<std::uint32_t> finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// What takes the place of grams in a row group with the marker kWithoutGrams.
void add_word_samples(std::string_view text, CodeSet& ids);

// Nullopt unless `value` is a UUID or 32 hexadecimal digits, and has at least five letters.
std::optional<ValueKeys> keys_of_hex_id(std::string_view value);

struct LiteralKey {
  Key key = 0;
  std::string_view text{};  // The part of the literal that it stands for.
};

// What a row group has if one of its texts contains a literal.
struct LiteralKeys {
  std::vector<LiteralKey> grams;
  std::vector<LiteralKey> word_samples;
  // One of nine digits is missing where these are part of an epoch time.
  std::vector<LiteralKey> ids;
  // One key of each list, which is ascending: the text may have more digits than the literal.
  std::vector<std::vector<Key>> addresses;
};

LiteralKeys literal_keys(std::string_view literal);

// Whether an epoch time with the key `clock` may contain `digits`, or with `at_start` begin so.
bool clock_may_contain(Key clock, std::string_view digits, bool at_start);

}  // namespace lynxdb::segment::keys
