// Names and words are recognised whole, and any bytes are safe.
#include "query/engine/leads/vocabulary.h"

#include <gtest/gtest.h>

namespace lynxdb::query::leads {
namespace {

TEST(Vocabulary, NamesAreMatchedByTheirParts) {
  EXPECT_TRUE(names_duration("http.responseTime"));
  EXPECT_FALSE(names_duration("items"));
  EXPECT_TRUE(names_label("userID"));
  EXPECT_FALSE(names_label("paid"));
  EXPECT_FALSE(names_label(""));
}

TEST(Vocabulary, WordsLeaveOutWhatWouldTieUnrelatedLines) {
  WordSet words;
  add_words("The app_user of web-1: 1234 <duration> 10.0.0.1.", words);
  EXPECT_EQ(words, (WordSet{"10.0.0.1", "app", "app_user", "user", "web-1"}));
  EXPECT_FALSE(tells_of_change({"address", "settled", "ing"}));
  EXPECT_TRUE(tells_of_change({"rotating"}));
}

TEST(Vocabulary, FramesAreToldFromSentences) {
  for (const char* frame : {"at com.shop.Cart.add(Cart.java:7)", "at /app/cart.js:7:3",
                            "File \"cart.py\", line 7, in add", "/app/cart.go:7 +0x1d"})
    EXPECT_TRUE(is_stack_frame(frame)) << frame;
  for (const char* text : {"", "at least one item is needed", "File not found"})
    EXPECT_FALSE(is_stack_frame(text)) << text;
}

TEST(Vocabulary, AGistBeginsWithWhatTheLineSays) {
  for (const std::string start :
       {"", "E0913 15:27:22.592840      20 store.go:191] ", "10:00:00 UTC [main] WARN c.s.Cart - ",
        "2026-01-01 10:00:00.123 ERROR 1 --- [exec-1] c.s.Cart   : ",
        "18:13:35.926 ERROR c.C.[.[web]#175 TraceID: ea13 SpanID: 07c1 ",
        R"(time="2026-01-01T10:00:00Z" level=info msg=)"})
    EXPECT_EQ(gist_of(start + "500 from db.svc:5432: no route", true),
              "500 from db.svc:5432: no route");
  for (const char* whole : {"", "ERROR ", "Error reading \xff", "order#7 failed"})
    EXPECT_EQ(gist_of(whole, true), whole);
  const std::string task(100, 'x');
  EXPECT_EQ(gist_of(task + " [a.WebError: b.IOException: no [a] disk][id 7]", true),
            "no [a] disk ← IOException");
  EXPECT_EQ(gist_of(task + ": cannot save: disk full", true),
            "disk full ← " + task + ": cannot save");
  EXPECT_EQ(gist_of(task + ": all done", false), task + ": all done");
}

TEST(Vocabulary, ADurationNeedsItsUnit) {
  EXPECT_EQ(milliseconds_in("try 3 took 1.5s"), 1500);
  EXPECT_EQ(milliseconds_in("in 20 ms, 4 seats"), 20);
  EXPECT_FALSE(milliseconds_in("k8s \xff 12"));
}

}  // namespace

}  // namespace lynxdb::query::leads
