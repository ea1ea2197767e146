// An export's folder gets each event once, whatever crashes, expires or writes beside it.
#include "cli/export/export_folder.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <zstd.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/json.h"
#include "platform/io/fault_file.h"
#include "platform/io/local_object_store.h"
#include "platform/io/testing.h"

namespace lynxdb::cli {
namespace {

constexpr Period kFirstExportDay{0, kDayInNs};

// Each letter is an event.
Result<> add_letters(ExportFolder& folder, std::string_view letters,
                     Period period = kFirstExportDay, std::string_view more_fields = "") {
  return folder.add(period, [&](const OnExactLine& on_line) -> Result<> {
    for (const char letter : letters)
      TRY(on_line(fmt::format(
          R"({{"lynxdb_export":1,"event":{{"_time":{{"time":"1970-01-01T10:{:02}:00Z"}},)"
          R"("_raw":"r","_id":"{}","_index":"main"{}}}}})",
          letter - 'a', letter, more_fields)));
    return {};
  });
}

// One change fails, either before it is made or after.
class FailingExportStore : public io::testing::ForwardingObjectStore {
 public:
  FailingExportStore(io::ObjectStore& real, int step) : ForwardingObjectStore(real), step_(step) {}

 private:
  Result<> changing(const std::function<Result<>()>& change) override {
    if (step_-- == 0) return Error{ErrorCode::kTimeout, "not made"};
    TRY(change());
    if (step_-- == 0) return Error{ErrorCode::kTimeout, "made"};
    return {};
  }

  int step_;
};

struct ExportWorld {
  std::string letters() const { return values_of("_id"); }

