// Searches in mixed scripts, under layers of escapes and between colours, find what a naive reading
// of the unescaped messages finds: in memory, through every index, and through the prefilter.
#include <fmt/format.h>

#include <array>
#include <random>
#include <sstream>

#include "data/event/parse/raw_filter.h"
#include "platform/base/utf8_encoding.h"
#include "query/engine/plan/delete_filter.h"
#include "query/engine/transforms/search.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan {
namespace {

using Codes = std::u32string;

// The characters of each are equal. None is a hexadecimal digit or in the name of a field.
const std::vector<Codes> kLetterClasses = {
    U"zZ", U"qQ",       U"kK\u212a", U"sS\u017f", U"iI\u0130\u0131",
    U"жЖ", U"оО\u1c82", U"рР",       U"σΣς",      U"ⱥȺ",
    U"ßẞ", U"éÉ",       U"𐐨𐐀",       U"错",       U" ",
    U"/",  U"\"",       U"&",        U"=",        U"\n"};
constexpr std::size_t kAsciiLetterClasses = 5;  // The first ones.
constexpr char32_t kColourMark = U'\x1b';       // Stands for a whole escape sequence.

const Codes& class_of(char32_t code) {
  static const Codes kOther = U".";
  for (const Codes& each : kLetterClasses)
    if (each.find(code) != Codes::npos) return each;
  return kOther;
}

bool is_cased_letter(char32_t code) { return class_of(code).size() > 1; }

bool stands_at(const Codes& text, std::size_t at, const Codes& term) {
  const bool folds = std::ranges::any_of(
      term, [](char32_t code) { return code >= 0x80 && is_cased_letter(code); });
  for (std::size_t i = 0; i < term.size(); ++i) {
    if (at + i >= text.size() || &class_of(text[at + i]) != &class_of(term[i])) return false;
    if (!folds && text[at + i] >= 0x80 && text[at + i] != term[i]) return false;
  }
  return true;
}

bool holds_term(const Codes& text, const Codes& term, bool as_word = false) {
  for (std::size_t at = 0; at < text.size(); ++at)
    if (stands_at(text, at, term) &&
        (!as_word || (!is_cased_letter(text[at - 1]) && !is_cased_letter(text[at + term.size()]))))
      return true;
  return false;
}

std::string utf8_of_codes(const Codes& codes) {
  std::string text;
  for (const char32_t code : codes) base::append_utf8(code, text);
  return text;
}

// As a string of JSON. Style 0 escapes only what it must, which searches read too.
Codes json_string_of(const Codes& text, std::size_t style) {
  constexpr std::array<std::u32string_view, 5> kByCode = {U"", U"", U"&=", U"\"&ж", U"/"};
  Codes out = U"\"";
  const auto add_unit = [&](std::uint32_t unit) {
    for (const char c :
         style == 3 ? fmt::format("\\u{:04X}", unit) : fmt::format("\\u{:04x}", unit))
      out += static_cast<char32_t>(c);
  };
  for (const char32_t code : text) {
    if (code >= 0x10000 && style == 1) {
      add_unit(0xd800 + ((code - 0x10000) / 0x400));
      add_unit(0xdc00 + (code % 0x400));
    } else if ((code >= 0x80 && style == 1) || code == kColourMark ||
               kByCode.at(style).find(code) != Codes::npos) {
      add_unit(code);
    } else if (code == '"' || code == '\\' || code == '\n' || (code == '/' && style == 1)) {
      out += {U'\\', code == '\n' ? U'n' : code};
    } else {
      out += code;
    }
  }
  return out + U'"';
}

class TextMatching : public ::testing::Test {
 protected:
  struct Sample {
    Codes message;
    Codes value;
  };

  // Long stretches of events have no escapes, so that the key index cannot rely on them.
  TextMatching() {
    for (std::size_t n = 0; n < 4500; ++n) {
      const bool is_plain = n < 2300;
      const Sample& sample = samples_.emplace_back(U"." + random_text(14, !is_plain) + U".",
                                                   U"z" + random_text(1 + below(5), false, 14));
      Codes written;
      for (const char32_t code : sample.message)
        written += code != kColourMark ? Codes{code} : n % 2 == 0 ? U"\x1b[1;31m" : U"\x1b[m";
      for (std::size_t layer = is_plain ? 0 : below(4); layer > 0; --layer)
        written = U"{\"w\":" + json_string_of(written, below(5)) + U"}";
      lines_ += stored_testing::line(
          0, n, ",\"w\":" + utf8_of_codes(json_string_of(written, is_plain ? 0 : below(5))));
      values_ += stored_testing::line(0, n, ",\"f\":\"" + utf8_of_codes(sample.value) + "\"");
    }
  }

  std::size_t below(std::size_t end) { return random_() % end; }

  Codes random_text(std::size_t size, bool has_colours, std::size_t classes = 20) {
    Codes text;
    while (text.size() < size) {
      const Codes& each = kLetterClasses[below(below(3) == 0 ? kAsciiLetterClasses : classes)];
      text += has_colours && below(12) == 0 ? kColourMark : each[below(each.size())];
    }
    return text;
  }

  Codes in_other_case(Codes text, bool only_ascii) {
    std::erase(text, kColourMark);
    for (char32_t& code : text)
      code =
          class_of(code)[below(std::min<std::size_t>(class_of(code).size(), only_ascii ? 2 : 4))];
    return text;
  }

  static std::string quoted_term(const Codes& term) {
    return utf8_of_codes(json_string_of(term, 0));
  }

