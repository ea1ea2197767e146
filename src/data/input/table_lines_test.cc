// Tables as programs and spreadsheets write them; no log is one.
#include "data/input/table_lines.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "data/input/shape_testing.h"
#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

TEST(Tables, HaveNamesAndNumbers) {
  EXPECT_EQ(lines_of("time,user,amount,id\n2026-12-20 10:00:00,amy,12.5,007\n"),
            "{\"time\":\"2026-12-20 10:00:00\",\"user\":\"amy\",\"amount\":12.5,\"id\":\"007\"}\n");
  EXPECT_EQ(lines_of("name\tn\r\n\"a \"\"b\"\"\nc\"\t1\r\nd\t2\r\n"),
            "{\"name\":\"a \\\"b\\\"\\nc\",\"n\":1}\n{\"name\":\"d\",\"n\":2}\n");
  EXPECT_EQ(lines_of("user | ms\namy | 5\nbo | 7\n"),
            "{\"user\":\"amy\",\"ms\":5}\n{\"user\":\"bo\",\"ms\":7}\n");
}

std::vector<std::string> lines_for(const std::string& text, const std::vector<std::string>& needles,
                                   std::size_t piece_bytes) {
  TableLines table(table_shape(text.substr(0, kBeginningBytes), ',').table, needles);
  std::istringstream out(converted(table, text, piece_bytes));
  std::vector<std::string> lines;
  for (std::string line; std::getline(out, line);) lines.push_back(line);
  return lines;
}

TEST(Tables, SkipOnlyRowsThatLackANeedleAndWhoseTimeNobodyTakes) {
  const std::vector<std::string> rare = {"Deadlock", "\"a\nice, \"\"dead\"\"\"", "\x1bxyz",
                                         "\"1,234\"", "x,y,z"};
  std::mt19937 random(1);
  std::string text = "time,user,message\n";
  for (int row = 0; row < 4000; ++row) {
    if (row == 2000) text += "user,time,remark\n";
    const std::string time = random() % 100 == 0 ? "" : "2026-01-15 10:00:00";
    text += row < 2000 ? time + ",u7," : "u7," + time + ",";
    text += (random() % 60 == 0 ? rare[random() % rare.size()] : "fine") + "\n";
  }
  const std::vector<std::string> all = lines_for(text, {}, text.size());
  for (const std::string needle :
       {"deadlock", "nice", "u001bxyz", "01bxyz", "1234", "remark", "column4", "absent"}) {
    for (const std::size_t piece_bytes : {777U, 1U << 20U}) {
      const std::vector<std::string> some = lines_for(text, {needle}, piece_bytes);
      ASSERT_EQ(some.size(), all.size()) << needle;
      for (std::size_t i = 0; i < all.size(); ++i) {
        if (some[i] == all[i]) continue;
        ASSERT_EQ(some[i], "{}") << needle;
        EXPECT_EQ(base::lower_case(all[i]).find(needle), std::string::npos) << all[i];
        EXPECT_TRUE(some.at(i + 1) == "{}" || some[i + 1].find("2026") != std::string::npos);
      }
    }
  }
  EXPECT_GT(std::ranges::count(lines_for(text, {"deadlock"}, text.size()), "{}"), 3000);
}

TEST(Tables, MayHaveOnlyAHeaderIfTheirNameSaysSo) {
  const auto kind = [](std::string_view text, bool is_named_table) {
    return look_at({.text = text, .is_all = true, .is_named_table = is_named_table})->kind;
  };
  EXPECT_EQ(kind("time,user,ms\n", true), Kind::kTable);
  EXPECT_EQ(kind("time,user,ms\n", false), Kind::kLines);
  EXPECT_EQ(kind("2026-01-15,amy,5\n", true), Kind::kLines);
}

TEST(Tables, MayStandOneBehindTheOther) {
  for (const std::string head : {"user,ms\n", "\xEF\xBB\xBF\"user\",\"ms\"\r\n", "sep=,\nuser,ms\n",
                                 "Report\n\nuser,ms\n"}) {
    EXPECT_EQ(lines_of(head + "amy,5\n" + head + "bo,7\n"),
              "{\"user\":\"amy\",\"ms\":5}\n{\"user\":\"bo\",\"ms\":7}\n")
        << head;
  }
  EXPECT_EQ(lines_of("user,ms\namy,5\n\xEF\xBB\xBF\xEF\xBB\xBFuser,ms\n"),
            "{\"user\":\"amy\",\"ms\":5}\n");
}

