// Every template that 0.10.0 accepted in an SPL2 rule gives the same bytes, and no other passes for
// one. The model states that release's rules as regular expressions, and shares no code with it.
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <random>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "services/alerts/message_template.h"
#include "services/alerts/template_placeholders.h"

namespace lynxdb::alerts {
namespace {

struct OldInput {
  Labels labels{};
  Labels row{};
  std::string value{};
};

struct OldOutput {
  std::string text{};
  std::set<std::string> columns{};
  std::set<std::string> copied{};
};

std::string old_humanize(const std::string& text) {
  static const std::regex number(R"(\s*[-+]?\d+(\.\d+)?([eE][-+]?\d+)?\s*)");
  double rest = std::strtod(text.c_str(), nullptr);
  if (!std::regex_match(text, number) || std::isinf(rest)) return text;
  std::string prefix;
  for (const char larger : std::string("kMGTPE"))
    if (std::abs(rest) >= 1000) {
      rest /= 1000;
      prefix = larger;
    }
  for (const char smaller : std::string("munp"))
    if (rest != 0 && std::abs(rest) < 1) {
      rest *= 1000;
      prefix = smaller;
    }
  std::array<char, 32> digits{};
  EXPECT_GT(std::snprintf(digits.data(), digits.size(), "%.4g", rest), 0);
  return digits.data() + prefix;
}

bool old_action(const std::string& action, const OldInput& input, OldOutput& out) {
  static const std::regex form(
      R"re(\s*(humanize \s*)?(?:\$value|\$(row|labels)\s*\.([^\s|"()$`]+))re"
      R"re(|index \s*\$(row|labels)\s*"([^"`]+)")(\s*\|\s*humanize)?\s*)re");
  std::smatch found;
  if (!std::regex_match(action, found, form)) return false;
  const std::string source = found.str(2) + found.str(4);
  const std::string name = found.str(3) + found.str(5);
  const Labels& values = source == "row" ? input.row : input.labels;
  std::string piece = source.empty() ? input.value : "";
  if (values.contains(name)) piece = values.at(name);
  const bool humanizes = found[1].matched || found[6].matched;
  out.text += humanizes ? old_humanize(piece) : piece;
  if (source == "row") out.columns.insert(name);
  if (!source.empty() && !humanizes) out.copied.insert(name);
  return true;
}

std::optional<OldOutput> old_render(std::string text, const OldInput& input) {
  OldOutput out;
  for (std::size_t open = text.find("{{"); open != std::string::npos; open = text.find("{{")) {
    const std::size_t close = text.find("}}", open);
    if (close == std::string::npos) return std::nullopt;
    const std::string inside = text.substr(open + 2, close - open - 2);
    const std::size_t left = inside.starts_with("- ") ? 2 : 0;
    const std::size_t right = inside.ends_with(" -") ? 2 : 0;
    const std::string before = text.substr(0, open);
    out.text += left == 0 ? before : before.substr(0, before.find_last_not_of(" \t\r\n") + 1);
    if (!old_action(inside.substr(left, inside.size() - left - right), input, out))
      return std::nullopt;
    text.erase(0, right == 0 ? close + 2 : text.find_first_not_of(" \t\r\n", close + 2));
  }
  out.text += text;
  if (out.text.size() <= 2048) return out;
  std::size_t end = 2045;
  while ((static_cast<unsigned char>(out.text[end]) & 0xc0U) == 0x80) --end;
  out.text = out.text.substr(0, end) + "…";
  return out;
}

class OldTemplates {
 public:
  explicit OldTemplates(unsigned seed) : random_(seed) {}

  OldInput input() {
    OldInput input{.value = value()};
    for (int count = 0; count < 12; ++count) {
      input.labels.emplace(name(), "").first->second = value();
      input.row.emplace(name(), "").first->second = value();
    }
    return input;
  }

  std::string text() {
    std::string text = literal();
    for (auto count = random_() % 4; count > 0; --count) {
      text += action();
      text += literal();
    }
    if (random_() % 4 != 0) return text;
    const std::size_t at = random_() % (text.size() + 1);
    const std::size_t length = random_() % 2;
    return text.replace(at, length, pick({"", " ", "{", "}", "-", "|", "\"", "`", "$", ".", "("}));
  }

 private:
  std::string pick(const std::vector<std::string>& all) { return all[random_() % all.size()]; }
  std::string blank() { return pick({"", "", " ", " ", "  ", "\t", "\r\n"}); }

