// Each item of a source is stored once, wherever the reader crashes and however late it resumes.
#include "cli/resume/resumable_reader.h"

#include <gtest/gtest.h>

#include <set>

#include "platform/io/fault_file.h"

namespace lynxdb::cli {
namespace {

struct ResumeWorld {
  static constexpr std::string_view kItems = "abcdefg";

  Result<> run(std::size_t batch_size, Unconfirmed choice = Unconfirmed::kStop) {
    TRY(files.create_directories("/job"));
    const auto attempt = [&](const follow::Batch& batch) {
      EXPECT_EQ(batch.labels, (follow::Labels{{"X-Index", "web"}}));
      if (ids.insert(batch.id).second) stored += batch.text;
      return loses_answers ? std::optional(FollowDelivery::Failure{}) : std::nullopt;
    };
    ResumableReader reader({.directory = "/job",
                            .attempt = attempt,
                            .await_retry = [&](const auto&) { return wait(); },
                            .dedup_window = [&] { return dedup_window(); },
                            .unconfirmed = choice},
                           files, clock);
    TRY(reader.resume());
    while (reader.cursor() != kItems) {
      const std::string text(kItems.substr(reader.cursor().size(), batch_size));
      TRY(reader.send({.labels = {{"X-Index", "web"}}, .text = text}, reader.cursor() + text));
    }
    return {};
  }

  Result<std::chrono::nanoseconds> dedup_window() {
    if (unanswered-- > 0) return Error{ErrorCode::kUnavailable, "no answer"};
    return std::chrono::nanoseconds(std::chrono::hours(1));
  }

  Result<> wait() {
    clock.advance(std::chrono::hours(1));
    ids.clear();
    return {};
  }

  io::FaultFileSystem files;
  base::ManualClock clock{1};
  std::set<std::string> ids;
  std::string stored;
  bool loses_answers = false;
  int unanswered = 0;  // Questions about the window.
};

TEST(ResumableReader, StoresEachItemOnceAfterAPowerCutAtAnyStep) {
  for (std::uint64_t step = 0;; ++step) {
    ResumeWorld world;
    world.files.stop_after(step);
    const bool has_finished = world.run(2).has_value();
    world.files.crash_torn(step);
    ASSERT_TRUE(world.run(3).has_value()) << step;
    EXPECT_EQ(world.stored, ResumeWorld::kItems) << step;
    if (has_finished) break;
  }
}

TEST(ResumableReader, LeavesAForgottenBatchToTheUser) {
  for (const Unconfirmed choice : {Unconfirmed::kSkip, Unconfirmed::kResend}) {
    ResumeWorld world;
    world.loses_answers = true;
    // A choice does not cover the batches of its own run.
    EXPECT_EQ(world.run(2, choice).error().code, ErrorCode::kConflict);
    world.loses_answers = false;
    EXPECT_EQ(world.run(2).error().code, ErrorCode::kConflict);
    EXPECT_EQ(world.files.contents("/job/unconfirmed.txt"), "ab");
    ASSERT_TRUE(world.run(2, choice).has_value());
    EXPECT_EQ(world.stored, choice == Unconfirmed::kSkip ? "abcdefg" : "ababcdefg");
  }
}

TEST(ResumableReader, RepeatsNothingUntilItKnowsTheWindow) {
  ResumeWorld world;
  world.loses_answers = true;
  world.unanswered = 3;
  EXPECT_EQ(world.run(2).error().code, ErrorCode::kConflict);
  EXPECT_EQ(world.stored, "ab");
}

TEST(ResumableReader, RefusesDamagedProgress) {
  ResumeWorld world;
  ASSERT_TRUE(world.run(2).has_value());
  const std::string whole = world.files.contents("/job/progress");
  for (std::size_t size = 0; size < whole.size(); ++size) {
    world.files.set_contents("/job/progress", whole.substr(0, size));
    EXPECT_EQ(world.run(2).error().code, ErrorCode::kCorruption);
  }
}

}  // namespace
}  // namespace lynxdb::cli