  // The characters of all values, sorted.
  std::string values_of(std::string_view field) const {
    std::string found;
    const auto objects = io::list_all(*store, "", 100);
    for (const io::ObjectInfo& object : *objects) {
      const std::string packed = *store->get(object.key, {0, object.size_bytes});
      std::string text(10'000, '\0');
      text.resize(ZSTD_decompress(text.data(), text.size(), packed.data(), packed.size()));
      for (; !text.empty(); text.erase(0, text.find('\n') + 1))
        found += base::Json(text.substr(0, text.find('\n')))[field].text();
    }
    std::ranges::sort(found);
    return found;
  }

  io::FaultFileSystem files;
  base::ManualClock clock{1};
  std::unique_ptr<io::LocalObjectStore> store = *io::LocalObjectStore::open(files, "/out", clock);
};

TEST(ExportFolder, AddsLateEventsAndKeepsExpiredOnes) {
  const ExportWorld world;
  ExportFolder folder(*world.store);
  for (const char* on_server : {"abbc", "bbcd", "bbbd", ""})
    ASSERT_TRUE(add_letters(folder, on_server).has_value());
  EXPECT_EQ(world.letters(), "abbbcd");
  EXPECT_EQ(folder.added_events(), 6U);
}

TEST(ExportFolder, DoublesNothingAfterAnyFailedWrite) {
  for (int step = 0; step < 6; ++step) {
    for (const bool restarts : {false, true}) {
      const ExportWorld world;
      FailingExportStore failing(*world.store, step);
      ExportFolder folder(failing, 300);
      ASSERT_FALSE(add_letters(folder, "abcdefg").has_value()) << step;
      ExportFolder restarted(*world.store);
      ASSERT_TRUE(add_letters(restarts ? restarted : folder, "gfedcba").has_value());
      EXPECT_EQ(world.letters(), "abcdefg") << step;
    }
  }
}

TEST(ExportFolder, RecognisesEventsWhoseHostOrSourceARoleHides) {
  const std::vector<std::string> views = {R"(,"host":"h","_source":"s")", R"(,"host":"h")",
                                          R"(,"_source":"s")", ""};
  for (const std::string& first : views) {
    for (const std::string& second : views) {
      const ExportWorld world;
      ExportFolder folder(*world.store);
      ASSERT_TRUE(add_letters(folder, "ab", kFirstExportDay, first).has_value());
      ASSERT_TRUE(add_letters(folder, "abbc", kFirstExportDay, second).has_value());
      EXPECT_EQ(world.letters(), "abbc") << first << " then " << second;
    }
  }
}

TEST(ExportFolder, TellsTheSameIdOfTwoHostsApart) {
  const ExportWorld world;
  ExportFolder folder(*world.store);
  for (const char* host : {R"(,"host":"x")", R"(,"host":"y")", R"(,"host":"x")"})
    ASSERT_TRUE(add_letters(folder, "a", kFirstExportDay, host).has_value());
  EXPECT_EQ(world.letters(), "aa");
}

TEST(ExportFolder, AnEventWithoutAHostDoesNotHideANewOneWithItsId) {
  const ExportWorld world;
  ExportFolder folder(*world.store);
  ASSERT_TRUE(add_letters(folder, "a").has_value());
  const auto new_one_first = [](const OnExactLine& on_line) -> Result<> {
    for (const char* host : {R"(,"host":"h")", ""})
      TRY(on_line(
          fmt::format(R"({{"lynxdb_export":1,"event":{{"_time":{{"time":"1970-01-01T10:00:00Z"}},)"
                      R"("_raw":"r","_id":"a","_index":"main"{}}}}})",
                      host)));
    return {};
  };
  ASSERT_TRUE(folder.add(kFirstExportDay, new_one_first).has_value());
  EXPECT_EQ(world.values_of("host"), "h");
  ASSERT_TRUE(folder.add(kFirstExportDay, new_one_first).has_value());
  EXPECT_EQ(world.letters(), "aa");
}

TEST(ExportFolder, TheFirstOfTwoSearchesGetsAnEmptyFolder) {
  const ExportWorld world;
  export_state::Manifest wanted;
  (*wanted.mutable_unfinished())[""] = 0;
  wanted.set_search("first");
  ASSERT_TRUE(ExportFolder(*world.store).load_manifest(wanted).has_value());
  wanted.set_search("second");
  EXPECT_EQ(ExportFolder(*world.store).load_manifest(wanted).error().code, ErrorCode::kConflict);
}

TEST(ExportFolder, DoesNotFinishAPeriodWhoseFileWasReplaced) {
  const ExportWorld world;
  ExportFolder folder(*world.store);
  ASSERT_TRUE(add_letters(folder, "ab").has_value());
  ASSERT_TRUE(world.store->put("1970-01-01/000001.ndjson.zst", "of another writer").has_value());
  EXPECT_EQ(folder.finish(kFirstExportDay, {}).error().code, ErrorCode::kConflict);
}

TEST(ExportFolder, TheSlowerOfTwoWritersStops) {
  const ExportWorld world;
  ExportFolder slow(*world.store);
  ExportFolder fast(*world.store);
  ASSERT_TRUE(slow.load_day(0).has_value());
  ASSERT_TRUE(add_letters(fast, "ab").has_value());
  EXPECT_EQ(add_letters(slow, "abc").error().code, ErrorCode::kConflict);
  EXPECT_EQ(world.letters(), "ab");
  ExportFolder repeated(*world.store);
  ASSERT_TRUE(add_letters(repeated, "abc").has_value());
  EXPECT_EQ(world.letters(), "abc");
}

TEST(ExportFolder, ForgetsFinishedPeriodsWhenAFileIsLost) {
  const ExportWorld world;
  export_state::Tally tally;
  tally.set_events(2);
  ExportFolder folder(*world.store);
  ASSERT_TRUE(add_letters(folder, "ab") && folder.finish(kFirstExportDay, tally) &&
              folder.load_day(0));
  EXPECT_EQ(world.letters(), "ab");
  EXPECT_TRUE(folder.has(kFirstExportDay, tally));
  export_state::Tally other = tally;
  other.set_checksum(1);
  EXPECT_FALSE(folder.has(kFirstExportDay, other));
  const std::vector<std::string> keys = {"1970-01-01/000001.ndjson.zst"};
  ASSERT_TRUE(world.store->remove(keys) && folder.load_day(0));
  EXPECT_FALSE(folder.has(kFirstExportDay, tally));
}

TEST(ExportFolder, NamesAFileThatIsCutOff) {
  const ExportWorld world;
  ExportFolder folder(*world.store);
  ASSERT_TRUE(add_letters(folder, "ab").has_value());
  const std::string key = "1970-01-01/000001.ndjson.zst";
  ASSERT_TRUE(world.store->put(key, *world.store->get(key, {0, 40})).has_value());
  const Result<> loaded = folder.load_day(0);
  ASSERT_FALSE(loaded.has_value());
  EXPECT_EQ(loaded.error().code, ErrorCode::kCorruption);
  EXPECT_TRUE(loaded.error().message.starts_with(key));
}

TEST(ExportFolder, RefusesAnEventOfAnotherPeriod) {
  const ExportWorld world;
  ExportFolder folder(*world.store);
  EXPECT_EQ(add_letters(folder, "a", {0, kHourInNs}).error().code, ErrorCode::kInvalidArgument);
  EXPECT_EQ(world.letters(), "");
}

}  // namespace
}  // namespace lynxdb::cli
