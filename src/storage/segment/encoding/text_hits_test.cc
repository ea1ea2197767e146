// What a search on encoded text promises: what it rules out does not hold the literal. Random
// templates are filled with random values, and what the walk says is compared with the text.
#include "storage/segment/encoding/text_hits.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

namespace lynxdb::segment {
namespace {

struct TestPart {
  std::string known;
  SlotKind kind = SlotKind::kText;
  std::string value;
};

std::string value_of(SlotKind kind, std::mt19937_64& random) {
  switch (kind) {
    case SlotKind::kInteger:
      return std::to_string(random() % 200);
    case SlotKind::kDecimal:
      return std::to_string(random() % 20) + "." + std::to_string(random() % 10);
    case SlotKind::kHex:
      return random() % 2 == 0 ? "00ab" : "1f";
    case SlotKind::kAddress:
      return "10.1.0." + std::to_string(random() % 3);
    case SlotKind::kTime:
      return "2024-05-01T00:00:00Z";
    default:
      return std::string(random() % 3, "ab 1."[random() % 5]);
  }
}

std::vector<TestPart> random_parts(std::mt19937_64& random) {
  constexpr SlotKind kKinds[] = {SlotKind::kInteger, SlotKind::kDecimal, SlotKind::kHex,
                                 SlotKind::kAddress, SlotKind::kTime,    SlotKind::kText,
                                 SlotKind::kSameText};
  std::vector<TestPart> parts(1 + random() % 4);
  for (TestPart& part : parts) {
    for (std::size_t i = random() % 4; i > 0; --i) part.known += "aB 1.-:"[random() % 7];
    part.kind = kKinds[random() % std::size(kKinds)];
    part.value = value_of(part.kind, random);
  }
  return parts;
}

SlotSpec spec_of(const TestPart& part) {
  const bool hex = part.kind == SlotKind::kHex;
  return {part.kind, static_cast<std::uint8_t>(hex ? part.value.size() / 2 : 0), 0};
}

std::string hex_bytes(const std::string& digits) {
  std::string bytes;
  for (std::size_t i = 0; i < digits.size(); i += 2)
    bytes.push_back(static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16)));
  return bytes;
}

bool walk_or_a_text_holds(const std::vector<TestPart>& parts, const LiteralQuery& query) {
  LiteralWalk walk(query);
  bool in_slot = false;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const TestPart& part = parts[i];
    walk.take_text(part.known);
    const std::uint64_t begun = walk.begun();
    walk.take_slot(spec_of(part));
    const std::uint64_t leaving = i + 1 == parts.size() ? 0
                                  : parts[i + 1].known.empty()
                                      ? query.goes_on_in(parts[i + 1].kind)
                                      : query.goes_on_in(parts[i + 1].known);
    const std::string_view value = part.value;
    in_slot =
        in_slot || query.in_text(value) ||
        (part.kind == SlotKind::kText && query.hits_of({&value, 1}, {begun, leaving}).any()) ||
        (part.kind == SlotKind::kHex &&
         query.hits_of_hex(hex_bytes(part.value), part.value.size(), begun).any());
  }
  return walk.may_hold() || in_slot;
}

TEST(TextHits, NeverRuleOutATextThatHoldsTheLiteral) {
  std::mt19937_64 random(1);
  for (int i = 0; i < 20'000; ++i) {
    const std::vector<TestPart> parts = random_parts(random);
    std::string text;
    for (const TestPart& part : parts) text += part.known + part.value;
    if (text.empty()) continue;
    std::string literal = text.substr(random() % text.size(), 1 + random() % 8);
    if (random() % 2 == 0) std::ranges::transform(literal, literal.begin(), ::toupper);
    ASSERT_TRUE(walk_or_a_text_holds(parts, LiteralQuery(literal))) << text << " / " << literal;
  }
}

TEST(TextHits, RuleOutWhatNoSlotCanHold) {
  const auto may_hold = [](std::string_view before, SlotKind kind, std::string_view after,
                           std::string_view literal) {
    const LiteralQuery query(literal);
    LiteralWalk walk(query);
    walk.take_text(before);
    walk.take_slot({kind, static_cast<std::uint8_t>(kind == SlotKind::kHex ? 2 : 0), 0});
    walk.take_text(after);
    return walk.may_hold();
  };
  EXPECT_FALSE(may_hold("\"user\":\"", SlotKind::kSameText, "\",", "u009074"));
  EXPECT_FALSE(may_hold("took=", SlotKind::kInteger, "ms", "refused"));
  EXPECT_FALSE(may_hold("took=", SlotKind::kDecimal, "ms", "10.10.87.99"));
  EXPECT_TRUE(may_hold("took=", SlotKind::kInteger, "ms", "K=12"));
  EXPECT_TRUE(may_hold("took=", SlotKind::kInteger, "ms", "2MS"));
  EXPECT_TRUE(may_hold("", SlotKind::kInteger, "", "12"));
  // Four digits: what lies within them, and what ends in them, is for hits_of_hex to say.
  EXPECT_FALSE(may_hold("id=", SlotKind::kHex, " ", "12"));
  EXPECT_FALSE(may_hold("id=", SlotKind::kHex, " ", "id=12ab"));
  EXPECT_TRUE(may_hold("id=", SlotKind::kHex, " ", "=12ab "));
  EXPECT_FALSE(may_hold("id=", SlotKind::kHex, " ", "=12a "));
  EXPECT_TRUE(may_hold("id=", SlotKind::kHex, " x", "a x"));
}

