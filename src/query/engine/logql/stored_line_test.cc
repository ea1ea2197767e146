// Stages give the same entries from stored columns as from the line, whatever the two hold, and
// the conditions that a scan gets agree with them.
#include "query/engine/logql/stored_line.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "platform/base/utf8.h"
#include "query/engine/logql/entry_reader.h"
#include "query/engine/logql/scan_conditions.h"
#include "query/engine/plan/row_condition.h"

namespace lynxdb::query {
namespace {

using event::Value;
using StoredEvent = std::map<std::string, Value>;

struct Written {
  std::string text;  // As JSON.
  Value stored;      // What ingest might make of it.
};

class AwkwardEvents {
 public:
  explicit AwkwardEvents(unsigned seed) : random_(seed), values_(seed) {}

  // Events of one `form` have the same keys, and other values.
  StoredEvent next_of(unsigned form) {
    random_.seed(form);
    return next();
  }

  StoredEvent next() {
    StoredEvent event;
    std::string line = one_in(2) ? object("", event) : pairs(event);
    if (one_in(8))
      line = pick<std::string>({"", "plain text", "[a] n=5", "\"x\"", " " + line, line + " x",
                                line.substr(0, line.size() / 2), "[" + line + "]",
                                R"({"log":"a=x y\n","stream":"stdout"})"});
    if (one_in(5)) line = envelope(line, event);
    event[std::string(event::kRaw)] = Value::string(line);
    // As by a pipeline or a mask.
    if (one_in(6)) event[pick<std::string>({"a", "n", "o.a", "o_a"})] = value().stored;
    if (one_in(10)) event.erase(pick<std::string>({"a", "n", "o.a"}));
    add_names(event);
    return event;
  }

 private:
  bool one_in(unsigned n) { return random_() % n == 0; }
  template <typename T>
  T pick(const std::vector<T>& choices) {
    return choices[random_() % choices.size()];
  }

  Written pick_value(const std::vector<Written>& choices) {
    return choices[values_() % choices.size()];
  }

  Written value() {
    if (values_() % 4 != 0)
      return pick_value({{R"("x")", Value::string("x")},
                         {R"("x y")", Value::string("x y")},
                         {"5", Value::integer(5)},
                         {"500", Value::integer(500)},
                         {"1.5", Value::floating(1.5)},
                         {"5.0", Value::floating(5)},
                         {"true", Value::boolean(true)}});
    return pick_value({{"1.50", Value::floating(1.5)},
                       {"5e2", Value::integer(500)},
                       {"05", Value::integer(5)},
                       {"5", Value::floating(5)},
                       {R"("")", Value::string("")},
                       {R"("2s")", Value::string("2s")},
                       {R"("\u0078")", Value::string("x")},
                       {R"("\q")", Value::string("\\q")},
                       {R"("x\ufffdy")", Value::string("x\xef\xbf\xbd"
                                                       "y")},
                       {"\"x\xffy\"", Value::string("x\xffy")},
                       {R"("p n=7 q")", Value::string("p n=7 q")},
                       {"[1]", Value::string("[1]")},
                       {R"([{"a":"é"}])", Value::string("[{}]")},
                       {R"({"a":5})", Value::integer(5)},
                       {R"("\ud83d\ude00")", Value::string("😀")},
                       {"1234567890123456789", Value::integer(1'234'567'890'123'456'789)},
                       {"-5", Value::integer(-5)},
                       {"1.50", Value::floating(1.5, 2)},
                       {"1.5", Value::floating(1.5, 2)},
                       {"0.0000001", Value::floating(1e-7)},
                       {"5.", Value::floating(5)},
                       {"5.5", Value::integer(5)},
                       {"é", Value::string("é")},
                       {R"("5")", Value::integer(5)},
                       {"x", Value::string("x")},
                       {R"("x","n":"y")", Value::string(R"(x","n":"y)")},
                       {"null", Value()}});
  }

  std::string key() {
    return one_in(4)
               ? pick<std::string>({"o.a", "o_a", "o-a", " a", "app", "", "_a", "a_extracted"})
               : pick<std::string>({"a", "n", "o", "b", "c"});
  }

