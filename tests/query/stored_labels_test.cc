// LogQL sees a pushed entry as it was sent, and other events with the default labels, wherever they
// are stored and as far as the caller's roles allow.
#include <gmock/gmock.h>
#include <re2/re2.h>

#include <cstdio>
#include <fstream>
#include <random>

#include "data/event/label_fields.h"
#include "data/input/exact_format.h"
#include "ingest/pipelines/program.h"
#include "query/files/line_source.h"
#include "stored_labels_testing.h"

namespace lynxdb::logql::stored_testing {
namespace {

using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::UnorderedElementsAre;

constexpr const char* kEverything = R"({service_name=~".+"})";

event::EventBatch envelopes(const std::string& lines) {
  return scan::stored_testing::parse(lines, event::AttachedColumn::kNames);
}

// From a segment, which must give what the unflushed events give.
Entries stored_entries(const event::EventBatch& batch, const Reading& reading,
                       const std::vector<query::ScanGrant>& grants = {{}}) {
  std::vector<Entries> entries;
  for (const bool is_flushed : {true, false}) {
    Stored stored;
    is_flushed ? stored.flushed(batch) : stored.unflushed(batch);
    event::ScanCounters counters;
    const Open open = [&](const query::ScanRequest& request, query::Execution& execution) {
      return query::open_restricted(grants, request, kStart, [&](const query::ScanRequest& scan) {
        return open_stored(stored, counters)(scan, execution);
      });
    };
    entries.push_back(entries_of(open, reading));
  }
  EXPECT_EQ(entries[0].texts, entries[1].texts);
  return entries[0];
}

Texts seen(const event::EventBatch& batch, const std::string& query = kEverything) {
  return stored_entries(batch, {.query = query}).texts;
}

TEST(StoredLabels, APushKeepsItsClassesAndTheLineStaysClosed) {
  const event::EventBatch batch =
      batch_of(push_records({stream_json(R"({"app":"shop","hostname":"h","k8s.zone":"a"})",
                                         "level=error user=ann", R"({"pod":"p"})")},
                            {}, "acme"));
  EXPECT_THAT(seen(batch), ElementsAre("app=shop ~detected_level=error hostname=h k8s_zone=a "
                                       "~pod=p service_name=shop | level=error user=ann"));
  for (const char* query : {R"({k8s_zone="a", pod=""})", R"({service_name="shop"})"})
    EXPECT_EQ(seen(batch, query).size(), 1U) << query;
  for (const char* query : {R"({pod="p"})", R"({user="ann"})", R"({host="h"})", R"({app="Shop"})",
                            R"({tenant="acme"})", R"({source="shop"})", R"({app=~"sho"})"})
    EXPECT_THAT(seen(batch, query), IsEmpty()) << query;
}

TEST(StoredLabels, NamesThatAreSpelledAlikeAreAllShown) {
  const event::EventBatch batch = pushed({stream_json(
      R"({"a.b":"1","a_b":"2"})", "e", R"({"m-n":"3","m.n":"4","m_n":"5","m_n_extracted":"6"})")});
  EXPECT_THAT(seen(batch),
              ElementsAre("a_b=1 a_b_extracted=2 ~detected_level=unknown ~m_n=3 ~m_n_extracted=6 "
                          "~m_n_extracted2=4 ~m_n_extracted3=5 service_name=unknown_service | e"));
  EXPECT_EQ(seen(batch, R"({a_b="1", a_b_extracted="2"})").size(), 1U);
  for (const char* query : {R"({a_b="2"})", R"({a_b_extracted="1"})", R"({m_n_extracted2="4"})"})
    EXPECT_THAT(seen(batch, query), IsEmpty()) << query;
  const event::EventBatch other = envelopes(R"({"event":"e","fields":{"a.b":"1","a_b":"2"}})"
                                            "\n");
  EXPECT_THAT(seen(other, R"({a_b_extracted="2"})"),
              ElementsAre(HasSubstr("~a_b=1 ~a_b_extracted=2 ")));
}

TEST(StoredLabels, ReservedNamesComeBackAsTheyWerePushed) {
  const event::EventBatch batch =
      pushed({stream_json(R"({"source":"s","_id":"i","host":"h"})", "a",
                          R"({"host":"m","_raw":"r","service_name":"n"})"),
              stream_json(R"({"source":"stdout","job":"j"})", "b"),
              stream_json(R"({"source":"stderr","stream":"t"})", "c")});
  EXPECT_THAT(
      seen(batch, R"({source=~"s|stdout|stderr"})"),
      UnorderedElementsAre(
          "_id=i ~_raw=r ~detected_level=unknown host=h ~host_extracted=m "
          "service_name=unknown_service ~service_name_extracted=n source=s | a",
          "~detected_level=unknown job=j service_name=j source=stdout | b",
          "~detected_level=unknown service_name=unknown_service source=stderr stream=t | c"));
}

TEST(StoredLabels, TheLineComesBackAsItWasSent) {
  for (const std::string line :
       {R"({"level": "x", "a": [1, 2]})", "{\n  \"a\": 1\n}\n", R"({ "id" : 5 })", R"({"a": 1} )",
        "text\r\n", "", "\n", "  padded  ", "\x1b[32mgreen\x1b[0m", "a\n\tb", "{no: json}",
        R"({"log": "x\n", "stream": "stdout"})", "2026-01-15T10:30:00Z stdout F wrapped"}) {
    const Reading reading{.query = R"({a="b"} |= )" + json_string(line), .wanted = {{"none"}}};
    EXPECT_THAT(stored_entries(pushed({stream_json(R"({"a":"b"})", line)}), reading).texts,
                ElementsAre("| " + line));
  }
}

TEST(StoredLabels, ALabelWinsOverAFieldOfTheLine) {
  for (const char* line : {"pod=x host=x source=x", R"({"pod":"x","host":"x","source":"x"})",
                           R"({"log":"pod=x"})", R"(2026-01-15T10:30:00Z stdout F {"pod":"x"})",
                           R"(2026-01-15 10:30:00 INFO up {"pod":"x"})",
                           "<27>Jan 15 10:30:00 x app[7]: pod=x", "[pod/x/y] up"}) {
    const event::EventBatch batch =
        pushed({stream_json(R"({"pod":"p","host":"h","source":"s"})", line)});
    EXPECT_EQ(seen(batch, R"({pod="p", host="h", source="s"})").size(), 1U) << line;
  }
}

TEST(StoredLabels, LevelsAreDetectedAsLokiDoes) {
  const auto level = [](std::string_view line, std::string_view metadata = "{}") {
    const Reading reading{
        .query = kEverything, .wanted = {{"detected_level"}}, .reads_line = false};
    return stored_entries(pushed({stream_json(R"({"a":"b"})", line, metadata)}), reading)
        .texts.at(0);
  };
  EXPECT_EQ(level("INFO sent"), "~detected_level=info | ");
  EXPECT_EQ(level("WARN queue"), "~detected_level=warn | ");
  EXPECT_EQ(level("WARN queue", R"({"level":"warning"})"), "~detected_level=warn | ");
  EXPECT_EQ(level("level=WARN queue"), "~detected_level=warn | ");
  EXPECT_EQ(level(R"({"level":"CRITICAL"})"), "~detected_level=critical | ");
  EXPECT_EQ(level("INFO sent", R"({"detected_level":"own"})"), "~detected_level=own | ");
}

const std::string kOtherEvents =
    R"({"event":"user=ann","source":"cart","fields":{"k8s":{"pod.name":"p"},"n":5,"l":[1,2]}})"
    "\n"
    R"({"kubernetes":{"namespace_name":"shop"},"source":"fb","user":"bo"})"
    "\n";

void expect_other_events(const std::function<Texts(const std::string&)>& entries) {
  const std::string first =
      "~detected_level=unknown index=main k8s_pod_name=p ~l=[1,2] ~n=5 pod=p service_name=cart "
      "source=cart | user=ann";
  for (const char* query :
       {R"({pod="p"})", R"({k8s_pod_name="p", n="5", index="main"})", R"({service_name="cart"})"})
    EXPECT_THAT(entries(query), ElementsAre(first)) << query;
  EXPECT_THAT(entries(R"({namespace="shop"})"),
              ElementsAre(HasSubstr("index=main namespace=shop service_name=fb source=fb | {")));
  EXPECT_THAT(entries(R"({user=~".+"})"), IsEmpty());
}

TEST(StoredLabels, OtherEventsHaveTheDefaultLabels) {
  expect_other_events(
      [](const std::string& query) { return seen(envelopes(kOtherEvents), query); });
}

TEST(StoredLabels, SoHaveTheLinesOfAFile) {
  const std::string path = ::testing::TempDir() + "stored_labels.ndjson";
  std::ofstream(path) << kOtherEvents;
  const Open open = [&](const query::ScanRequest& request, query::Execution& execution) {
    return query::open_lines({.paths = {path}, .parser = {}}, request, execution);
  };
  expect_other_events([&](const std::string& query) { return entries_of(open, {query}).texts; });
  std::ofstream(path) << "plain\n";
  EXPECT_THAT(entries_of(open, {R"({source=~".+"})"}).texts,
              ElementsAre(HasSubstr("source=" + path + " | plain")));
  std::remove(path.c_str());
}

TEST(StoredLabels, EventsStoredWithoutMarksAreFoundAndLookTheSame) {
  const Texts streams = {stream_json(R"({"app":"shop"})", R"({"a": 1})", R"({"m":"x"})")};
  const event::EventBatch older = batch_of(push_records(streams), false);
  EXPECT_THAT(seen(older, R"({app="shop", m="x"})"),
              ElementsAre("~app=shop ~detected_level=unknown index=main ~m=x service_name=shop "
                          R"(source=shop | {"a":1})"));
  Stored before;
  Stored after;
  before.flushed(older);
  after.flushed(pushed(streams));
  for (const char* search : {"*", "shop", "Lapp", "| head 1 | search app"})
    EXPECT_EQ(scan::stored_testing::rows_of(after, search),
              scan::stored_testing::rows_of(before, search));
}

TEST(StoredLabels, NamesCannotForgeMarks) {
  const std::string forged =
      "{\"event\":\"e\",\"fields\":{\"\xfe"
      "C\":1,\"\xfeLm\":1,\"\\u00feLm\":1,\"m\":\"x\",\"_attached#names\":\"\xfe"
      "C\xff\"}}\n";
  EXPECT_THAT(seen(envelopes(forged), R"({index="main"})"), ElementsAre(HasSubstr("~m=x")));
  EXPECT_THAT(seen(pushed({stream_json("{\"a\xff\xfeLm\":\"b\"}", "e", R"({"m":"x"})")})),
              ElementsAre(HasSubstr("~m=x")));
}

TEST(StoredLabels, ACountReadsOnlyTheColumnsOfItsLabels) {
  const event::EventBatch batch = pushed(
      {stream_json(R"({"namespace":"x","pod":"p","team":"t"})", "a=1", R"({"trace":"id"})")});
  Reading reading{.query = R"({namespace="x"})", .wanted = {{"pod"}}, .reads_line = false};
  const Entries entries = stored_entries(batch, reading);
  EXPECT_THAT(entries.texts, ElementsAre("pod=p | "));
  EXPECT_THAT(entries.columns, ElementsAre(event::kLabelNames, "namespace", "pod"));
  reading.wanted.reset();
  reading.only_stream_labels = true;
  const Entries streams = stored_entries(batch, reading);
  EXPECT_THAT(streams.texts,
              ElementsAre("namespace=x pod=p service_name=unknown_service team=t | "));
  EXPECT_THAT(streams.columns, Not(Contains("trace")));
}

TEST(StoredLabels, ASelectorSkipsRowGroups) {
  Stored stored;
  for (const char* pod : {R"({"k8s.pod":"a"})", R"({"k8s-pod":"b"})", R"({"other":"b"})"})
    stored.flushed(pushed({stream_json(pod, "x")}));
  event::ScanCounters counters;
  EXPECT_EQ(entries_of(open_stored(stored, counters), {R"({k8s_pod="b"})"}).texts.size(), 1U);
  EXPECT_EQ(counters.rows_read, 1U);
}

TEST(StoredLabels, ARoleSeesItsLabelsAndNothingOfHiddenOnes) {
  const event::EventBatch batch = pushed({stream_json(R"({"app":"secret","job":"j","team":"a"})",
                                                      R"({"level": "error"})", R"({"m":"x"})")});
  const std::vector<query::ScanGrant> role = {{"team=a", {"app", "level", "source"}}};
  EXPECT_THAT(stored_entries(batch, {R"({job="j"} |= "team")"}, role).texts,
              ElementsAre("~detected_level=unknown job=j ~m=x service_name=j team=a | "
                          R"({"job":"j","m":"x","team":"a"})"));
  for (const char* query : {R"({app="secret"})", R"({service_name="secret"})", R"({m="x"})"})
    EXPECT_THAT(stored_entries(batch, {query}, role).texts, IsEmpty()) << query;
  EXPECT_THAT(
      stored_entries(batch, {.query = R"({job="j"})", .reads_line = false}, {{"team=a"}}).texts,
      ElementsAre(HasSubstr("team=a")));

  Stored stored;
  stored.flushed(batch);
  event::ScanCounters counters;
  const auto open = [&](const auto&, const query::ScanRequest& request,
                        query::Execution& execution) {
    return query::open_restricted(role, request, kStart, [&](const query::ScanRequest& scan) {
      return open_stored(stored, counters)(scan, execution);
    });
  };
  for (const char* text : {"| eval n=`_attached#names` | table n", "| eval n=`_attached#names`",
                           "| stats count by `_attached#as:app,_raw`"})
    EXPECT_THAT(scan::stored_testing::ask(text, open).rows,
                Each(::testing::AllOf(Not(HasSubstr("app\xff")), Not(HasSubstr("secret")))));
}

TEST(StoredLabels, NoSpellingReachesTheStoredNames) {
  Stored stored;
  stored.flushed(pushed({stream_json(R"({"app":"a"})", "x")}));
  EXPECT_THAT(
      scan::stored_testing::rows_of(stored, "NOT `_attached#as:__names`=*app* | stats count"),
      ElementsAre("count=1 "));
}

TEST(StoredLabels, SurviveAnExactExport) {
  event::EventBatch batch =
      pushed({stream_json(R"({"source":"s","nodename":"n"})", "{\"a\":  1}\n", R"({"m":"x"})")});
  batch.set(event::kId, event::Column::constant(event::Value::string("id"), 1));
  std::string lines;
  ASSERT_TRUE(input::write_exact_lines(batch, lines).has_value());
  EXPECT_THAT(seen(input::read_exact_lines(lines, {}).batch),
              ElementsAre("~detected_level=unknown ~m=x nodename=n service_name=unknown_service "
                          "source=s | {\"a\":  1}\n"));
}

TEST(StoredLabels, AMaskReachesNamesAndValuesAndKeepsTheClasses) {
  ingest::IngestBatch ingested;
  ingested.batch =
      pushed({stream_json(R"({"bob@example.com":"v"})", R"({"to": "al@example.com"})")});
  const pipelines::Spec spec{.name = "p",
                             .steps = {{.kind = pipelines::StepSpec::Kind::kMask,
                                        .mask = {.preset = "email", .with = "X"}}}};
  (*pipelines::Program::compile({spec}, {}))->run(ingested);
  EXPECT_THAT(seen(ingested.batch), ElementsAre("X=v ~detected_level=unknown "
                                                R"(service_name=unknown_service | {"to": "X"})"));
  EXPECT_THAT(event::text((*ingested.batch.find(event::kAttachedNames))->view(0)),
              Not(HasSubstr("example")));
}

class RandomLogs {
 public:
  explicit RandomLogs(unsigned seed) : random_(seed) {}