TEST(Tables, MayHaveARealMinusSign) {
  EXPECT_EQ(lines_of("id;sum\n1;−3\n2;−1,5\n3;−\n"),
            "{\"id\":1,\"sum\":-3}\n{\"id\":2,\"sum\":-1.5}\n{\"id\":3,\"sum\":\"−\"}\n");
}

TEST(Tables, KeepDigitsThatAreNames) {
  EXPECT_EQ(lines_of("commit,n,m\n1234e56,1.5e3,2E-5\n12e4567,1e+3,2\n"),
            "{\"commit\":\"1234e56\",\"n\":1.5e3,\"m\":2E-5}\n"
            "{\"commit\":\"12e4567\",\"n\":1e+3,\"m\":2}\n");
  EXPECT_EQ(lines_of("\"commit\",\"n\"\n\"1234e56\",\"5\"\n\"12e4567\",\"6\"\n"),
            "{\"commit\":\"1234e56\",\"n\":5}\n{\"commit\":\"12e4567\",\"n\":6}\n");
}

TEST(Tables, OfEuropeHaveDecimalCommas) {
  EXPECT_EQ(lines_of("name;preis;menge\na;1,5;1.200\nb;1.234,75;3\n"),
            "{\"name\":\"a\",\"preis\":1.5,\"menge\":1200}\n"
            "{\"name\":\"b\",\"preis\":1234.75,\"menge\":3}\n");
  EXPECT_EQ(lines_of("name;host;n\na;10.0.0.1;1.5\n"),
            "{\"name\":\"a\",\"host\":\"10.0.0.1\",\"n\":1.5}\n");
}

// Spreadsheets put what has the table's own comma in quotes.
TEST(Tables, MayHaveCommasInTheirNumbers) {
  EXPECT_EQ(lines_of("name,n\na,\"1,204.25\"\nb,\"1,204\"\nc,\"007\"\nd,\"1,2\"\ne,1.5\n"),
            "{\"name\":\"a\",\"n\":1204.25}\n{\"name\":\"b\",\"n\":1204}\n"
            "{\"name\":\"c\",\"n\":\"007\"}\n{\"name\":\"d\",\"n\":\"1,2\"}\n"
            "{\"name\":\"e\",\"n\":1.5}\n");
  EXPECT_EQ(lines_of("\"name\",\"n\"\n\"a\",\"12,5\"\n\"b\",\"1 204,25\"\n"),
            "{\"name\":\"a\",\"n\":12.5}\n{\"name\":\"b\",\"n\":1204.25}\n");
}

TEST(Tables, MayLackTheNameOfTheirText) {
  EXPECT_EQ(lines_of("Level,Source,Event ID,Task\r\nError,Disk,7,None,\"a\r\nb\"\r\n"),
            "{\"Level\":\"Error\",\"Source\":\"Disk\",\"Event ID\":7,\"Task\":\"None\","
            "\"column5\":\"a\\r\\nb\"}\n");
}

TEST(Tables, MayEndTheirLinesWithCr) {
  EXPECT_EQ(lines_of("user,ms\ramy,5\rbo,7\r"),
            "{\"user\":\"amy\",\"ms\":5}\n{\"user\":\"bo\",\"ms\":7}\n");
}

TEST(Tables, BeginBelowTitles) {
  const std::string_view rows = "{\"user\":\"amy\",\"ms\":5}\n{\"user\":\"bo\",\"ms\":7}\n";
  EXPECT_EQ(lines_of("Slow requests\n\nuser,ms\namy,5\nbo,7\n"), rows);
  EXPECT_EQ(lines_of("Slow requests;\n;\nuser;ms\namy;5\nbo;7\n;\n"), rows);
  EXPECT_EQ(lines_of("sep=;\nuser;ms\namy;5\nbo;7\n"), rows);
}

TEST(Tables, HaveATimeWhateverItIsCalled) {
  EXPECT_EQ(lines_of("Date,Time,n\n2026-01-05,09:00:00,1\n"),
            "{\"_time\":\"2026-01-05 09:00:00\",\"Date\":\"2026-01-05\",\"Time\":\"09:00:00\","
            "\"n\":1}\n");
  EXPECT_EQ(lines_of("user,Created at\namy,2026-01-05 09:00:00\n"),
            "{\"_time\":\"2026-01-05 09:00:00\",\"user\":\"amy\",\"Created at\":"
            "\"2026-01-05 09:00:00\"}\n");
}