  std::string object(const std::string& prefix, StoredEvent& event) {
    std::string members;
    for (auto count = random_() % 4; count > 0; --count) {
      const std::string name = key();
      const bool is_nested = name == "o" && !one_in(4);
      const Written written = is_nested ? Written{object(prefix + "o.", event), {}} : value();
      if (!(prefix + name).empty() && !is_nested) event[prefix + name] = written.stored;
      members += fmt::format(R"({}"{}":{})", members.empty() ? "" : ",", name, written.text);
    }
    return "{" + members + "}";
  }

  std::string pairs(StoredEvent& event) {
    std::string line;
    for (auto count = random_() % 4; count > 0; --count) {
      const std::string name = key();
      const Written written = value();
      if (!name.empty()) event[name] = written.stored;
      line += one_in(12) ? name + " " : fmt::format("{}={} ", name, written.text);
    }
    return line;
  }

  std::string envelope(const std::string& line, StoredEvent& event) {
    std::string text = R"({"log":)";
    event::append_json(event::ValueView::string(line + pick<std::string>({"", "\n"})), text);
    if (!one_in(4)) event["log"] = Value::string(one_in(4) ? line + "\n" : line);
    const std::string others = object("", event).substr(1);
    return text + R"(,"stream":"stdout")" + (others == "}" ? "" : ",") + others;
  }

  void add_names(StoredEvent& event) {
    if (one_in(2)) return;
    std::string names = one_in(10) ? "" : "app\xff";
    event["app"] = Value::string("x");
    if (one_in(6)) names += "a\xff";
    if (!one_in(6)) {
      event::append_mark(event::Mark::kClasses, "", names);
      event::append_mark(event::Mark::kLabel, "app", names);
    }
    if (one_in(4)) event::append_mark(event::Mark::kSpacing, "a", names);
    if (one_in(4)) event::append_mark(event::Mark::kLineEnd, "\n", names);
    event[std::string(event::kAttachedNames)] = Value::string(names);
  }

