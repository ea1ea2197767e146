// Patterns have the same matches, with the same groups, in the windows of stored texts as in the
// whole texts: random templates, random values in them, patterns of all kinds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <numeric>
#include <random>

#include "platform/base/case_fold.h"
#include "platform/base/sanitized_testing.h"
#include "platform/io/file.h"
#include "query/expression/patterns/like_pattern.h"
#include "query/expression/patterns/match_automata.h"
#include "query/expression/patterns/regex.h"
#include "storage/segment/row_group_encoder.h"
#include "storage/segment/row_group_windows.h"
#include "storage/segment/segment_reader.h"

namespace lynxdb::scan {
namespace {

class WindowLines {
 public:
  explicit WindowLines(unsigned seed) : random_(seed) {}

  // A message that refers to the columns "user" and "took", with pieces of the patterns below in
  // unlikely places; and a line that refers to all three.
  event::EventBatch batch(std::size_t rows) {
    const std::vector<std::string> shapes = some_shapes();
    const std::string frame =
        pick({R"({"u":"~u","m":"~j","n":~n})", "~i h~n app: ~M", "~M", "~M ~m"});
    std::array<event::ColumnBuilder, 4> columns;
    for (std::size_t i = 0; i < rows; ++i) {
      if (!repeats_ || i % 3 == 0) {
        user_ = word();
        ms_ = static_cast<double>(below(90'000)) / 10;
        message_ = text(shapes[below(shapes.size())]);
      }
      columns[0].append_string(user_);
      columns[1].append_float(ms_);
      for (const std::size_t column : {2, 3}) {
        if (nulls_ && below(10) == 0)
          columns[column].append_null();
        else
          columns[column].append_string(column == 2 ? message_ : text(frame));
      }
    }
    event::EventBatch batch(rows);
    std::size_t column = 0;
    for (const char* name : {"user", "took", "message", "_raw"})
      batch.set(name, columns[column++].finish());
    return batch;
  }

  std::string regex() {
    return pick({"shard=([0-9]+)",
                 "shard=([0-9]*)",
                 "id=([0-9a-f]+)",
                 "by ([^ ]+)",
                 "by (\\S+) in ([0-9.]+)",
                 "in ([0-9]+)",
                 "(?:GET|PUT) (\\S*)by",
                 "=(\\d+)/(\\d+)",
                 "d=(\\w+)",
                 "at ([^,]*),",
                 "([a-z]+)=7",
                 " ([^=]*)",
                 "= (\\w+)",
                 "shard=([^x]+)x",
                 "a([0-9]+)",
                 "é(.+)",
                 "(?i)REQUEST ([a-z])",
                 "^(\\w+) ",
                 "(\\d+)$",
                 "(?m)^tax (.)",
                 "\\b(ax|ard|\\d\\d)\\b",
                 "\\Bx (\\d)",
                 "(\\d+\\.){3}\\d",
                 "(.)(.) bob",
                 "^a|7$|x{2}",
                 "\\\\\"(q)",
                 "([0-9a-f]{4})-([0-9a-f]{4})",
                 "(ms |é )+[a-z]",
                 "pool.*?(\\d)/",
                 "SKU-([A-C])",
                 "(anna|bob)1\\d?",
                 "m\":\"(\\w)",
                 "(?i)k(.)",
                 "x\\.y\\d{3}\\b"});
  }

  std::string like() {
    return pick({"%shard=1%", "by %", "%7", "%in%ms%", "%é _nna%", "%_ _ob%", "a_", "%TAX 1_%",
                 "%=%=%", "request%1", "%\"q%", "%__ é%"});
  }

  std::size_t below(std::size_t end) { return random_() % end; }

 private:
  std::string pick(const std::vector<std::string>& from) { return from[below(from.size())]; }

  std::vector<std::string> some_shapes() {
    nulls_ = below(2) == 0;
    risky_ = below(3) == 0;
    repeats_ = below(4) == 0;
    std::vector<std::string> shapes;
    for (std::size_t shape = 1 + below(4); shape > 0; --shape) {
      std::string parts;
      for (std::size_t part = 1 + below(7); part > 0; --part)
        parts += pick({"request GET ~u",
                       "by ~u ",
                       "in ~m ms ",
                       "shard=~n ",
                       "id=~x ",
                       "pool=~n/~n ",
                       "at ~i, ",
                       "= ~w",
                       "shard=",
                       "é ~w é",
                       "a~n",
                       " ",
                       "shard= ",
                       "tax ~n",
                       "id=~w",
                       "~x=~n ",
                       "shard~w=~n",
                       "~w shard=~n",
                       "\n",
                       "SKU-~s ",
                       "cart ~U ",
                       "id=~X ",
                       "SKU-~X",
                       "at ~c, ",
                       "a long way: shard=7; by bob; tax 12; a; "});
      shapes.push_back(parts);
    }
    return shapes;
  }

  std::string word() {
    if (risky_ && below(20) == 0)
      return pick(
          {"shard=5", "shar", "d=", "=7", "by x", "é", "\xff", "", "a=7 b", "\"q\"", "\u212a"});
    return pick({"anna", "bob", "c/d", "x.y"}) + std::to_string(below(1000));
  }

  std::string letters(std::string_view form, std::string_view alphabet) {
    std::string text;
    for (const char c : form) text += c == '-' ? c : alphabet[below(alphabet.size())];
    return text;
  }

  std::string value(char kind) {
    constexpr std::string_view kHex = "0123456789abcdef";
    std::string json;
    switch (kind) {
      case 'u':
        return user_;
      case 'm':
        return event::text(event::ValueView::floating(ms_));
      case 'M':
        return message_;
      case 'n':
        return std::to_string(below(300));
      case 'i':
        return fmt::format("10.0.{}.7", below(256));
      case 'c':
        return fmt::format("07:{:02}:{:02}.{:03}", below(60), below(60), below(1000));
      case 'w':
        return word();
      case 'x':
        return letters("xxxxxxxxxxxxxxxx", kHex);
      case 'X':
        return letters("xxxxxxxxxxxxxxxx", "0123456789ABCDEF");
      case 'U':
        return letters("xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx", kHex);
      case 's':
        return letters("xxxxxx", "ABCDEFGHJK2345");
      default:
        event::append_json_string(message_, json);
        return json.substr(1, json.size() - 2);
    }
  }

  std::string text(const std::string& shape) {
    std::string text;
    for (std::size_t i = 0; i < shape.size(); ++i)
      text += shape[i] == '~' ? value(shape[++i]) : shape.substr(i, 1);
    return text;
  }

  std::mt19937 random_;
  bool nulls_ = false;
  bool risky_ = false;
  bool repeats_ = false;
  std::string user_;
  double ms_ = 0;
  std::string message_;
};

// A regular expression, and maybe a LIKE pattern beside it.
class WindowReader {
 public:
  explicit WindowReader(WindowLines& lines)
      : name_(lines.regex()), regex_(*query::Regex::compile(name_)) {
    std::vector<query::RegexTree> trees = {query::parse_regex(name_, false).value()};
    if (lines.below(3) == 0) {
      const std::string pattern = lines.like();
      name_ += " and " + pattern;
      // A pattern that folds letters beyond ASCII has no tree, and gets whole texts.
      const bool ignores_case = lines.below(2) == 0 && !base::needs_folding(pattern);
      trees.push_back(like_.emplace(pattern, ignores_case).tree().value());
    }
    automaton_ = query::match_automaton(trees);
  }

  explicit WindowReader(const std::string& regex)
      : name_(regex),
        regex_(*query::Regex::compile(name_)),
        automaton_(query::match_automaton(std::array{query::parse_regex(name_, false).value()})) {}

  const std::string& name() const { return name_; }
  const base::MatchAutomaton& automaton() const { return *automaton_; }

  // All matches with their groups.
  std::string seen_in(event::ValueView value) const {
    if (value.is_null()) return "null";
    const std::string_view text = value.as_string();
    std::string seen = like_ && like_->matches(text) ? "like" : "";
    std::vector<std::string_view> groups(regex_->group_count() + 1);
    for (std::size_t at = 0; regex_->find(text, groups, at);
         at = query::Regex::after(text, groups[0]))
      for (const std::string_view group : groups)
        seen += group.data() == nullptr ? "-" : "<" + std::string(group) + ">";
    return seen;
  }

 private:
  std::string name_;
  query::RegexPtr regex_;
  std::optional<query::LikePattern> like_;
  std::shared_ptr<const base::MatchAutomaton> automaton_;
};

struct StoredLines {
  explicit StoredLines(const event::EventBatch& batch) {
    const segment::FieldOptions options{.compression = segment::Compression::kLz4};
    chunks = segment::encode_fields(batch, options, [] {});
    for (std::size_t i = 0; i < chunks.size(); ++i)
      named.push_back({batch.fields()[i].name, chunks[i].bytes});
  }

  std::vector<segment::EncodedChunk> chunks;
  std::vector<segment::NamedChunk> named;
};

// Compares windows with whole texts for eight random patterns, and counts what that proved.
struct WindowComparison {
  template <typename Windows>
  void run(WindowLines& lines, const event::EventBatch& batch, const Windows& windows_of) {
    for (int i = 0; i < 8; ++i) {
      const WindowReader reader(lines);
      const std::string field = i % 2 == 0 ? "message" : "_raw";
      SCOPED_TRACE(fmt::format("{} in {}", reader.name(), field));
      const Result<event::ColumnPtr> windows = windows_of(field, reader.automaton());
      ASSERT_TRUE(windows) << windows.error().message;
      for (std::size_t row = 0; *windows != nullptr && row < batch.rows(); ++row) {
        const event::ValueView whole = (*batch.find(field))->view(row);
        const event::ValueView window = (*windows)->view(row);
        const std::string expected = reader.seen_in(whole);
        ASSERT_EQ(reader.seen_in(window), expected) << event::text(whole) << "\n"
                                                    << event::text(window);
        if (whole.is_null()) continue;
        found += expected.empty() ? 0 : 1;
        shorter += window.as_string().size() < whole.as_string().size() ? 1 : 0;
      }
    }
  }

  std::size_t shorter = 0;
  std::size_t found = 0;
};

TEST(TextWindows, HaveTheMatchesOfTheWholeTexts) {
  constexpr unsigned kSeeds = base::testing::kIsSanitized ? 20 : 80;
  WindowComparison compared;
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    WindowLines lines(seed);
    const event::EventBatch batch = lines.batch(400);
    const StoredLines stored(batch);
    compared.run(lines, batch, [&](const std::string& field, const auto& automaton) {
      return segment::decode_windows(stored.named, field, automaton, nullptr);
    });
  }
  EXPECT_GT(compared.found, 200U * kSeeds);
  EXPECT_GT(compared.shorter, 800U * kSeeds);
}

TEST(TextWindows, HaveTheMatchesOfTheWholeTextsOfAFewRows) {
  constexpr unsigned kSeeds = base::testing::kIsSanitized ? 10 : 40;
  WindowComparison compared;
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    WindowLines lines(seed);
    const event::EventBatch batch = lines.batch(400);
    const StoredLines stored(batch);
    std::vector<std::uint32_t> rows;
    for (std::uint32_t row = seed; row < batch.rows(); row += 1 + row * seed % 9)
      rows.push_back(row);
    compared.run(lines, batch.take(rows), [&](const std::string& field, const auto& automaton) {
      return segment::decode_windows(stored.named, field, automaton, nullptr, &rows);
    });
  }
  EXPECT_GT(compared.found, 30U * kSeeds);
  EXPECT_GT(compared.shorter, 120U * kSeeds);
}

// Each row group of the file is a batch of WindowLines, in chunks of version 3 or lower.
TEST(TextWindows, HaveTheMatchesOfTextsWithInlineTemplates) {
  const auto source = segment::LocalByteSource::open(
      io::posix(), LYNXDB_SOURCE_DIR "/tests/storage/data/window_lines.lsg");
  const auto stored = segment::SegmentReader::open(source.value()).value();
  const auto groups = static_cast<unsigned>(stored->footer().row_groups.size());
  ASSERT_EQ(groups, 12U);
  WindowComparison compared;
  for (unsigned group = 0; group < groups; ++group) {
    SCOPED_TRACE(group);
    WindowLines lines(group);
    compared.run(lines, stored->read(group, stored->field_names(group)).value(),
                 [&](const std::string& field, const auto& automaton) {
                   return stored->read_windows(group, field, &automaton);
                 });
  }
  EXPECT_GT(compared.found, 100U * groups);
  EXPECT_GT(compared.shorter, 400U * groups);
}

TEST(TextWindows, HaveTheMatchesOfLinesThatReferToManyTemplates) {
  constexpr std::size_t kRows = 3000;
  std::mt19937_64 random(1);
  event::ColumnBuilder messages;
  event::ColumnBuilder lines;
  std::vector<std::int64_t> times;
  for (std::size_t row = 0; row < kRows; ++row) {
    std::string marks;  // Never a slot, so they make many templates.
    const std::uint64_t kind = random() % 2 == 0 ? random() % 4 : random() % 700;
    for (std::uint64_t rest = kind; rest > 0; rest /= 6) marks += "!?;|~^"[rest % 6];
    const std::string message =
        fmt::format("00:{:02}:{:02} {} \"job\" {} id={:016x}{}", row / 60, row % 60, marks,
                    kind % 20 == 5 ? fmt::format("took {}", random() % 99) : "is idle", random(),
                    kind % 50 == 7 ? "\took 5" : "");
    times.push_back(static_cast<std::int64_t>(row) * 1'000'000'000);
    messages.append_string(message);
    std::string line = "{\"m\":";
    event::append_json_string(message, line);
    row % 11 == 0 ? lines.append_null() : lines.append_string(line + "}");
  }
  event::EventBatch batch(kRows);
  batch.set("_time", event::Column::timestamps(times));
  batch.set("message", messages.finish());
  batch.set("_raw", lines.finish());
  const StoredLines stored(batch);
  std::vector<std::uint32_t> all_rows(kRows);
  std::iota(all_rows.begin(), all_rows.end(), 0U);
  for (const auto& [pattern, has_literal] : {std::pair("took (\\d+)", true),
                                             {"(\\w+) id=", true},
                                             {":(\\d7) ", false},
                                             {"(?i)NOWHERE(.)", true},
                                             {"^(.{5})", false}}) {
    const WindowReader reader(pattern);
    for (const std::string field : {"message", "_raw"}) {
      event::ColumnPtr windows =
          segment::decode_windows(stored.named, field, reader.automaton(), nullptr).value();
      // Without a literal, texts of so many templates are cheaper whole, unless rows are named.
      ASSERT_EQ(windows == nullptr, field == "message" && !has_literal) << pattern;
      if (windows == nullptr)
        windows =
            *segment::decode_windows(stored.named, field, reader.automaton(), nullptr, &all_rows);
      ASSERT_NE(windows, nullptr);
      for (std::size_t row = 0; row < kRows; ++row)
        ASSERT_EQ(reader.seen_in(windows->view(row)),
                  reader.seen_in((*batch.find(field))->view(row)))
            << pattern << " in " << field << ' ' << row;
      std::vector<std::uint32_t> rows;
      for (std::uint32_t row = 0; row < kRows; row += 7) rows.push_back(row);
      const event::ColumnPtr few =
          segment::decode_windows(stored.named, field, reader.automaton(), nullptr, &rows).value();
      for (std::size_t i = 0; i < rows.size(); ++i)
        ASSERT_EQ(reader.seen_in(few->view(i)), reader.seen_in(windows->view(rows[i])))
            << pattern << " in " << field << ' ' << rows[i];
    }
  }
}

TEST(TextWindows, AreFewAndShortWhereRandomIdsSurroundTheMatch) {
  std::mt19937_64 random(1);
  event::ColumnBuilder messages;
  event::ColumnBuilder lines;
  for (int i = 0; i < 2000; ++i) {
    std::string code;
    while (code.size() < 7) code += "ABCDEFGHJKLMNPQ2345"[random() % 19];
    const std::string message =
        i % 2 == 0
            ? fmt::format("item P-{} in bay {} since {}", code, i % 10, random() % 1000)
            : fmt::format("cart {:08x}-{:04x}-4{:03x}-a{:03x}-{:012x} is full", random() >> 32U,
                          random() >> 48U, random() >> 52U, random() >> 52U, random() >> 16U);
    messages.append_string(message);
    lines.append_string(fmt::format("pid {}: {}", random() % 100'000, message));
  }
  event::EventBatch batch(2000);
  batch.set("message", messages.finish());
  batch.set("_raw", lines.finish());
  const StoredLines stored(batch);
  const auto automaton =
      query::match_automaton(std::array{*query::parse_regex("bay (\\d+)", false)});
  for (const char* field : {"message", "_raw"}) {
    const event::ColumnPtr windows =
        *segment::decode_windows(stored.named, field, *automaton, nullptr);
    ASSERT_NE(windows, nullptr) << field;
    EXPECT_EQ(windows->view(4).as_string(), "bay 4");
    EXPECT_EQ(windows->view(5).as_string(), "");
    EXPECT_LT(windows->dictionary()->size(), 100U);
  }
}

}  // namespace
}  // namespace lynxdb::scan