TEST(TextHits, KnowWhichValuesALiteralMayEnterOrLeave) {
  const LiteralQuery query("disk full");
  const std::vector<std::string_view> values{"my DISK", "risk", "fuller", "fu", "fun", "", "sk"};
  using Hits = std::vector<std::uint8_t>;
  EXPECT_EQ(query.goes_on_in(" "), 1U << 4U);
  EXPECT_EQ(query.goes_on_in(" fun"), 0U);
  EXPECT_EQ(query.hits_of(values, {.leaving = 1U << 4U}).text, (Hits{1, 0, 0, 0, 0, 0, 0}));
  EXPECT_EQ(query.hits_of(values, {.entering = 1U << 5U}).text, (Hits{0, 0, 1, 1, 0, 0, 0}));
  EXPECT_EQ(query.hits_of(values, {1U << 5U, 1U << 5U}).text, (Hits{0, 0, 1, 1, 0, 1, 0}));
  EXPECT_EQ(query.hits_of(values).text, Hits{});
}

TEST(TextHits, FindHexadecimalDigitsInTheBytes) {
  const std::string bytes = hex_bytes("00ff12abcdefcdef");
  const auto hits = [&](std::string_view literal, std::uint64_t begun = 0) {
    return LiteralQuery(literal).hits_of_hex(bytes, 4, begun).text;
  };
  using Hits = std::vector<std::uint8_t>;
  EXPECT_EQ(hits("12AB"), (Hits{0, kHolds, 0, 0}));
  EXPECT_EQ(hits("0ff"), (Hits{kHolds, 0, 0, 0}));
  EXPECT_EQ(hits("de"), (Hits{0, 0, kHolds, kHolds}));
  EXPECT_EQ(hits("ff12"), Hits{});   // In two values.
  EXPECT_EQ(hits("abcde"), Hits{});  // More digits than a value has.
  EXPECT_EQ(hits("x"), Hits{});
  EXPECT_EQ(hits("id=cd", 1U << 3U), (Hits{0, 0, 1, 1}));
  EXPECT_EQ(hits("id=cd", 1U << 2U), Hits{});
  EXPECT_EQ(hits(""), (Hits{1, 1, 1, 1}));
}

TEST(TextHits, FindHexadecimalDigitsAtEvenAndOddPlaces) {
  std::mt19937_64 random(4);
  const auto some = [&](std::size_t size) {
    std::string digits;
    while (digits.size() < size) digits += "01af"[random() % 4];
    return digits;
  };
  for (int i = 0; i < 2000; ++i) {
    const std::size_t size = 2 + 2 * (random() % 4);
    const std::string all = some(20 * size);
    const std::string literal = some(1 + random() % 6);
    std::vector<std::uint8_t> hits =
        LiteralQuery(literal).hits_of_hex(hex_bytes(all), size, 0).text;
    hits.resize(20);
    for (std::size_t value = 0; value < hits.size(); ++value) {
      const bool holds = all.substr(value * size, size).find(literal) != std::string::npos;
      ASSERT_EQ(hits[value], holds ? kHolds : 0) << literal << " in " << all;
    }
  }
}

TEST(TextHits, PassOverValuesOnlyIfTheirAlphabetRulesOutTheLiteral) {
  std::mt19937_64 random(5);
  const auto some = [&](std::size_t size) {
    std::string text;
    while (text.size() < size) text += "nNot1 }\n\"\\\xc3"[random() % 11];
    return text;
  };
  std::size_t passed_over = 0;
  for (int i = 0; i < 20'000; ++i) {
    const std::string before = some(random() % 3);
    const std::string value = some(random() % 4);
    const std::string behind = some(1 + random() % 3);
    const LiteralQuery query(some(1 + random() % 3));
    LiteralWalk walk(query);
    walk.take_text(before);
    if (query.may_touch(alphabet_of(value), {walk.begun(), query.goes_on_in(behind)})) continue;
    ++passed_over;
    std::string json;
    event::append_json_string(value, json);
    for (const std::string& written : {value, json.substr(1, json.size() - 2)})
      ASSERT_EQ(query.in_text(before + written + behind),
                query.in_text(before) || query.in_text(behind))
          << query.needle() << " in " << before << written << behind;
  }
  EXPECT_GT(passed_over, 5000U);
}

TEST(TextHits, AreSureOfALiteralWithCaseOnlyWhereTheyKnowIt) {
  const LiteralQuery query("Dead", base::LetterCase::kExact);
  const std::vector<std::string_view> values{"dead", "is Dead"};
  EXPECT_EQ(query.hits_of(values).text, (std::vector<std::uint8_t>{0, kHolds}));
  EXPECT_EQ(query.hits_of_hex(hex_bytes("dead"), 4, 0).text, std::vector<std::uint8_t>{kMayHold});
}