  void store(const std::string& lines) {
    const event::EventBatch batch = stored_testing::parse(lines);
    stores_[0].unflushed(batch);
    stores_[1].flushed(batch);
    stores_[2].flushed(batch);
  }

  // Gives the events that pass.
  std::vector<std::size_t> expect_rows(const std::string& search, const auto& passes) {
    std::vector<std::size_t> found;
    std::vector<std::string> expected;
    for (std::size_t n = 0; n < samples_.size(); ++n)
      if (passes(samples_[n])) found.push_back(n);
    for (const std::size_t n : found) expected.push_back(fmt::format("n={} ", n));
    for (stored_testing::Stored& stored : stores_)
      EXPECT_EQ(stored_testing::rows_of(stored, "search " + search + " | table n | sort 0 n"),
                expected)
          << search << " in store " << &stored - stores_.data();
    return found;
  }

  std::mt19937 random_{20'260'301};
  std::vector<Sample> samples_;
  std::string lines_;
  std::string values_;
  // In memory; as one row group; with row groups for the key index.
  std::array<stored_testing::Stored, 3> stores_{
      stored_testing::Stored(), stored_testing::Stored(4500), stored_testing::Stored(50)};
};

TEST_F(TextMatching, PhrasesAreFoundInAnyCaseUnderAnyEscapes) {
  store(lines_);
  std::vector<std::string> lines;
  std::istringstream all(lines_);
  for (std::string line; std::getline(all, line);) lines.push_back(line);
  for (int i = 0; i < 80; ++i) {
    const Codes& message = samples_[below(samples_.size())].message;
    const Codes term = in_other_case(message.substr(1 + below(8), 2 + below(6)), i % 2 == 0);
    if (term.size() < 2) continue;
    const auto found = expect_rows(
        quoted_term(term), [&](const Sample& each) { return holds_term(each.message, term); });
    const auto query = std::get<spl2::Query>(spl2::parse("search " + quoted_term(term)));
    const event::RawFilter prefilter(query::required_literals(
        *std::get<spl2::SearchCommand>(query.main->commands.front().node).expr));
    for (const std::size_t n : found) ASSERT_TRUE(prefilter.may_match(lines[n])) << lines[n];
  }
}

TEST_F(TextMatching, WordsEndAtEscapesAndColours) {
  store(lines_);
  for (int i = 0; i < 20; ++i) {
    const Codes word = in_other_case(random_text(2, false, 13), i % 2 == 0);
    expect_rows("TERM(" + quoted_term(word) + ", word)",
                [&](const Sample& each) { return holds_term(each.message, word, true); });
  }
}

TEST_F(TextMatching, ValuesAreComparedInAnyCase) {
  store(values_);
  for (int i = 0; i < 40; ++i) {
    const Codes value = in_other_case(samples_[below(samples_.size())].value, i % 2 == 0);
    const std::string text = utf8_of_codes(value);
    const auto begins = [&](const Sample& each) { return stands_at(each.value, 0, value); };
    const auto equals = [&](const Sample& each) {
      return each.value.size() == value.size() && begins(each);
    };
    expect_rows(fmt::format(R"(f LIKE "{}%")", text), begins);
    expect_rows(fmt::format(R"(f="{}")", text), equals);
    expect_rows(fmt::format(R"(f IN ("{}", none))", text), equals);
    expect_rows(fmt::format(R"(f!="{}")", text), std::not_fn(equals));
    expect_rows(fmt::format(R"(f="*{}*")", text),
                [&](const Sample& each) { return holds_term(each.value, value); });
  }
}

TEST(TextMatchingTemplates, FindGreekAndCyrillicAndShortPaths) {
  std::string lines;
  for (std::size_t n = 0; n < 20'000; ++n)
    lines += stored_testing::line(
        0, n,
        n == 777 ? R"(,"w":"Жёлтый ΨΥΓΕΙΟ /a/b/")" : R"(,"w":"Запрос выполнен, καλημέρα /a/c/")");
  stored_testing::Stored stored(10'000);
  stored.flushed(stored_testing::parse(lines));
  for (const char* word : {"жЁЛТЫЙ", "ψυγειο", "/a/b/"})
    EXPECT_EQ(stored_testing::rows_of(stored, std::string(word) + " | table n"),
              std::vector<std::string>{"n=777 "});
}

TEST(TextMatchingRules, OfAnOlderDeleteSelectNoMoreThanTheyDid) {
  const event::EventBatch events = stored_testing::parse(stored_testing::line(
      0, 0, R"(,"f":"Ошибка","log":"{\"m\":\"a\\u0026b\"}","c":"\u001b[1mid7")"));
  for (const char* text :
       {"search ошибка", "search f=ошибка", "search f=оши*", "search f IN (ошибка, x)",
        R"(search f LIKE "оши%")", "search f>=ошибка", R"(where f ILIKE "оши%")",
        R"(where ilike(f, "оши%"))", R"(search "a&b")", R"(search TERM("id7", word))"})
    for (const auto level : {base::FeatureLevel::kLevel10, base::FeatureLevel::kLevel11}) {
      const auto request = query::plan_delete_filter(std::string("| ") + text, level, 0);
      EXPECT_EQ(request.value().filters.at(0).keep->apply(events).value().rows(),
                level == base::FeatureLevel::kLevel11 ? 1U : 0U)
          << text;
    }
}

}  // namespace
}  // namespace lynxdb::scan
