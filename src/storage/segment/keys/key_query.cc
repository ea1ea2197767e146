#include "storage/segment/keys/key_query.h"

#include <algorithm>
#include <bitset>
#include <utility>

#include "data/event/line_fields.h"
#include "data/event/value.h"
#include "platform/base/ascii.h"
#include "storage/segment/keys/text_keys.h"

namespace lynxdb::segment::keys {
namespace {

constexpr std::size_t kLiteralBytesMax = 512;
constexpr std::string_view kDigits = "0123456789";

KeyQuery has_key(Key key, std::size_t rank = 0) {
  return {.op = KeyQuery::Op::kKeys, .keys = {key}, .rank = static_cast<std::uint8_t>(rank)};
}

// Unlike a list in braces, this does not copy.
std::vector<KeyQuery> pair_of(KeyQuery first, KeyQuery second) {
  std::vector<KeyQuery> parts(2);
  parts[0] = std::move(first);
  parts[1] = std::move(second);
  return parts;
}

KeyQuery both(KeyQuery a, KeyQuery b) { return all_of(pair_of(std::move(a), std::move(b))); }
KeyQuery either(KeyQuery a, KeyQuery b) { return any_of(pair_of(std::move(a), std::move(b))); }

// A guess from the letters' frequency in English. Grams across two words tell a phrase from them.
int gram_rarity(std::string_view text) {
  constexpr std::string_view kByFrequency = "etaoinsrcldpumhgfbvywkxjqz";
  int rarity = 10;
  for (const char c : text) {
    if (base::is_alpha(c)) rarity += static_cast<int>(kByFrequency.find(base::to_lower(c)));
    if (static_cast<unsigned char>(c) >= 0x80) rarity += 10;
  }
  const bool spans_words = base::is_alpha(text.front()) && base::is_alpha(text.back()) &&
                           !std::ranges::all_of(text, base::is_alpha);
  return rarity + (spans_words ? 25 : 0);
}

constexpr int kRandomIdRarity = 40;

// Words and padding are common, unlike many different characters with digits among them.
int id_rarity(std::string_view text) {
  std::bitset<256> bytes;
  for (const char c : text) bytes.set(static_cast<unsigned char>(c));
  const bool looks_random = bytes.count() > 2 && text.size() >= 8 &&
                            (text.find_first_of(kDigits) != text.npos ||
                             text.find_first_not_of("abcdefABCDEF") == text.npos);
  return looks_random ? kRandomIdRarity : static_cast<int>(bytes.count());
}

// The rarest first, avoiding overlaps. Of equals the last one wins, as ids differ most at their
// end.
std::vector<LiteralKey> rarest(std::vector<LiteralKey> keys, std::size_t count,
                               int (*rarity)(std::string_view)) {
  std::ranges::sort(keys, std::greater<>(),
                    [](const LiteralKey& each) { return each.text.data(); });
  std::vector<int> scores;
  for (const LiteralKey& each : keys) scores.push_back(64 * rarity(each.text));
  std::vector<LiteralKey> chosen;
  while (chosen.size() < std::min(count, keys.size())) {
    const auto best = std::ranges::max_element(scores);
    if (*best < 0) break;
    const LiteralKey& key = chosen.emplace_back(keys[best - scores.begin()]);
    const auto size = static_cast<int>(key.text.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const auto distance = static_cast<int>(std::abs(keys[i].text.data() - key.text.data()));
      if (keys[i].key == key.key) scores[i] = -1;
      if (distance < size && scores[i] > 0) scores[i] = scores[i] * (size + distance) / (2 * size);
    }
  }
  return chosen;
}

KeyQuery has_id(std::string_view literal, const LiteralKey& id, std::size_t rank) {
  KeyQuery query = has_key(id.key, rank);
  if (id.text.size() != kLongNumberDigits - 1) return query;
  const std::size_t at = id.text.data() - literal.data();
  const std::size_t begin = literal.find_last_not_of(kDigits, at) + 1;
  KeyQuery clock{
      .op = KeyQuery::Op::kClock,
      .digits = std::string(literal.substr(begin, literal.find_first_not_of(kDigits, at) - begin)),
      .digits_at_start = begin > 0,
      .rank = query.rank};
  return either(std::move(query), both(has_key(kHasClocks, KeyQuery::kIfFree), std::move(clock)));
}

KeyQuery has_words(LiteralKeys& found, std::size_t grams_max) {
  const auto has_rarest = [](std::vector<LiteralKey>& keys, std::size_t count) {
    std::vector<KeyQuery> parts;
    for (const LiteralKey& each : rarest(std::move(keys), count, gram_rarity))
      parts.push_back(has_key(each.key, parts.size()));
    return all_of(std::move(parts));
  };
  KeyQuery samples = either(has_key(kWithoutIds), has_rarest(found.word_samples, 2));
  return either(has_rarest(found.grams, grams_max),
                both(has_key(kWithoutGrams), std::move(samples)));
}

}  // namespace

KeyQuery all_of(std::vector<KeyQuery> parts) {
  std::erase_if(parts, [](const KeyQuery& part) { return part.admits_all(); });
  if (parts.size() == 1) return std::move(parts.front());
  return {.parts = std::move(parts)};
}

KeyQuery any_of(std::vector<KeyQuery> parts) {
  if (std::ranges::any_of(parts, &KeyQuery::admits_all)) return {};
  if (parts.size() == 1) return std::move(parts.front());
  return {.op = KeyQuery::Op::kAny, .parts = std::move(parts)};
}

KeyQuery text_contains(std::string_view literal) {
  literal = literal.substr(0, kLiteralBytesMax);
  LiteralKeys found = literal_keys(literal);
  // Beside other words, an id may be a common one.
  const bool is_phrase = literal.find_first_of(" /@") != literal.npos || literal.size() > 64;
  bool has_rare_id = !found.addresses.empty();
  std::vector<KeyQuery> ids;
  found.addresses.resize(std::min<std::size_t>(found.addresses.size(), 2));
  for (std::vector<Key>& any : found.addresses)
    ids.push_back({.op = KeyQuery::Op::kKeys, .keys = std::move(any)});
  for (const LiteralKey& id : rarest(std::move(found.ids), is_phrase ? 4 : 2, id_rarity)) {
    has_rare_id = has_rare_id || id_rarity(id.text) == kRandomIdRarity;
    ids.push_back(has_id(literal, id, ids.size()));
  }
  const bool needs_words = is_phrase || !has_rare_id || (ids.size() == 1 && literal.size() > 20);
  return both(either(has_key(kWithoutIds), all_of(std::move(ids))),
              needs_words ? has_words(found, 8) : KeyQuery());
}

KeyQuery field_is_present(std::string_view field) {
  return has_key(field_marker(field_hash(field), FieldFact::kPresent));
}

KeyQuery line_has_doubt(std::string_view doubt) {
  return either(has_key(kWithoutLineNotes), field_is_present(event::field_of_doubt(doubt)));
}

KeyQuery field_text_meets(std::string_view field, KeyQuery text) {
  const Key without_text = field_marker(field_hash(field), FieldFact::kWithoutText);
  return both(field_is_present(field), either(has_key(without_text), std::move(text)));
}

KeyQuery field_equals(std::string_view field, std::string_view value) {
  const std::uint64_t name = field_hash(field);
  const ValueKeys keys = value_keys(name, value);
  KeyQuery by_value = has_key(keys.second);
  if (kind_of(keys.first) == KeyKind::kId)
    by_value = either(has_key(kWithoutIds), both(std::move(by_value), has_key(keys.first, 1)));
  // A number may be written in another way.
  KeyQuery text = event::parse_number(value) ? KeyQuery() : text_contains(value);
  KeyQuery by_text =
      both(has_key(field_marker(name, FieldFact::kWithoutValues)),
           either(has_key(field_marker(name, FieldFact::kWithoutText)), std::move(text)));
  return both(has_key(field_marker(name, FieldFact::kPresent), KeyQuery::kIfFree),
              either(std::move(by_value), std::move(by_text)));
}

}  // namespace lynxdb::segment::keys
