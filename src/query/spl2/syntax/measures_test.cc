// Durations and sizes in logs give the right number or none.
#include "query/spl2/syntax/measures.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <utility>

#include "query/spl2/printer.h"
#include "query/spl2/test_parsing.h"

namespace lynxdb::spl2 {
namespace {

TEST(Measures, DurationsAreTheNearestFloatOfTheirSeconds) {
  const std::pair<const char*, double> cases[] = {
      {"900µs", 0.0009},     {"900μs", 0.0009},
      {"900us", 0.0009},     {"7.943152ms", 0.007943152},
      {"1.1s", 1.1},         {".5s", 0.5},
      {"0.25ns", 0.25e-9},   {"1m30s", 90},
      {"1h2m3.5s", 3723.5},  {" 12 ms ", 0.012},
      {"1 min 30 sec", 90},  {"2 Days", 172800},
      {"5 msec", 0.005},     {"3 milliseconds", 0.003},
      {"-250ms", -0.25},     {"1,5s", 1.5},
      {"0,125 s", 0.125},    {"00:01:30", 90},
      {"2:03.5", 123.5},     {"00:00:01,250", 1.25},
      {"1+02:00:03", 93603}, {"PT1.5S", 1.5},
      {"PT1,500S", 1.5},     {"PT2M", 120},
      {"P1DT1H", 90000},     {"P1W", 604800}};
  for (const auto& [text, seconds] : cases) EXPECT_EQ(read_seconds(text), seconds) << text;
}

TEST(Measures, WhatMayMeanSomethingElseIsNoDuration) {
  for (const char* text :
       {"",           "-",       "5",    "ms", "1,500ms", "1.234,5s",   "1,234.5s", "1.s",
        "1m30",       "1s1m",    "1s1s", "5M", "1y",      "5MB",        "1e3s",     "1 000 ms",
        "1s ago",     "1m-3s",   "P",    "PT", "P1DT",    "P1M",        "P1Y",      "P1H",
        "1.02:03:04", "1:2:3:4", "1:75", "1:", "1+2:3",   "10.0.0.1:80"})
    EXPECT_EQ(read_seconds(text), std::nullopt) << text;
  EXPECT_EQ(read_seconds(std::string(400, '9') + "s"), std::nullopt);
}

TEST(Measures, SizesAreWholeBytes) {
  const std::pair<const char*, double> cases[] = {
      {"512B", 512},  {"1.5kB", 1500},      {"1.001KB", 1001}, {"2 MiB", 2097152},
      {"3G", 3e9},    {"128Mi", 134217728}, {"1,5 kB", 1500},  {"1.1KiB", 1126},
      {"7 bytes", 7}, {"-1k", -1000}};
  for (const auto& [text, bytes] : cases) EXPECT_EQ(read_size_bytes(text), bytes) << text;
  for (const char* text : {"", "5", "kB", "1,500kB", "1,024 B", "5ms", "5 kB/s", "1 024 B", "1k2"})
    EXPECT_EQ(read_size_bytes(text), std::nullopt) << text;
}

TEST(Measures, AFieldHoldsWhatMostOfItsTextsAre) {
  const auto vote = [](std::initializer_list<const char*> texts) {
    MeasureVote all;
    for (const char* text : texts) all.add(text);
    return all.result();
  };
  EXPECT_EQ(vote({"5m", "-", "10m"}), Measure::kDuration);
  EXPECT_EQ(vote({"512m", "2g"}), Measure::kSize);
  EXPECT_EQ(vote({"00:00:01.5"}), Measure::kDuration);
  EXPECT_EQ(vote({"12:30:05"}), Measure::kNone);
  EXPECT_EQ(vote({"3d", "a7", "ff"}), Measure::kNone);
  EXPECT_EQ(vote({}), Measure::kNone);
}

}  // namespace
}  // namespace lynxdb::spl2
