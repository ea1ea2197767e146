// Segments in local files are read again without a page fault as long as they fit into what the
// configuration lets queries keep mapped; by default that is a share of the machine's memory.
#include "node/object_access.h"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "platform/base/clock.h"
#include "platform/config/settings.h"
#include "platform/io/local_object_store.h"

namespace lynxdb::node {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kObjectBytes = std::uint64_t{160} << 20U;

class LocalObjects : public ::testing::Test {
 protected:
  LocalObjects() {
    fs::create_directories(directory_ / "objects/segments");
    std::ofstream(directory_ / "objects/segments/a").close();
    fs::resize_file(directory_ / "objects/segments/a", kObjectBytes);
  }
  ~LocalObjects() override { fs::remove_all(directory_); }

  config::ServerConfig config_of(const std::string& mapped_max_bytes) const {
    std::ofstream(directory_ / "c.yaml").close();
    auto settings = config::Settings::load((directory_ / "c.yaml").string(), directory_.string());
    EXPECT_TRUE(settings->set_flag("data-dir", directory_.string()));
    EXPECT_TRUE(settings->set_flag("storage.mapped_max_bytes", mapped_max_bytes));
    config::Machine machine;
    machine.memory_bytes = std::uint64_t{1} << 30U;
    return *config::make_server_config(*settings, machine);
  }

  const fs::path directory_ =
      fs::temp_directory_path() / ("lynxdb-access-" + std::to_string(::getpid()));
};

// How often the kernel had to map pages while all of the object was read, by the MB.
long faults_of_reading(segment::ByteSource& bytes) {
  constexpr std::uint64_t kPieceBytes = std::uint64_t{1} << 20U;
  constexpr std::size_t kPageBytes = 4096;
  const auto faults = [] {
    rusage usage{};
    ::getrusage(RUSAGE_THREAD, &usage);
    return usage.ru_minflt + usage.ru_majflt;
  };
  const long before = faults();
  unsigned sum = 0;
  for (std::uint64_t offset = 0; offset < kObjectBytes; offset += kPieceBytes) {
    const auto piece = bytes.read(offset, kPieceBytes);
    for (std::size_t i = 0; i < kPieceBytes; i += kPageBytes)
      sum += static_cast<unsigned char>(piece->view[i]);
  }
  EXPECT_EQ(sum, 0U);
  return faults() - before;
}

TEST_F(LocalObjects, StayMappedAsFarAsTheConfigurationLetsThem) {
  const auto objects =
      *io::LocalObjectStore::open(io::posix(), directory_ / "objects", base::real_clock());
  const auto faults_again = [&](const std::string& mapped_max_bytes) {
    const auto access = *ObjectAccess::open(config_of(mapped_max_bytes), io::posix(), *objects);
    metadata::SegmentEntry entry;
    entry.object_key = "segments/a";
    entry.size_bytes = kObjectBytes;
    const auto bytes = *access->open_bytes(entry);
    faults_of_reading(*bytes);
    return faults_of_reading(*bytes);
  };
  EXPECT_LT(10 * faults_again("0"), faults_again("16mb"));
}

// Who is told of damage gives segments up.
TEST_F(LocalObjects, AreNotDamagedWhileTheirDiskIsUnmounted) {
  const auto objects =
      *io::LocalObjectStore::open(io::posix(), directory_ / "objects", base::real_clock());
  const auto access = *ObjectAccess::open(config_of("0"), io::posix(), *objects);
  metadata::SegmentEntry entry;
  entry.object_key = "segments/a";
  entry.size_bytes = kObjectBytes;
  EXPECT_TRUE(access->open_bytes(entry));
  fs::rename(directory_ / "objects", directory_ / "away");
  fs::create_directory(directory_ / "objects");
  EXPECT_EQ(access->open_bytes(entry).error().code, ErrorCode::kUnavailable);
  fs::create_directory(directory_ / "objects/.uploads");
  EXPECT_EQ(access->open_bytes(entry).error().code, ErrorCode::kCorruption);
}

}  // namespace
}  // namespace lynxdb::node