  event::EventBatch pushes() {
    Texts streams;
    while (streams.size() < 70) streams.push_back(stream_json(fields(), line(), fields()));
    return pushed(streams);
  }

  event::EventBatch others() {
    std::string lines;
    for (int i = 0; i < 40; ++i)
      lines +=
          fmt::format(R"({{"event":{},"fields":{}}})", json_string(line()), fields(true)) + "\n";
    return envelopes(lines);
  }

  // The line filters are evaluated here, by other means than the prefilter's.
  Reading reading() {
    const std::string name = label_name_of(pick(kNames));
    const std::string op = pick({"=", "=", "=~", "=~", "!=", "!~"});
    Reading reading{
        .query = fmt::format("{{{}{}{}, none!=\"x\", service_name=~\".+\"}}", name, op,
                             json_string(op.back() == '~' ? regex(kValues) : pick(kValues)))};
    if (random_() % 2 == 0) return reading;
    if (random_() % 2 == 0) reading.query = kEverything;
    const std::string kind = pick({"|=", "|~", "|>"});
    Texts terms;
    Texts regexes;
    while (terms.empty() || random_() % 4 == 0) {
      const std::string a = pick(kWords) + pick(kWords);
      const std::string b = pick(kWords);
      regexes.push_back(kind == "|~"   ? regex(kWords)
                        : kind == "|=" ? literal(a)
                                       : literal(a) + "(?s:.*)" + literal(b));
      terms.push_back(json_string(kind == "|~"   ? regexes.back()
                                  : kind == "|=" ? a
                                                 : fmt::format("<_>{}<_>{}<_>", a, b)));
    }
    reading.query += fmt::format(" {} {}", kind, fmt::join(terms, " or "));
    const auto any = std::make_shared<RE2>(fmt::format("({})", fmt::join(regexes, ")|(")));
    reading.keeps_line = [any](std::string_view line) {
      return RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), *any);
    };
    return reading;
  }