TEST(TextHits, FindPartsOfAddressesAsTheirTextsHaveThem) {
  std::mt19937_64 random(3);
  constexpr std::int64_t kOctets[] = {0, 1, 2, 10, 11, 12, 21, 101, 110, 112, 255};
  std::vector<std::int64_t> addresses(500);
  std::vector<std::string> texts;
  for (std::int64_t& address : addresses) {
    std::string& text = texts.emplace_back();
    for (int i = 0; i < 4; ++i) {
      const std::int64_t octet = kOctets[random() % std::size(kOctets)];
      address = address * 256 + octet;
      text += (i > 0 ? "." : "") + std::to_string(octet);
    }
  }
  std::vector<std::string> literals = {"", ".", "..", "01", "1.1.1.1.", ".1.1.1.1", "1a", "256"};
  for (const std::string& text : texts) {
    literals.push_back(text);
    literals.push_back(text.substr(random() % text.size(), 1 + random() % 12));
  }
  for (const std::string& literal : literals) {
    std::vector<std::uint8_t> hits = LiteralQuery(literal).hits_of_addresses(addresses).text;
    hits.resize(texts.size());
    for (std::size_t i = 0; i < texts.size(); ++i)
      ASSERT_EQ(hits[i], texts[i].find(literal) == std::string::npos ? 0 : kHolds)
          << literal << " in " << texts[i];
  }
}

TEST(TextHits, LookOnlyAtTheStartOfALongLiteral) {
  const std::string text(200, 'x');
  EXPECT_TRUE(LiteralQuery(text).in_text(std::string(LiteralQuery::kLiteralBytesMax, 'x')));
  const LiteralQuery query(text);
  LiteralWalk walk(query);
  walk.take_text(text);
  EXPECT_TRUE(walk.may_hold());
}

TEST(TextHits, KnowThatJsonWritesSomeTextsDifferently) {
  const LiteralQuery query("nb");
  EXPECT_FALSE(query.in_text("a\nb"));
  EXPECT_TRUE(query.in_json("a\nb"));
  EXPECT_FALSE(query.in_json("a b"));
}

TEST(TextHits, DoubtOnlyAnEscapeThatTheTextGoesOnFrom) {
  const LiteralQuery query("not found");
  const auto doubts = [&](std::string_view value, std::uint64_t leaving = 0) {
    return query.hits_of({&value, 1}, {.leaving = leaving}).any();
  };
  EXPECT_FALSE(doubts("failed\n\tat com.example.Orders.place(Orders.java:17)\n\tat others"));
  EXPECT_TRUE(doubts(std::string(70, '.') + "\nOT found" + std::string(70, '.')));
  EXPECT_FALSE(doubts("done\n"));
  EXPECT_FALSE(doubts("done\n", query.goes_on_in("found")));
  EXPECT_TRUE(doubts("done\n", query.goes_on_in("ot f")));
  const std::string adjacent = "done\n" + std::string(70, '.');
  const std::string_view values[] = {{adjacent.data(), 5}, std::string_view(adjacent).substr(5)};
  EXPECT_TRUE(query.hits_of(values, {.leaving = query.goes_on_in("ot f")}).any());
  EXPECT_TRUE(LiteralQuery("n").hits_of(values).any());
  EXPECT_TRUE(LiteralQuery("1bad").in_json("\033ad"));
  EXPECT_FALSE(LiteralQuery("1bad").in_json("\x1b[0m"));
}

TEST(TextHits, AreSureOnlyOfWhatTheTextHoldsHoweverOftenJsonWritesIt) {
  std::mt19937_64 random(2);
  const auto some = [&](std::size_t size, std::string_view letters) {
    std::string text;
    while (text.size() < size) text += letters[random() % letters.size()];
    return text;
  };
  for (int i = 0; i < 2000; ++i) {
    const std::string all = some(12, "nNd1\n\x1d\"\\\xff");
    const std::string_view view = all;
    const std::vector<std::string_view> values{view.substr(0, 4), view.substr(4, 0),
                                               view.substr(4, 5), view.substr(10)};
    const LiteralQuery query(some(1 + random() % 2, "nd1\"\\"));
    TextHits hits = query.hits_of(values);
    if (!hits.any()) hits = TextHits::zeros(values.size());
    for (std::size_t value = 0; value < values.size(); ++value) {
      std::string text(values[value]);
      ASSERT_EQ(hits.text[value], query.in_text(text) ? kHolds : 0) << all;
      for (int times = 0; times < 2; ++times) {
        std::string json;
        event::append_json_string(text, json);
        text = json.substr(1, json.size() - 2);
        ASSERT_NE(hits.json[value], query.in_text(text) ? 0 : kHolds) << text;
      }
    }
  }
}

}  // namespace
}  // namespace lynxdb::segment
