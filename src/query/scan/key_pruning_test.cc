// Pruning by keys never changes an answer, and rules out row groups for each form of condition.
#include "query/scan/key_pruning.h"

#include <fmt/format.h>

#include <random>

#include "platform/base/shortcuts.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan {
namespace {

class KeyPruning : public ::testing::Test {
 protected:
  // One event in each row group, so that no other event can hide a missing key.
  KeyPruning() {
    std::string lines;
    for (const char* fields :
         {R"("pod":"Checkout-7","message":"Connection refused by 110.1.2.34")",
          R"("pod":"cart-1","trace_id":"4BF92F3577B34DA6A3CE929D0E0E4736")",
          R"("code":500,"source":"billing")", R"("code":"5e2")", R"("code":500.0)",
          R"("code":[404,500])", R"("code":" +500")", R"("code":-0.0)", R"("code":true)",
          R"("code":"")", R"("code":9007199254740993)",
          R"("tags":["purple","yellow"],"level":"ERR")", R"("k8s":{"app":"ledger"})",
          R"("k8s":"{\"app\":\"vault\"}")", R"("items":[{"sku":"widget"}])",
          R"("message":"\u043e\u0448\u0438\u0431\u043a\u0430 in \/var\/spool")",
          R"("message":"said \"good\u0062ye\" 100%_sure")"})
      lines += stored_testing::line(0, events_++, fmt::format(",{}", fields));
    stored_.flushed(stored_testing::parse(lines));
  }

  // Compares with the answer without the index. Gives its rows, and the row groups that were left.
  std::pair<std::size_t, std::size_t> run(const std::string& condition) {
    const std::string query = "FROM main | " + condition + " | table n";
    base::set_mode(base::Shortcut::kKeyIndex, base::ShortcutMode::kOff);
    const std::vector<std::string> expected = stored_testing::rows_of(stored_, query);
    base::set_mode(base::Shortcut::kKeyIndex, base::ShortcutMode::kAuto);
    event::ScanCounters counters;
    EXPECT_EQ(stored_testing::ask(stored_, query, counters).rows, expected) << condition;
    return {expected.size(), events_ - counters.row_groups_skipped_by_keys};
  }

  stored_testing::Stored stored_{1};
  std::size_t events_ = 0;
};

const std::vector<std::string> kSearchesWithKeys = {"EFUSE",
                                                    R"("connection refused")",
                                                    "conn*fused",
                                                    "TERM(refused)",
                                                    "CASE(Connection)",
                                                    "10.1.2.3",
                                                    "pod=checkout-7",
                                                    "pod=check*",
                                                    "pod IN (cart-1, none)",
                                                    R"(pod LIKE "check%")",
                                                    R"(pod=~"^Check.*7")",
                                                    "trace_id=4bf92f3577b34da6a3ce929d0e0e4736",
                                                    "2f3577b34da6a3ce",
                                                    "tags=yellow",
                                                    "source=billing",
                                                    "k8s.app=ledger",
                                                    "k8s.app=vault",
                                                    "items{}.sku=widget",
                                                    "`_attached#as:app,k8s_app`=ledger",
                                                    R"(_raw="*refused*")",
                                                    R"("ошибка")",
                                                    R"("/var/spool")",
                                                    "message=*goodbye*",
                                                    "(refused OR pod=cart-1)"};

const std::vector<std::string> kOtherSearches = {"code=500",
                                                 "code=5e2",
                                                 "code=0",
                                                 "code=50*",
                                                 "code=true",
                                                 R"(code="")",
                                                 "code>404",
                                                 "code!=500",
                                                 "code=*",
                                                 "code=9007199254740993",
                                                 "_level=error",
                                                 "_index=main",
                                                 "`_attached#as:_index`=main",
                                                 "NOT refused",
                                                 "by",
                                                 "`_attached#as:code`=500"};

TEST_F(KeyPruning, LeavesFewRowGroupsForEachFormOfCondition) {
  std::vector<std::string> conditions = {R"(where pod = "cart-1")",
                                         R"(where "cart-1" = pod OR pod IN ("a", "b"))",
                                         R"(regex "(refused|denied) by \d+")",
                                         R"(where like(message, "%good_ye%"))",
                                         R"(where match(message, "(?i)CONNECTION"))",
                                         R"(where contains(message, "100%_sure"))"};
  for (const std::string& search : kSearchesWithKeys) conditions.push_back("search " + search);
  for (const std::string& condition : conditions) {
    const auto [rows, row_groups] = run(condition);
    EXPECT_GE(rows, 1U) << condition;
    EXPECT_LE(row_groups, rows + 1) << condition;
  }
}

TEST_F(KeyPruning, KeepsOtherSpellingsAndDerivedFields) {
  for (const std::string& search : kOtherSearches)
    EXPECT_GE(run("search " + search).first, 1U) << search;
  EXPECT_EQ(run("where code = 500").first, 5U);
  for (const char* condition :
       {R"(code = "500.0")", "code = 1", "code = true", "code IN (0, 5e2)", "isnull(code)",
        R"(pod NOT LIKE "cart%")", R"(code LIKE "%1992547409%")"})
    EXPECT_GE(run(fmt::format("where {}", condition)).first, 1U) << condition;
}

TEST_F(KeyPruning, RandomCombinationsKeepTheirAnswers) {
  std::mt19937 random(1);
  for (int i = 0; i < 200; ++i) {
    std::string search;
    for (int term = 0; term < 4; ++term) {
      const auto& terms = random() % 3 == 0 ? kOtherSearches : kSearchesWithKeys;
      constexpr const char* kJoins[] = {" OR ", " OR ", " AND ", " AND NOT "};
      if (term > 0) search = "(" + search + ")" + kJoins[random() % 4];
      search += "(" + terms[random() % terms.size()] + ")";
    }
    run("search " + search);
  }
}

TEST_F(KeyPruning, WordsAreFoundInAttachedFieldsOfAnyType) {
  event::EventBatch batch = stored_testing::parse(stored_testing::line(0, events_++));
  batch.set("order", event::Column::ints({493817265540}));
  batch.set("teams",
            event::Column::lists({0, 2}, event::Column::strings({"north", "harbour"}, {})));
  batch.set(event::kAttachedNames, event::Column::strings({"order\xffteams\xff"}, {}));
  stored_.flushed(batch);
  for (const char* search : {"search 9381726554", "search arbour"})
    EXPECT_EQ(run(search), (std::pair<std::size_t, std::size_t>(1, 1))) << search;
}

TEST_F(KeyPruning, AListWithTooManyValuesKeepsItsAnswer) {
  std::string values;
  for (int i = 0; i < 1100; ++i) values += fmt::format("p{}, ", i);
  EXPECT_EQ(run("search pod IN (" + values + "cart-1)").first, 1U);
}

}  // namespace
}  // namespace lynxdb::scan
