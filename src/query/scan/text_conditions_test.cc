// Conditions that are decided from templates and dictionaries keep the rows that they keep of plain
// text, also under a role that hides fields, and read no values that a match cannot touch.
#include <fmt/format.h>

#include <atomic>
#include <random>

#include "query/engine/restricted_scan.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan {
namespace {

class CountedBytes final : public segment::ByteSource {
 public:
  CountedBytes(const std::string& bytes, std::atomic<std::uint64_t>& count)
      : memory_(bytes), count_(count) {}

  std::uint64_t size() const override { return memory_.size(); }
  std::uint64_t gap_bytes() const override { return 0; }
  Result<segment::SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    count_ += size;
    return memory_.read(offset, size);
  }

 private:
  segment::MemoryByteSource memory_;
  std::atomic<std::uint64_t>& count_;
};

class TextConditions : public ::testing::Test {
 protected:
  static constexpr std::size_t kRows = 3000;

  TextConditions() {
    flushed_.open_bytes = [this](const std::string& bytes) {
      stored_bytes_ = bytes.size();
      return std::make_shared<CountedBytes>(bytes, read_bytes_);
    };
  }

  std::size_t below(std::size_t end) { return random_() % end; }

  std::string word_of(std::string_view letters, std::size_t size) {
    std::string word;
    while (word.size() < size) word += letters[below(letters.size())];
    return word;
  }

  std::string message() {
    switch (below(60)) {
      case 0:
        return fmt::format("upstream Timeout after {} ms", below(900));
      case 1:
        return fmt::format("dial 10.4.0.{}: connection refused", below(20));
      case 2:
        return fmt::format(R"(failed\n\tat \"a/b\" {})", word_of("!?;~", 4));
      default:
        return "request completed";
    }
  }

  // JSON, or logfmt within the member `_raw`.
  void store(bool is_json) {
    std::string lines;
    for (std::size_t n = 0; n < kRows; ++n) {
      const std::string trace = word_of("0123456789abcdef", 64);
      const std::string pod = "w1x2" + word_of("bcdfghjkmnpqrstvwxz2456789", 40);
      const std::size_t status = below(9) == 0 ? 500 + below(4) : 200;
      lines += stored_testing::line(
          0, n,
          is_json ? fmt::format(R"(,"msg":"{}","status":{},"pod":"{}","trace":"{}"{})", message(),
                                status, pod, trace, n % 50 == 0 ? R"(,"tags":["red",7])" : "")
                  : fmt::format(R"(,"_raw":"pod={} status={} trace={} {}")", pod, status, trace,
                                message()));
    }
    const event::EventBatch batch = stored_testing::parse(lines);
    for (std::size_t row = 0; row < kRows; ++row)
      texts_.push_back(event::text((*batch.find(event::kRaw))->view(row)));
    plain_.unflushed(batch);
    flushed_.flushed(batch);
  }

  // Mostly of a rare line, and without what would need quoting.
  std::string some_text() {
    std::string text = texts_[below(kRows)];
    for (int i = 0; i < 20 && text.find("completed") != std::string::npos; ++i)
      text = texts_[below(kRows)];
    text = text.substr(below(text.size()), 1 + below(14));
    std::erase_if(text, [](char c) { return c == '"' || c == '\\' || c == '{' || c == '['; });
    if (!text.empty() && below(4) == 0) text[0] = static_cast<char>(std::toupper(text[0]));
    return text.empty() ? "e" : text;
  }

  std::string some_filter() {
    const std::array<const char*, 16> forms = {
        R"(search "{0}")",
        R"(search NOT "{0}")",
        R"-(search TERM("{0}") OR TERM(at))-",
        R"-(search TERM("{0}", word) NOT TERM("tat", word))-",
        R"(search "{0}" OR "{1}")",
        R"(search status=503 "{0}*{1}")",
        R"(search trace="*{0}*" OR msg!="*{1}*")",
        R"(search _raw=~"{0}" _raw!="{1}")",
        R"(where contains(_raw, "{0}"))",
        R"(where NOT contains(_raw, "{0}"))",
        R"(where _raw !~ "{0}|{1}")",
        R"(where _raw NOT LIKE "%{0}%" AND status=501)",
        R"(where NOT match(msg, "(?i){0}"))",
        R"(regex "(?i).*({0}|{1}).*")",
        R"(regex _raw!="{0}.*\d$")",
        R"(regex "status.{{1,2}}50[12].*{0}")"};
    std::array<std::string, 2> texts = {some_text(), some_text()};
    for (std::string& text : texts)
      std::ranges::replace_if(text, [](char c) { return c == '?' || c == '}' || c == ']'; }, '.');
    return fmt::format(fmt::runtime(forms[below(forms.size())]), texts[0], texts[1]);
  }