TEST(Tables, HaveADayAndATimeInTwoColumns) {
  const auto time_of = [](const std::string& header, const std::string& row) {
    const std::string lines = lines_of(header + "\n" + row + "\n");
    return lines.substr(0, lines.find(',', 1));
  };
  const std::string day = "05.01.2026;09:00:00;1";
  const std::string_view time = "{\"_time\":\"05.01.2026 09:00:00\"";
  for (const std::string_view header :
       {"Datum;Uhrzeit;n", "Datum;Tijd;n", "Date;Heure;n", "Fecha;Hora;n", "Data;Ora;n",
        "Data;Godzina;n", "Datum;Tid;n", "Dato;Klokkeslæt;n", "Дата;Время;n",
        "Start Date;Start Time;n", "StartDate;StartTime;n", "Date;Start Time;n",
        "event_date;time;n"})
    EXPECT_EQ(time_of(std::string(header), day), time) << header;
  EXPECT_EQ(time_of("Date;Heure;n", "05.01.2026;9h30;1"), "{\"_time\":\"05.01.2026 9h30\"");
  EXPECT_EQ(
      time_of("End Date;End Time;Start Date;Start Time", "05.01.2026;10:00:00;05.01.2026;09:00:00"),
      "{\"_time\":\"05.01.2026 10:00:00\"");
  EXPECT_EQ(time_of("timestamp;Date;Time", "2026-01-05 08:00:00;05.01.2026;09:00:00"),
            "{\"timestamp\":\"2026-01-05 08:00:00\"");
  EXPECT_EQ(time_of("Date;Time", "2026-01-05 00:00:00;09:00:00"),
            "{\"_time\":\"2026-01-05 09:00:00\"");
  // A duration.
  EXPECT_EQ(time_of("Date;Response Time;n", "05.01.2026;00:00:07;1"), "{\"_time\":\"05.01.2026\"");
}

TEST(Tables, HaveDaysInTheOrderOfTheirLanguage) {
  const auto time_of = [](const std::string& table) {
    const std::string lines = lines_of(table);
    return lines.substr(0, lines.find(',', 1));
  };
  EXPECT_EQ(time_of("Datum;Tijd;n\n04-03-2026;09:00;1\n"), "{\"_time\":\"04.03.2026 09:00\"");
  EXPECT_EQ(time_of("Fecha;n\n4/3/2026;1\n"), "{\"_time\":\"4.3.2026\"");
  EXPECT_EQ(time_of("Date;n\n04/03/2026;1,5\n"), "{\"_time\":\"04.03.2026\"");
  EXPECT_EQ(time_of("Date;n\n04/03/2026;1\n"), "{\"_time\":\"04/03/2026\"");
  EXPECT_EQ(time_of("Datum;n\n04/30/2026;1\n"), "{\"_time\":\"04/30/2026\"");
}

TEST(Tables, HaveTimesAsPeopleWriteThem) {
  EXPECT_TRUE(lines_of("Day,n\n4-Mar-26,1\n").starts_with("{\"_time\":\"4-Mar-26\""));
  EXPECT_TRUE(lines_of("When,n\n\"Mar 4, 2026 @ 10:00:00.000\",1\n")
                  .starts_with("{\"_time\":\"Mar 4, 2026 @ 10:00:00.000\""));
}

TEST(Tables, LoseNoColumnToItsName) {
  EXPECT_EQ(lines_of("name,name,value,,name_2\na,b,1,x,c\n"),
            "{\"name\":\"a\",\"name_3\":\"b\",\"value\":1,\"column4\":\"x\",\"name_2\":\"c\"}\n");
  EXPECT_EQ(lines_of("a,a,a,n\nx,y,z,1\n"), "{\"a\":\"x\",\"a_2\":\"y\",\"a_3\":\"z\",\"n\":1}\n");
}

TEST(Tables, ShowWhatTheirPointsMean) {
  const auto amount = [](const std::string& cells) {
    const std::string lines = lines_of("a;b;n\n" + cells + ";1.234\n");
    return lines.substr(lines.rfind(':') + 1);
  };
  for (const std::string_view shown : {"x;1,5", "x;0,125", "1,50 €;x", "12,5%;x", "x;1.234,500"})
    EXPECT_EQ(amount(std::string(shown)), "1234}\n") << shown;
  for (const std::string_view open : {"x;y", "x;1", "1,5;2.5"})
    EXPECT_EQ(amount(std::string(open)), "1.234}\n") << open;
}

