// Events of Windows as XML, however they stand in their lines.
#include "data/input/event_xml.h"

#include <gtest/gtest.h>

#include "data/input/shape_testing.h"

namespace lynxdb::input {
namespace {

constexpr std::string_view kLogon =
    "<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System>"
    "<Provider Name='Security' Guid='{54}'/><EventID Qualifiers='0'>4624</EventID><Level>0</Level>"
    "<TimeCreated SystemTime='2026-03-04T10:00:00.1234567Z'/><Correlation/>"
    "<Execution ProcessID='632' ThreadID='700'/><Computer>DC01</Computer></System>"
    "<EventData><Data Name='User'>amy &amp; bo</Data><Data Name='Level'>high</Data>"
    "<Data Name='Code'>007</Data></EventData></Event>";
constexpr std::string_view kLogonLine =
    "{\"Provider\":\"Security\",\"ProviderGuid\":\"{54}\",\"EventID\":4624,\"Qualifiers\":0,"
    "\"Level\":0,\"TimeCreated\":\"2026-03-04T10:00:00.1234567Z\",\"ProcessID\":632,"
    "\"ThreadID\":700,\"Computer\":\"DC01\",\"User\":\"amy & bo\",\"EventData.Level\":\"high\","
    "\"Code\":\"007\"}\n";

TEST(EventXml, HasFieldsOfTheSystemAndItsData) {
  EXPECT_EQ(kind_of(kLogon), Kind::kEventXml);
  EXPECT_EQ(lines_of(kLogon), kLogonLine);
}

TEST(EventXml, MayStandInAnyNumberOfLines) {
  const std::string event(kLogon);
  const std::string twice = std::string(kLogonLine) + std::string(kLogonLine);
  EXPECT_EQ(lines_of(event + event), twice);
  EXPECT_EQ(lines_of(event + "\r\n" + event + "\r\n"), twice);
  EXPECT_EQ(lines_of("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<Events>\n" + event + event +
                     "\n</Events>\n"),
            twice);
  EXPECT_EQ(lines_of("<Event>\n  <System>\n    <EventID>7</EventID>\n  </System>\n</Event>\n"),
            "{\"EventID\":7}\n");
}

TEST(EventXml, HasDataWithoutNames) {
  EXPECT_EQ(lines_of("<Event><EventData><Data>one</Data><Data>2</Data></EventData></Event>"),
            "{\"Data\":[\"one\",2]}\n");
  EXPECT_EQ(lines_of("<Event><UserData><Cleared><User>amy</User></Cleared></UserData></Event>"),
            "{\"User\":\"amy\"}\n");
}

TEST(EventXml, HasWhatWindowsSaysInWords) {
  EXPECT_EQ(lines_of("<Event><RenderingInfo Culture='en'><Message>a\nb</Message>"
                     "<Level>Information</Level><Keywords><Keyword>Audit</Keyword></Keywords>"
                     "</RenderingInfo></Event>"),
            "{\"Message\":\"a\\nb\",\"LevelDisplayName\":\"Information\","
            "\"KeywordsDisplayNames\":\"Audit\"}\n");
}

TEST(EventXml, LosesNothingThatIsNone) {
  EXPECT_EQ(lines_of("<Event><EventID>7</Event>\nstopped\n<Event><System>\n"),
            "<Event><EventID>7</Event>\nstopped\n<Event><System>\n");
  EXPECT_EQ(kind_of("<34>Jan 15 10:30:00 web sshd: x\n"), Kind::kLines);
  EXPECT_EQ(kind_of("<EventLog>x\n"), Kind::kLines);
}

TEST(EventXml, ReadsEventsThatNeverEndOnce) {
  std::string text;
  for (int i = 0; i < 200'000; ++i) text += "<Event>\n";
  EventXml events;
  EXPECT_EQ(converted(events, text, text.size()), text);
}

}  // namespace
}  // namespace lynxdb::input