 private:
  inline static const Texts kNames = {"app",   "k8s.pod.name", "k8s-pod_name", "pod", "source",
                                      "host",  "service_name", "container",    "_id", "9é",
                                      "index", "earliest",     "_level"};
  inline static const Texts kValues = {"a*b",  "Ks",    "\u212aſ", "007",    "7", "1.10",
                                       "true", "q\"\\", "é",       "a\nb",   " ", "stdout",
                                       "main", "1e21",  "now",     "warning"};
  inline static const Texts kWords = {"\"k\":", " ", "1",  ",", "\"", "ask", "AſK",   "*",
                                      "\\",     "é", "\n", "}", "{",  "a b", "\u212a"};

  std::string pick(const Texts& texts) { return texts[random_() % texts.size()]; }

  static std::string literal(std::string_view text) {
    std::string regex;
    for (const char c : text) {
      if (std::string_view("\\*.{}").find(c) != std::string_view::npos) regex += '\\';
      regex += c;
    }
    return regex;
  }

  std::string regex(const Texts& words) {
    std::string regex = pick({"", "", "(?i)"});
    do {
      const std::string a = literal(pick(words));
      const std::string b = literal(pick(words));
      regex += pick({a, a, a, fmt::format("({}|{})", a, b), fmt::format("({})?", a),
                     fmt::format("({})+", a), a + "|" + b, ".*", "[ksſé]", "(k|é)", "\\b"});
    } while (random_() % 2 == 0);
    return regex;
  }