  std::mt19937 random_;
  std::mt19937 values_;
};

event::EventBatch stored_batch(const std::vector<StoredEvent>& events) {
  std::map<std::string, std::vector<Value>> columns;
  for (std::size_t row = 0; row < events.size(); ++row)
    for (const auto& [name, value] : events[row])
      columns.try_emplace(name, events.size()).first->second[row] = value;
  event::EventBatch batch(events.size());
  for (auto& [name, values] : columns) batch.set(name, event::Column::mixed(std::move(values)));
  if (event::ColumnPtr notes = event::compare_lines_with_fields(batch))
    batch.set(event::kLineFields, std::move(notes));
  if (const event::ColumnPtr* names = batch.find(event::kAttachedNames))
    batch.set(event::kLabelNames, event::ColumnPtr(*names));
  return batch;
}

// Small batches have columns of one type, and large ones mixed columns. In half of them the lines
// resemble each other.
event::EventBatch awkward_batch(unsigned seed) {
  AwkwardEvents random(seed);
  std::vector<StoredEvent> events(seed % 10 < 2 ? 200 : 3);
  for (std::size_t i = 0; i < events.size(); ++i)
    events[i] = seed % 2 == 0 ? random.next()
                              : random.next_of((100 * seed) + static_cast<unsigned>(i / 10));
  return stored_batch(events);
}

EntryReader reader_of(const std::string& stages, const std::vector<std::string>& labels = {},
                      std::optional<logql::Unwrap> unwrap = std::nullopt) {
  const logql::WantedLabels wanted(std::in_place, labels.begin(), labels.end());
  return *EntryReader::make({.word = "logql_filter", .texts = {"{}", stages}},
                            {.unwrap = std::move(unwrap), .output = {wanted, false}});
}

std::string entry_text(const logql::Entry* entry, const std::vector<std::string>& labels) {
  if (entry == nullptr) return "dropped";
  std::string text;
  for (const std::string& name : labels)
    if (const logql::Label* label = logql::find_label(entry->labels, name))
      text += fmt::format("{}={};", name, label->value);
  return text;
}

// As a scan delivers it: the rows that are known have no line.
event::EventBatch without_known_lines(event::EventBatch batch, const std::string& request) {
  const event::ColumnPtr* const notes = batch.find(event::kLineFields);
  if (notes == nullptr || request.empty()) return batch;
  const event::ColumnPtr known = event::known_lines(*notes, request);
  std::vector<std::uint32_t> rows(batch.rows());
  for (std::uint32_t row = 0; row < rows.size(); ++row)
    rows[row] = known->is_null(row) ? row : event::kNoRow;
  batch.set(request, known);
  batch.set(event::kRaw, event::take(*batch.find(event::kRaw), rows));
  return batch;
}

bool meets(const RowCondition& condition, const event::EventBatch& batch, std::size_t row) {
  using enum RowCondition::Join;
  const auto is_met = [&](const RowCondition& part) { return meets(part, batch, row); };
  if (condition.join == kAll) return std::ranges::all_of(condition.parts, is_met);
  if (condition.join != kNone)
    return std::ranges::any_of(condition.parts, is_met) == (condition.join == kAny);
  RowMask mask(batch.rows(), false);
  mask.set(row);
  condition.test->filter(batch, mask);
  return mask.any();
}

std::shared_ptr<const RowCondition> line_filter_condition(const EntryReader& reader) {
  std::vector<ScanFilter> filters(1);
  take_line_filters_apart(reader, filters);
  return filters.back().condition;
}

std::string line_in(const event::EventBatch& batch, std::size_t row) {
  return event::text((*batch.find(event::kRaw))->view(row));
}

const std::vector<std::string> kParsers = {"| json",
                                           "| logfmt",
                                           "| json | logfmt | drop __error__",
                                           "| drop a | logfmt | json",
                                           R"(| json a, n, o_a="o.a")",
                                           R"(| logfmt | json a="o", n="o_a")",
                                           R"(| logfmt a, n="o_a", app="n")"};

TEST(StoredLine, GivesTheLabelsThatTheLineGives) {
  const std::vector<std::vector<std::string>> wanted = {{"a", "__error__", "__error_details__"},
                                                        {"n", "app"},
                                                        {"o_a", "o"},
                                                        {"a_extracted"},
                                                        {"log", "stream"}};
  std::vector<event::EventBatch> batches;
  for (unsigned seed = 0; seed < 100; ++seed) batches.push_back(awkward_batch(seed));
  std::size_t known = 0;
  for (const std::string& stages : kParsers) {
    for (const std::vector<std::string>& labels : wanted)
      for (const EntryReader reader = reader_of(stages, labels);
           const event::EventBatch& batch : batches) {
        const event::EventBatch scanned = without_known_lines(batch, reader.known_lines_request());
        known += (*scanned.find(event::kRaw))->null_count();
        BatchEntries plain(reader, batch);
        BatchEntries stored(reader, scanned);
        for (std::size_t row = 0; row < batch.rows(); ++row)
          ASSERT_EQ(entry_text(stored.run(row), labels), entry_text(plain.run(row), labels))
              << line_in(batch, row) << ' ' << stages;
      }
  }
  EXPECT_GT(known, 10'000U);
}

TEST(StoredLine, ImpliedFiltersKeepEveryEntryThatPasses) {
  std::vector<event::EventBatch> batches;
  for (unsigned seed = 0; seed < 30; ++seed) batches.push_back(awkward_batch(seed));
  std::size_t ruled_out = 0;
  std::vector<std::string> parsers = kParsers;
  for (const char* captures : {R"(| pattern `<_>n=<n> <a>`)", R"(| json | pattern `<_>"a":"<a>"`)",
                               R"(| pattern `<_>: <n>,`)", R"(| regexp `a=(?P<a>\S+)`)"})
    parsers.emplace_back(captures);
  EXPECT_EQ(filters_implied_by_labels(reader_of(parsers.back() + R"(| a="x")")).size(), 1U);
  for (const std::string& parser : parsers)
    for (const char* filter :
         {R"(a="x")", R"(a="x y")", R"(n="5")", R"(n="1.50")", R"(n="5.0")", R"(o_a=~"x|5.*")",
          R"(a!="")", "n>=500", "n<1.6", "n==5", "n>1s", R"(a="x" or n>5)"}) {
      const EntryReader reader = reader_of(parser + " | " + filter);
      const std::vector<ScanFilter> implied = filters_implied_by_labels(reader);
      if (implied.empty()) continue;
      for (const event::EventBatch& batch : batches) {
        BatchEntries entries(reader, batch);
        for (std::size_t row = 0; row < batch.rows(); ++row) {
          if (meets(*implied.front().condition, batch, row)) continue;
          ++ruled_out;
          ASSERT_EQ(entries.run(row), nullptr) << line_in(batch, row) << parser << " | " << filter;
        }
      }
    }
  EXPECT_GT(ruled_out, 10'000U);
}

TEST(StoredLine, ConditionsOfLineFiltersAreExact) {
  for (const char* stages : {R"(|= "x y")", R"(!= "stdout")", R"(|= `"n": 5`)", R"(!= `"n":5`)",
                             R"(|= "a=" or "true" != "500")", R"(|~ "(?i)TRUE|x y")", R"(!~ "}$")",
                             R"(|= "\n")", R"(|~ "^a=")", R"(|= " 5")"}) {
    const EntryReader reader = reader_of(stages);
    const auto condition = line_filter_condition(reader);
    ASSERT_NE(condition, nullptr) << stages;
    for (unsigned seed = 0; seed < 40; ++seed) {
      const event::EventBatch batch = awkward_batch(seed);
      BatchEntries entries(reader, batch);
      for (std::size_t row = 0; row < batch.rows(); ++row)
        ASSERT_EQ(meets(*condition, batch, row), entries.run(row) != nullptr)
            << line_in(batch, row) << ' ' << stages;
    }
  }
  for (const char* stages : {R"(|~ `\w`)", R"(|= ip("10.0.0.1"))", R"(|> "a<_>")", "| json"})
    EXPECT_EQ(line_filter_condition(reader_of(stages)), nullptr) << stages;
}

TEST(StoredLine, UnwrapsAColumnOnlyIfNothingElseReadsIt) {
  const auto event_of = [](const std::string& line, const Value& number) {
    return StoredEvent{{"_raw", Value::string(line)},
                       {"n", number},
                       {"app", Value::string("x")},
                       {std::string(event::kAttachedNames), Value::string("app\xff")}};
  };
  event::EventBatch batch = stored_batch(
      {event_of(R"({"n":1.5})", Value::floating(1.5)), event_of(R"({"n":2})", Value::integer(2))});
  const auto unwraps = [&](const std::string& stages, const std::string& label,
                           const std::string& by) {
    const EntryReader reader = reader_of(stages, {by}, logql::Unwrap{label});
    const event::EventBatch scanned = without_known_lines(batch, reader.known_lines_request());
    return BatchEntries(reader, scanned).unwrapped() == batch.find("n")->get();
  };
  EXPECT_TRUE(unwraps("| json", "n", "app"));
  EXPECT_TRUE(unwraps(R"(| json took="n")", "took", "app"));
  EXPECT_FALSE(unwraps("| json", "n", "n"));
  EXPECT_FALSE(unwraps("| json | n>2", "n", "app"));
  EXPECT_FALSE(unwraps(R"(| json took="n", copy="n")", "took", "copy"));
  EXPECT_FALSE(unwraps(R"(| json | drop n="1.5")", "n", "app"));
  batch.set("app", event::ColumnPtr(*batch.find("n")));  // As by `eval app=n` in a pipeline.
  EXPECT_FALSE(unwraps("| json", "n", "app"));
}

TEST(StoredLine, NotesSayWhereLineAndColumnsDiffer) {
  const auto notes = [](const std::string& line, StoredEvent event) {
    event["_raw"] = Value::string(line);
    event[std::string(event::kAttachedNames)] = Value::string("app\xff");
    return event::text((*stored_batch({event}).find(event::kLineFields))->view(0));
  };
  const StoredEvent fields{{"app", Value::string("x")}, {"n", Value::floating(1.5)}};
  EXPECT_EQ(notes(R"({"n":1.5})", fields), "jAapp,lA,");
  EXPECT_EQ(notes(R"({"n":1.50,"app":"x","o":{}})", fields), "jDn,jPo,lA,");
  EXPECT_EQ(notes(R"({"n":1.5,"n":1.5})", fields), "jD,lA,");
  EXPECT_EQ(notes(R"({"n":2.0})", {{"n", Value::floating(2)}}), "lA,");
  EXPECT_EQ(notes("n=1.5", fields), "jA,lAapp,");
  EXPECT_EQ(notes("[x] n=1.5", fields), "jA,jP,lD,");
  std::string words;  // More than logfmt reads without an error.
  while (words.size() < 30'000) words += "a ";
  EXPECT_EQ(notes(words, fields), "jA,lD,");
}

std::set<std::string> notes_at(const event::EventBatch& batch, std::size_t row) {
  std::istringstream list(event::text((*batch.find(event::kLineFields))->view(row)));
  std::set<std::string> notes;
  for (std::string note; std::getline(list, note, ',');) notes.insert(note);
  return notes;
}

TEST(StoredLine, ALineLikeTheOneBeforeGetsTheNotesThatItGetsAlone) {
  std::size_t compared = 0;
  for (unsigned seed = 0; seed < 20'000; ++seed) {
    AwkwardEvents random(seed);
    std::vector events{random.next_of(seed), random.next_of(seed)};
    for (StoredEvent& each : events) each.erase(std::string(event::kAttachedNames));
    const event::EventBatch both = stored_batch(events);
    // These doubts last on purpose.
    if (notes_at(both, 0).contains("lD") || notes_at(both, 0).contains("jP")) continue;
    ++compared;
    ASSERT_EQ(notes_at(both, 1), notes_at(stored_batch({events[1]}), 0)) << line_in(both, 0) << '\n'
                                                                         << line_in(both, 1);
  }
  EXPECT_GT(compared, 10'000U);
}

TEST(StoredLine, NotesTellEnvelopesFromOtherEventsThatWereNotPushed) {
  using Notes = std::set<std::string>;
  const auto notes = [](const std::string& line, StoredEvent event) {
    event["_raw"] = Value::string(line);
    event["stream"] = Value::string("s");
    return notes_at(stored_batch({event}), 0);
  };
  const Value five = Value::integer(5);
  EXPECT_EQ(notes(R"({"n":5,"stream":"s"})", {{"n", five}}), Notes{"lA"});
  EXPECT_EQ(notes(R"({"log":"n=5","stream":"s"})", {{"n", five}, {"log", Value::string("n=5")}}),
            (Notes{"jAn", "jF", "lAlog", "lAstream"}));
  EXPECT_EQ(notes(R"({"log":"{\"n\":5}\n","stream":"s"})", {{"n", five}}),
            (Notes{"jDlog", "jE", "lA"}));
  EXPECT_EQ(notes(R"({"log":"{\"n\":6}","stream":"s","n":5})", {{"n", five}}),
            (Notes{"jDlog", "jDn", "jE", "lA"}));
}

// meets() for the first row. `asked` gets what was looked for in `_raw`.
bool meets_and_records(const RowCondition& condition, const event::EventBatch& batch,
                       std::vector<std::string>& asked) {
  using enum RowCondition::Join;
  const auto is_met = [&](const auto& part) { return meets_and_records(part, batch, asked); };
  if (condition.join == kAll) return std::ranges::all_of(condition.parts, is_met);
  if (condition.join != kNone)
    return std::ranges::any_of(condition.parts, is_met) == (condition.join == kAny);
  if (std::ranges::count(condition.fields, event::kRaw) > 0)
    asked.push_back(condition.literals.empty() ? "the line" : condition.literals[0].at(0));
  return meets(condition, batch, 0);
}

TEST(StoredLine, LineFiltersSearchRawOnlyForTheirOwnText) {
  const auto condition = line_filter_condition(reader_of(R"(!= "took")"));
  const auto asked_of_raw = [&](const std::string& raw) {
    std::vector<std::string> asked;
    const StoredEvent event{{"_raw", Value::string(raw)}, {"log", Value::string("x")}};
    EXPECT_TRUE(meets_and_records(*condition, stored_batch({event}), asked));
    return asked;
  };
  EXPECT_EQ(asked_of_raw(R"({"a":"x"})"), std::vector<std::string>{"took"});
  EXPECT_EQ(asked_of_raw(R"({"log":"x","stream":"took"})"), std::vector<std::string>());
}

TEST(StoredLine, NoFieldOfAnEventCanPassForItsNotes) {
  EXPECT_FALSE(base::is_utf8(reader_of(R"(| json | a="x")").known_lines_request()));
}

}  // namespace
}  // namespace lynxdb::query
