// A tail sends each match once, in order, also when it is resumed or the store is away for a while.
#include "services/tails/tail_session.h"

#include <deque>

#include "services/queries/testing/service_fixture.h"

namespace lynxdb::tails {
namespace {

// Runs the next step of its script whenever the tail is idle, and ends the tail after the last.
class ScriptedClient final : public TailOutput {
 public:
  const query::Cancellation& cancellation() const override { return cancellation_; }
  void open() override { is_open = true; }
  Result<std::size_t> send(std::span<const TailEvent> events) override {
    for (const TailEvent& event : events) {
      seen.emplace_back(event.name == "result" ? event.data : event.name);
      ids.push_back(event.id);
    }
    return events.size();
  }
  Result<> beat(std::string_view /*id*/, std::string_view waits_for) override {
    if (!waits_for.empty()) seen.emplace_back(waits_for);
    return {};
  }
  Result<> pause(std::chrono::milliseconds /*time*/) override {
    if (script.empty()) return Error{ErrorCode::kCancelled, "the client left"};
    script.front()();
    script.pop_front();
    return {};
  }

  std::deque<std::function<void()>> script;
  std::vector<std::string> seen;
  std::vector<std::string> ids;
  bool is_open = false;

 private:
  query::Cancellation cancellation_;
};

struct OutageReader final : queries::EventReader {
  explicit OutageReader(queries::EventReader& its_reader) : reader(its_reader) {}
  Result<std::shared_ptr<queries::QueryView>> view() override {
    if (is_away) return Error{ErrorCode::kUnavailable, "no leader"};
    return reader.view();
  }

  queries::EventReader& reader;
  bool is_away = false;
};

class TailTest : public queries::testing::ServiceTest {
 protected:
  void add(std::initializer_list<int> numbers) {
    std::string lines;
    for (const int n : numbers) lines += row(n) + "\n";
    clock_.advance(std::chrono::seconds(1));
    add_events(lines);
  }
  static std::string row(int n) { return "{\"n\":" + std::to_string(n) + "}"; }
  static TailQuery plan(const std::string& text) {
    TailQuery tail;
    tail.from = "-1h";
    LYNXDB_CHECK(plan_tail(std::get<spl2::Query>(spl2::parse(text)), 2, tail).empty());
    return tail;
  }
  Result<> follow(const TailQuery& tail, ScriptedClient& client) {
    const queries::ActivityPtr activity = activities_.add({.kind = "tail", .text = ""}, {});
    return run_tail({tail, nullptr, client, *activity, views_, service_, clock_});
  }

  OutageReader reader_{events_};
  SharedViews views_{reader_};
  queries::QueryService service_{{reader_, activities_, clock_, log_}, {}, std::size_t{1} << 30U};
};

TEST_F(TailTest, ResumingFromAnyIdGivesExactlyTheRest) {
  add({1, 2, 3, 4, 5, 7});
  TailQuery tail = plan("| where n % 2 = 1 | table n");
  ScriptedClient first;
  first.script = {[&] { add({8, 9, 11}); }, [&] { add({13}); }};
  EXPECT_EQ(follow(tail, first).error().code, ErrorCode::kCancelled);
  ASSERT_THAT(first.seen,
              ::testing::ElementsAre(row(5), row(7), "catchup_done", row(9), row(11), row(13)));
  for (std::size_t sent = 1; sent <= first.ids.size(); ++sent) {
    tail.resume = read_tail_cursor(first.ids[sent - 1]).value();
    ScriptedClient again;
    EXPECT_FALSE(follow(tail, again));
    EXPECT_THAT(again.seen, ::testing::ElementsAreArray(std::span(first.seen).subspan(sent)));
  }
}

TEST_F(TailTest, SkipsTicksOnlyWhileItAndManyOthersFindNothing) {
  EXPECT_LE(views_.until_tick(true), SharedViews::kTick);
  views_.count_finding_nothing(1000);
  EXPECT_LE(views_.until_tick(false), SharedViews::kTick);
  EXPECT_LE(views_.until_tick(true), std::chrono::milliseconds(500));
  ScriptedClient client;
  client.script = {[&] { add({2}); }, [&] { add({4}); }, [&] { add({5}); }};
  EXPECT_FALSE(follow(plan("| where n % 2 = 1 | table n"), client));
  EXPECT_THAT(client.seen, ::testing::ElementsAre("catchup_done", row(5)));
}

TEST_F(TailTest, WaitsForAStoreThatIsAwayAndEndsAtItsHead) {
  ScriptedClient client;
  client.script = {[&] {
                     add({1, 2, 3});
                     reader_.is_away = true;
                   },
                   [&] { reader_.is_away = false; }, [] {}};
  EXPECT_TRUE(follow(plan("| table n | head 2"), client));
  EXPECT_THAT(client.seen,
              ::testing::ElementsAre("catchup_done", "no leader", row(1), row(2), "done"));
}

TEST_F(TailTest, RefusesAnIdFromBeyondTheLogBeforeItOpens) {
  TailQuery tail = plan("*");
  tail.resume = TailCursor{.window = {{5}, {5}}};
  ScriptedClient client;
  EXPECT_EQ(follow(tail, client).error().code, ErrorCode::kConflict);
  EXPECT_FALSE(client.is_open);
}

TEST(TailPlan, NamesTheCommandsThatCannotRunOnAStream) {
  TailQuery tail;
  const auto parsed = spl2::parse("| head 3 | where n > 1 | eval m=n | sort n");
  EXPECT_THAT(plan_tail(std::get<spl2::Query>(parsed), 1, tail),
              ::testing::ElementsAre("where after head", "sort"));
}

}  // namespace
}  // namespace lynxdb::tails