// PowerShell puts everything in quotes.
TEST(Tables, HaveNumbersAlsoWhereAllIsInQuotes) {
  EXPECT_EQ(lines_of("\"id\",\"n\",\"m\"\n\"007\",\"1.5\",\"\"\n\"008\",\"2\",\"a \"\"b\"\"\"\n"),
            "{\"id\":\"007\",\"n\":1.5}\n{\"id\":\"008\",\"n\":2,\"m\":\"a \\\"b\\\"\"}\n");
  EXPECT_EQ(lines_of("id,n\n\"7\",1\n"), "{\"id\":\"7\",\"n\":1}\n");
}

TEST(Tables, MayHaveGroupsAboveTheirNames) {
  EXPECT_EQ(lines_of("Who,,What,\nuser,city,n,m\namy,Berlin,1,2\n"),
            "{\"user\":\"amy\",\"city\":\"Berlin\",\"n\":1,\"m\":2}\n");
}

TEST(Tables, ShowTheirDecimalSignAnywhere) {
  std::string text = "name;a;b\n";
  for (int i = 0; i < 100; ++i) text += "x;1.234;5\n";
  EXPECT_TRUE(lines_of(text + "x;1;2\n").starts_with("{\"name\":\"x\",\"a\":1.234,\"b\":5}"));
  EXPECT_TRUE(lines_of(text + "x;1;2,5\n").starts_with("{\"name\":\"x\",\"a\":1234,\"b\":5}"));
}

TEST(Tables, AreNoLogs) {
  for (const std::string_view text :
       {"2026-01-05 09:00:00,INFO,started\n2026-01-05 09:00:01,INFO,ready\n",
        "INFO,main,started\nINFO,main,port 80\n", "Connection closed, retrying\nport opened, 15\n",
        "INFO | main | started\nWARN | main | 5\n", "user=amy, ms=5\nuser=bo, ms=7\n",
        "GET\t/a\tok\nPOST\t/b\tbad\nPUT\t/c\tlate\n", "hello, world\n", "a,b\n", "1,2,3\n4,5,6\n",
        "Error: a, b\nError: c, 5\n", "Connecting, attempt 1\nFailed, 3\nFailed, 4\n",
        "Connecting, attempt 1\n12, 3\n13, 4\n", "Connecting;attempt 1\nfailed;3\n",
        "main\tstarting up\nworker 1\t5\nworker 2\t6\n", "Loading model,done\nepoch 1,0.5\n",
        "Starting server, please wait\n10:00:00, 5\n10:00:01, 6\n",
        "Exception in thread main\n\tat a.b(C.java:1)\n\tat a.c(C.java:2)\n",
        "10.0.0.7 - - [15/Jan/2026:10:30:00 +0000] \"GET /a,b HTTP/1.1\" 200 512\n",
        "first line, with words\nsecond line, with others\nthird line, of them\n"})
    EXPECT_EQ(kind_of(text), Kind::kLines) << text;
}

TEST(Tables, LoseNoRowToAQuote) {
  TableLines table({});
  EXPECT_EQ(converted(table, "a,b\n\"x,1\ny,2\n", 3),
            "{\"a\":\"\\\"x\",\"b\":1}\n{\"a\":\"y\",\"b\":2}\n");
  EXPECT_EQ(table.trouble().places, 1U);
  EXPECT_EQ(table.trouble().first, "a quote is not closed in the record that begins in line 2");
}

TEST(Tables, MayHaveSpacesAroundQuotedCells) {
  const std::string rows =
      "{\"n\":1,\"note\":\"a, b\",\"ms\":5}\n{\"n\":2,\"note\":\"c\\nd\",\"ms\":7}\n";
  for (const char* table :
       {"n,note,ms\n1, \"a, b\",5\n2,\"c\nd\" ,7\n", "n,note,ms\n1, \"a, b\", 5\n2, \"c\nd\", 7\n",
        "n, \"note\", \"ms\"\n1, \"a, b\", 5\n2, \"c\nd\", 7\n"})
    EXPECT_EQ(lines_of(table), rows) << table;
  EXPECT_EQ(lines_of("n,note\n1, \"a\" b\n2, \"c\n"),
            "{\"n\":1,\"note\":\" \\\"a\\\" b\"}\n{\"n\":2,\"note\":\" \\\"c\"}\n");
}

TEST(Tables, AStrayQuoteAfterASpaceDoesNotSwallowLaterRows) {
  std::string table = "n,note\n0, \"open\n";
  for (int i = 0; i < 50; ++i) table += "1," + std::string(100, 'x') + "\n";
  EXPECT_EQ(std::ranges::count(lines_of(table + "2,12\"\n"), '\n'), 52);
}

}  // namespace
}  // namespace lynxdb::input