  static std::vector<std::string> rows_hiding_pods(stored_testing::Stored& stored,
                                                   const std::string& text) {
    const query::ScanGrant grant{.hide = {"pod"}};
    event::ScanCounters counters;
    const auto open = [&](const auto& names, const auto& request, query::Execution& execution) {
      return query::open_restricted({&grant, 1}, request, 0, [&](const query::ScanRequest& left) {
        return open_store_source(stored.view(), stored.opener(), names, left, execution, counters);
      });
    };
    return stored_testing::ask(text, open).rows;
  }

  // Of the stored bytes, without what opening the segment takes.
  double share_read_by(const auto& ask) {
    ask();
    read_bytes_ = 0;
    ask();
    return static_cast<double>(read_bytes_) / static_cast<double>(stored_bytes_);
  }

  std::mt19937_64 random_{11};
  std::vector<std::string> texts_;
  std::atomic<std::uint64_t> read_bytes_{0};
  std::atomic<std::uint64_t> stored_bytes_{0};
  stored_testing::Stored plain_;
  stored_testing::Stored flushed_{kRows};
};

class TextConditionsOfLines : public TextConditions, public ::testing::WithParamInterface<bool> {};

TEST_P(TextConditionsOfLines, KeepTheRowsThatTheyKeepOfPlainText) {
  store(GetParam());
  std::size_t some_pass = 0;
  for (int i = 0; i < 150; ++i) {
    const std::string filter = some_filter();
    // Behind `head`, a filter is not given to the store.
    const auto expected = stored_testing::rows_of(plain_, "| head 9999 | " + filter + " | table n");
    ASSERT_EQ(stored_testing::rows_of(flushed_, "| " + filter + " | table n"), expected) << filter;
    some_pass += !expected.empty() && expected.size() < kRows ? 1 : 0;
  }
  EXPECT_GT(some_pass, 50U);
}

TEST_P(TextConditionsOfLines, ReadNoIdsThatAMatchCannotTouch) {
  store(GetParam());
  for (const std::string filter :
       {"search timeout", R"(search "connection refused")", R"(search NOT "request completed")",
        R"(regex "(?i)error|fail|panic")", R"(where NOT contains(_raw, "completed"))",
        R"(regex "after \d\d ms")", R"(search "after 10")", R"(search TERM("timeout", word))",
        R"(search "=503 ")", R"(regex "status\W+50[12]")"}) {
    const auto count = [&] { stored_testing::rows_of(flushed_, "| " + filter + " | stats count"); };
    EXPECT_LT(share_read_by(count), 0.1) << filter;
  }
}

INSTANTIATE_TEST_SUITE_P(LogfmtAndJson, TextConditionsOfLines, ::testing::Bool());

TEST_F(TextConditions, FindWordsInTheFieldsThatARoleShows) {
  store(true);
  std::vector<std::string> filters = {"search tags", "search red",      "search 503",
                                      "search w1x2", "search ailed",    R"(search "tat ")",
                                      "search pod",  R"(search "a/b")", R"(search "status\":50")"};
  while (filters.size() < 40) filters.push_back(some_filter());
  for (const std::string& filter : filters) {
    const auto expected = rows_hiding_pods(plain_, "| head 9999 | " + filter + " | table n");
    ASSERT_EQ(rows_hiding_pods(flushed_, "| " + filter + " | table n"), expected) << filter;
    ASSERT_EQ(rows_hiding_pods(plain_, "| " + filter + " | table n"), expected) << filter;
  }
  // Every hidden value has it.
  const auto guess = [&] { EXPECT_TRUE(rows_hiding_pods(flushed_, "w1x2").empty()); };
  EXPECT_LT(share_read_by(guess), 0.1);
}

TEST_F(TextConditions, ReadNoWholeEventForAWordInAHiddenLine) {
  std::string lines;
  for (std::size_t n = 0; n < kRows; ++n)
    lines += stored_testing::line(
        0, n,
        fmt::format(R"(,"message":"{}","trace":"{}")",
                    n == 7 ? "a secret that is shown" : R"({\"pod\":\"secret guess\"})",
                    word_of("0123456789abcdef", 64)));
  flushed_.flushed(stored_testing::parse(lines));
  EXPECT_EQ(rows_hiding_pods(flushed_, "secret").size(), 1U);
  const auto guess = [&] { EXPECT_TRUE(rows_hiding_pods(flushed_, "guess").empty()); };
  EXPECT_LT(share_read_by(guess), 0.1);
}

}  // namespace
}  // namespace lynxdb::scan
