// Every line that is not blank comes in exactly one batch, with its number, and batches keep within
// their limits.
#include "cli/ingest/line_batches.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

namespace lynxdb::cli {
namespace {

using testing::ElementsAre;

struct Read {
  std::vector<std::string> bodies;
  std::vector<std::uint64_t> numbers;
  std::vector<std::uint64_t> too_long;
  std::vector<std::int64_t> written_s;
};

Read read(std::string_view text, LineBatches::Options options = {}) {
  const int file = ::memfd_create("lines", MFD_CLOEXEC);
  EXPECT_EQ(::write(file, text.data(), text.size()), static_cast<ssize_t>(text.size()));
  ::lseek(file, 0, SEEK_SET);
  const query::Cancellation never;
  auto input = query::InputFile::open("/proc/self/fd/" + std::to_string(file));
  EXPECT_TRUE(input.has_value());
  auto stream = query::open_stream(*input, never);
  EXPECT_TRUE(stream.has_value());
  LineBatches batches(**stream, file, std::move(options));
  Read all;
  while (true) {
    auto batch = batches.next();
    EXPECT_TRUE(batch.has_value());
    if (!batch.has_value() || !*batch) break;
    all.bodies.push_back((*batch)->body);
    if ((*batch)->written_ns) all.written_s.push_back(*(*batch)->written_ns / 1'000'000'000);
    all.numbers.insert(all.numbers.end(), (*batch)->numbers.begin(), (*batch)->numbers.end());
  }
  all.too_long = batches.take_too_long();
  ::close(file);
  return all;
}

TEST(LineBatches, HoldEveryLineWithItsNumber) {
  const Read all = read("one\n\n \t\r\ntwo\r\nthree");
  EXPECT_THAT(all.bodies, ElementsAre("one\ntwo\r\nthree\n"));
  EXPECT_THAT(all.numbers, ElementsAre(1, 4, 5));
  EXPECT_TRUE(read("").bodies.empty());
  EXPECT_TRUE(read("\n\n").bodies.empty());
}

TEST(LineBatches, KeepWithinTheirLimits) {
  EXPECT_THAT(read("1\n2\n3\n4\n5\n", {.lines_max = 2}).bodies,
              ElementsAre("1\n2\n", "3\n4\n", "5\n"));
  EXPECT_THAT(read("aaa\nbbb\nccccccccc\nd\n", {.batch_bytes_max = 8}).bodies,
              ElementsAre("aaa\nbbb\n", "ccccccccc\n", "d\n"));
}

// As they were cut when the file was shorter.
TEST(LineBatches, EndBehindTheLinesThatTheyAreToldToo) {
  EXPECT_THAT(read("1\n2\n3\n4\n5\n6\n", {.lines_max = 2, .ends = {3, 4}}).bodies,
              ElementsAre("1\n2\n", "3\n", "4\n", "5\n6\n"));
}

// The server reads each by itself.
TEST(LineBatches, SayWhenTimesWithoutADateWere) {
  constexpr std::int64_t kWritten = 1'768'473'000;  // 2026-01-15T10:30:00Z
  const Read all = read("23:00:00 a\n10:00:00 b\n10:30:00 c\n",
                        {.lines_max = 1, .written_ns = kWritten * 1'000'000'000});
  EXPECT_THAT(all.written_s,
              ElementsAre(kWritten - 41'400 + 1, kWritten - 1'800 + 1, kWritten + 1));
  EXPECT_THAT(read("2026-01-15 10:00:00 a\n").written_s, ElementsAre());
}

TEST(LineBatches, EndWithAnEvent) {
  const Read all =
      read("# Time: 2026-01-15T10:30:00Z\n# User@Host: a\nSELECT 1;\n# User@Host: b\nSELECT 2;\n",
           {.lines_max = 2});
  EXPECT_THAT(all.bodies, ElementsAre("# Time: 2026-01-15T10:30:00Z\n# User@Host: a\nSELECT 1;\n",
                                      "# User@Host: b\nSELECT 2;\n"));
}

TEST(LineBatches, HoldTheElementsOfArraysWhereverABatchEnds) {
  const LineBatches::Options options{.lines_max = 2, .reads_arrays = true};
  const Read all = read("[\n {\n  \"a\": 1\n },\n {\"a\":2},{\"a\":3}\n]\n", options);
  EXPECT_THAT(all.bodies, ElementsAre("{\"a\":1}\n{\"a\":2}\n", "{\"a\":3}\n"));
  EXPECT_THAT(all.numbers, ElementsAre(1, 2, 3));
  EXPECT_THAT(read("[INFO] x\n{}\n{}", options).bodies, ElementsAre("[INFO] x\n{}\n", "{}\n"));
  EXPECT_THAT(read("[{}]\n").bodies, ElementsAre("[{}]\n")) << "a line like others";
}

TEST(LineBatches, PassOverLinesThatAreTooLong) {
  const std::string wide(1'000'000, 'x');
  const LineBatches::Options options{.line_bytes_max = 10};
  for (const std::string& text : {"a\n" + wide + "\nb\n", "a\n" + wide.substr(0, 11) + "\nb"}) {
    const Read all = read(text, options);
    EXPECT_THAT(all.bodies, ElementsAre("a\nb\n"));
    EXPECT_THAT(all.numbers, ElementsAre(1, 3));
    EXPECT_THAT(all.too_long, ElementsAre(2));
  }
  EXPECT_THAT(read("a\n" + wide, options).too_long, ElementsAre(2));
}

}  // namespace
}  // namespace lynxdb::cli