  std::string fields(bool is_typed = false) {
    Texts members;
    while (members.empty() || random_() % 3 != 0)
      members.push_back(json_string(pick(kNames)) + ":" +
                        (is_typed && random_() % 2 == 0
                             ? pick({"7", "1.10", "true", "1e21", "[7,8]"})
                             : json_string(pick(kValues))));
    return fmt::format("{{{}}}", fmt::join(members, ","));
  }

  std::string line() {
    std::string text;
    while (random_() % 8 != 0) text += pick(kWords);
    if (random_() % 2 == 0) return text;
    const Texts spaces = {"", " ", " ", "\n"};
    return fmt::format("{{{}\"k\":{}1{},{}\"m\":{}{}}}{}", pick(spaces), pick(spaces), pick(spaces),
                       pick(spaces), json_string(text), pick(spaces), pick({"", "\n"}));
  }

  std::mt19937 random_;
};

TEST(StoredLabels, ThePrefilterNeverDropsAMatchingEvent) {
  RandomLogs random(70);
  Stored stored;
  stored.flushed(random.pushes());
  stored.flushed(random.others());
  stored.unflushed(random.pushes().slice(0, 20));
  event::ScanCounters counters;
  int narrowed = 0;
  for (int round = 0; round < 200; ++round) {
    Reading reading = random.reading();
    reading.wanted = {{"app"}};
    const Texts filtered = entries_of(open_stored(stored, counters), reading).texts;
    reading.has_prefilter = false;
    ASSERT_EQ(filtered, entries_of(open_stored(stored, counters), reading).texts) << reading.query;
    const bool has_prefilter =
        !planned_prefilter(std::get<LogQuery>((*parse(reading.query))->node)).empty();
    narrowed += has_prefilter && !filtered.empty() ? 1 : 0;
  }
  EXPECT_GT(narrowed, 30);
}

}  // namespace
}  // namespace lynxdb::logql::stored_testing
