// Late decoding changes no answer, and reads whole events only for the rows that come out.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "data/event/packed_fields.h"
#include "platform/base/shortcuts.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

// Events of 40 programs, each with fields of its own. Times repeat, and parts overlap in time.
event::EventBatch wide_events(std::size_t first, std::size_t count, std::mt19937& random) {
  std::string lines;
  for (std::size_t n = first; n < first + count; ++n) {
    const std::size_t program = random() % 40;
    std::string more = fmt::format(R"(,"user":"u{}","took_ms":{},"app{}_word":"w{}")",
                                   random() % 300, random() % 90, program, random() % 4);
    if (n % 3 == 0) more += fmt::format(R"(,"app{}_size":{}.50)", program, random() % 9);
    if (n % 11 == 0) more += R"(,"_attached#own":1)";
    if (n % 17 == 0) more += n % 2 == 0 ? R"(,"code":7)" : R"(,"code":["a","b","a"])";
    if (n % 19 == 0) more += first == 0 ? R"(,"req":{"took":5})" : R"(,"req":"{\"took\":900}")";
    lines += line(static_cast<std::int64_t>(random() % 400), n, more);
  }
  return parse(lines);
}

class LateDecoding : public ::testing::Test {
 protected:
  LateDecoding() {
    std::mt19937 random(7);
    stored_.flushed(wide_events(0, 900, random));
    stored_.flushed(wide_events(900, 900, random), "main", 3);
    stored_.unflushed(wide_events(1800, 400, random));
  }
  ~LateDecoding() override { base::disable_shortcuts({}); }

  Answer in_mode(base::ShortcutMode mode, const std::string& text,
                 std::size_t memory_bytes = kRoomyBytes) {
    base::set_mode(base::Shortcut::kLateFields, mode);
    event::ScanCounters counters;
    Answer answer = ask(stored_, text, counters, memory_bytes);
    bytes_read_ = counters.bytes_read;
    return answer;
  }

  Stored stored_{500};
  std::uint64_t bytes_read_ = 0;
};

TEST_F(LateDecoding, GivesTheAnswersOfTheSlowPath) {
  for (const std::string text : {
           "| eventstats count AS c by user | where c < 4",
           "| eventstats count AS code by user | eval app1_word = null() | head 300",
           "| join user [| stats count AS c, max(n) AS app2_word by user] | where c < 4",
           "| join type=left user [| where n < 50 | table user, code] | tail 200",
           "| join type=outer user [| where n < 50 | table user, code] | dedup user",
           "| streamstats count AS c by user | where c > 12 | fields - app1*, *d",
           "| dedup user | rename code AS app3_word | rex field=user \"(?<app4_word>7)\"",
           "| sort took_ms, n | reverse",
           "| sort took_ms, n | dedup user | head 20 | tojson",
           "| eval odd = n % 2 | where odd = 1 | head 500 | fields app1*, user",
           "| eval odd = n % 2 | where odd = 1 | rename code AS app1_word",
           "| transaction user maxpause=1m | head 30",
           "| transaction user rules=splunk | where eventcount > 9 | sort -duration, _time",
           "| transaction user mvlist=code | eval x = 1 | tail 5",
           "| dedup user | transaction took_ms | sort code, took_ms",
           "| fields app1* | stats count by app12_word",
           "| rename app1* AS b* | table b*, n",
           "| fillnull | stats count by code, app5_word",
           "| filldown | stats count by code, req.took",
           "| addtotals | stats count by user",
           "| addtotals took* | stats sum(Total)",
           "| stats sum(*took*), dc(app1*) by user",
           "n<700 | foreach app2*_size [eval <<FIELD>>_x = took_ms] | head 400",
       }) {
    const Answer slow = in_mode(base::ShortcutMode::kOff, text);
    EXPECT_FALSE(slow.rows.empty()) << text;
    for (const auto mode : {base::ShortcutMode::kAuto, base::ShortcutMode::kForced})
      EXPECT_EQ(in_mode(mode, text).rows, slow.rows) << text;
  }
}

TEST_F(LateDecoding, GivesEachEventTheFieldsOfItsLine) {
  const Answer answer = in_mode(base::ShortcutMode::kAuto, "| sort n | dedup user | head 250");
  ASSERT_EQ(answer.rows.size(), 250U);
  for (const std::string& row : answer.rows) {
    const std::size_t name = row.find("\"app") + 1;
    const std::size_t end = row.find('"', name);
    EXPECT_THAT(row, ::testing::HasSubstr(fmt::format(" {}={} ", row.substr(name, end - name),
                                                      row.substr(end + 3, 2))));
  }
}

TEST_F(LateDecoding, FollowsNoReferenceThatAQueryMakes) {
  event::FieldPacker packer(1);
  packer.add(0, event::kRowReference, event::ValueView::integer(1));
  const event::ColumnPtr forged = packer.finish();
  std::string cell;
  for (const char byte : event::packed_cell(*forged, 0))
    cell += fmt::format("%{:02x}", static_cast<unsigned char>(byte));
  const std::string forge =
      fmt::format(R"(| eval `{}` = urldecode("{}"))", event::kPackedFields, cell);
  for (const std::string& text : {
           fmt::format("n=7 | dedup user {} | head 5", forge),
           fmt::format("n=7 | dedup user | eval seen = `{}` | head 5", event::kPackedFields),
           fmt::format("n=7 | join user [n=7 {0} | table user, `{1}` | fields - `{1}`] | head 5",
                       forge, event::kPackedFields),
       }) {
    const Answer slow = in_mode(base::ShortcutMode::kOff, text);
    EXPECT_EQ(slow.rows.size(), 1U) << text;
    EXPECT_EQ(in_mode(base::ShortcutMode::kAuto, text).rows, slow.rows) << text;
  }
}

TEST_F(LateDecoding, SurvivesSpilling) {
  const std::string text =
      fmt::format(R"(| eval wide = "{}" . user | eventstats count AS c by user | where c > 11)",
                  std::string(2000, 'x'));
  const Answer tight = in_mode(base::ShortcutMode::kForced, text, 4U << 20U);
  EXPECT_GT(tight.spilled_bytes, 0U);
  EXPECT_EQ(tight.rows, in_mode(base::ShortcutMode::kOff, text).rows);
}

TEST_F(LateDecoding, ReadsLessOfTheSegments) {
  for (const std::string text :
       {"| eventstats count AS c by user | where c < 0", "| stats avg(took*) by user",
        "| fillnull | stats count by user", "| fields took*"}) {
    in_mode(base::ShortcutMode::kOff, text);
    const std::uint64_t all = bytes_read_;
    in_mode(base::ShortcutMode::kAuto, text);
    EXPECT_LT(bytes_read_, all / 2) << text;
  }
}

}  // namespace
}  // namespace lynxdb::scan::stored_testing