  std::string name() {
    return pick({"a",          "if",    "humanize", "k8s.pod", "a..b.",   "user-agent", "a-",
                 "0",          "größe", "😀",       "a b",     "avg(ms)", "a\\n",       "a\\",
                 "a|humanize", "{{",    "a}b",      "/*",      "'",       "*",          "%d"});
  }

  std::string value() {
    if (random_() % 3 == 0) {
      const std::string digits = std::to_string(random_());
      return digits + "e" + std::to_string(static_cast<int>(random_() % 70) - 40);
    }
    return pick({"",
                 "0",
                 "-7",
                 "999.96",
                 "1000",
                 "1234567",
                 "0.00001",
                 "1.50",
                 "+5",
                 " 5000 ",
                 "9007199254740993",
                 "1e999",
                 "1e-999",
                 "NaN",
                 "+Inf",
                 "0x10",
                 "1_000",
                 ".5",
                 "[deleted]",
                 "{{ $value }}",
                 "<b>\"%s\"\\",
                 "\xff",
                 std::string(1021, 'x') + "é"});
  }

  std::string literal() {
    return pick({"", "", "a", " ", " \n\t", " b ", "{ ", "}", "}}", "{ {", "\"", "`", "/*", "\\",
                 "- ", "$value", "😀", std::string(2043, 'y'), std::string(1020, 'z') + "😀"});
  }

  // Braces evaluate their items in order, so a seed means the same with every compiler.
  static std::string joined(const std::vector<std::string>& pieces) {
    std::string text;
    for (const std::string& piece : pieces) text += piece;
    return text;
  }

  std::string action() {
    const std::string owner = pick({"$row", "$labels"}).append(random_() % 8 == 0 ? " " : "");
    return joined({pick({"{{", "{{", "{{- "}), blank(), pick({"", "", "humanize "}),
                   pick({"$value", joined({owner, ".", name()}),
                         joined({"index ", blank(), owner, blank(), "\"", name(), "\""})}),
                   pick({"", "", joined({blank(), "|", blank(), "humanize"})}), blank(),
                   pick({"}}", "}}", " -}}"})});
  }

  std::mt19937 random_;
};

void expect_as_released(const std::string& text, const OldInput& input, const OldOutput& old) {
  const Result<Template> parsed = parse_template(text);
  ASSERT_TRUE(parsed) << parsed.error().message;
  EXPECT_TRUE(text.find("{{") == std::string::npos || translate_placeholders(text));
  EXPECT_EQ(render(*parsed, input.labels, input.row, input.value), old.text);
  OldOutput noted;
  for (const Template::Read& read : parsed->reads) {
    if (read.source == Template::Read::Source::kRow) noted.columns.insert(read.name);
    if (read.is_copied) noted.copied.insert(read.name);
  }
  EXPECT_EQ(noted.columns, old.columns);
  EXPECT_EQ(noted.copied, old.copied);
}

TEST(TemplatePlaceholders, RandomOnesRenderAsReleased) {
  constexpr unsigned kSeeds = 10'000;
  unsigned accepted = 0;
  for (unsigned seed = 0; seed < kSeeds && !HasFailure(); ++seed) {
    OldTemplates random(seed);
    const std::string text = random.text();
    const OldInput input = random.input();
    SCOPED_TRACE(::testing::Message() << "seed " << seed << ": " << text);
    if (const std::optional<OldOutput> old = old_render(text, input)) {
      ++accepted;
      expect_as_released(text, input, *old);
    } else {
      EXPECT_TRUE(!parse_template(text) || !translate_placeholders(text));
    }
  }
  EXPECT_GT(accepted, kSeeds / 2);
  EXPECT_LT(accepted, kSeeds - (kSeeds / 20));
}

TEST(TemplatePlaceholders, TheLimitsOfGoTemplatesDoNotApply) {
  const OldInput input{.row = {{"big", std::string(1024, 'x')}}, .value = "1"};
  for (const char* placeholder : {"{{$row.none}}", "{{$row.big}}"}) {
    std::string text;
    while (text.size() < 90'000) text += placeholder;
    text += "{{$value}}";
    expect_as_released(text, input, old_render(text, input).value_or(OldOutput()));
  }
}

}  // namespace
}  // namespace lynxdb::alerts
