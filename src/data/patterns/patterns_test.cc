#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "data/patterns/merge.h"
#include "data/patterns/template.h"

namespace lynxdb::patterns {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;

// `{a,b}` stands for one message with each.
void count_messages(const std::string& text, Templates& templates) {
  const std::size_t open = text.find('{');
  const std::size_t close = text.find('}');
  if (open == std::string::npos) ++templates[template_of(text)].count;
  for (std::size_t at = open, end = 0; at < close; at = end) {
    end = text.find_first_of(",}", at + 1);
    count_messages(
        text.substr(0, open) + text.substr(at + 1, end - at - 1) + text.substr(close + 1),
        templates);
  }
}

std::set<std::string> patterns_of(const std::string& messages, std::size_t similar = 5) {
  Templates templates;
  count_messages(messages, templates);
  EXPECT_TRUE(merge(templates, similar, [] { return Result<>(); }).has_value());
  std::set<std::string> patterns;
  for (const auto& [text, each] : templates) patterns.insert(each.pattern);
  return patterns;
}

TEST(Template, MasksWhatLooksLikeAValue) {
  for (const auto& [message, expected] : std::vector<std::pair<std::string, std::string>>{
           {"", ""},
           {"  two\t\r\nlines ", "two lines"},
           {"since Tue, 3 Feb 2026 08:15:00 +0100.", "since <time>."},
           {"[03/Feb/2026:08:15:00 -0500] at 7:05 PM or 2026-02-03T08:15:00.5Z",
            "[<time>] at <time> or <time>"},
           {"peer 192.168.0.4:80 or fe80::1 or mail.example.org:25",
            "peer <host> or <host> or <host>"},
           {"id=0f8fad5b-d9cb-469f-a165-70867728950e mac=00:1a:2b:3c:4d:5e", "id=<uuid> mac=<*>"},
           {"to <kim@example.org>: see https://example.org/a?b=1,2.", "to <<email>>: see <url>."},
           {"GET /find?q=a=b from C:\\logs\\a or /tmp HTTP/2",
            "GET <path> from <path> or /tmp HTTP/<*>"},
           {"0xff at deadbeef is -3.5 of 1,234,567 (12%)", "<*> at <*> is <*> of <*> (<*>%)"},
           {"wrote 4 MiB in 1m2.5s, then 8k in 3 µs at 5 MB/s",
            "wrote <size> in <duration>, then <size> in <duration> at <*> MB/s"},
           {"resp=500 bytes=9932 try 2 ms=7", "resp=<*> bytes=<*> try <*> ms=<*>"},
           {"utf8 job_-42 api-6f7d-x1 core12.gz k3Zp9Qa", "utf8 job_<*> api-<*> core<*> <*>"},
           {"nodes [10.0.0.1, 10.0.0.2] sent 1 2 and 3 4 5",
            "nodes [<host>] sent <*> <*> and <*>"}})
    EXPECT_EQ(template_of(message), expected);
}

TEST(Template, EndsAfterAHundredWords) {
  std::string words;
  for (int i = 0; i < 100; ++i) words += "word ";
  EXPECT_EQ(template_of(words + "more"), words + "…");
}

TEST(Merge, TellsValuesFromStates) {
  EXPECT_THAT(patterns_of("link sda{1,2} uses utf8"), ElementsAre("link sda<*> uses utf8"));
  EXPECT_THAT(patterns_of("the door is {open,shut,stuck}"), SizeIs(3));
  EXPECT_THAT(patterns_of("the door is {open,shut,stuck}", 3), ElementsAre("the door is <*>"));
  EXPECT_THAT(patterns_of("mail {sent,bounced} to {ida,kim,lou}"),
              ElementsAre("mail bounced to <*>", "mail sent to <*>"));
  EXPECT_THAT(patterns_of("no such job {backup,17}"), ElementsAre("no such job <*>"));
  EXPECT_THAT(patterns_of("no such job {backup,17}", 0), SizeIs(2));
  EXPECT_THAT(patterns_of("paid by={ida,kim,lou,max,ned}; ok"), ElementsAre("paid by=<*>; ok"));
  EXPECT_THAT(patterns_of("client sent {GET,PUT,POST,HEAD,PATCH}"), SizeIs(5));
  EXPECT_THAT(patterns_of("{ida,kim,lou,max,ned} left"), SizeIs(5));
}

TEST(Merge, FindsSeveralValuesInOneMessage) {
  EXPECT_THAT(patterns_of("copy {a.x to b.x,c.x to d.x,e.x to f.x,g.x to h.x,i.x to j.x}"),
              ElementsAre("copy <*>.x to <*>.x"));
}

TEST(Merge, TakesMoreTemplatesThanOnePortion) {
  const std::string letter = "{g,h,i,j,k,l,m,n,o,p,q}";
  EXPECT_THAT(patterns_of(letter + letter + letter + letter + " left"), ElementsAre("<*> left"));
}

}  // namespace
}  // namespace lynxdb::patterns
