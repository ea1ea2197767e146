// Defaults that depend on memory or cores go by what the process may use, not by what the machine
// has.
#include "platform/base/machine_limits.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <limits>

namespace lynxdb::base {
namespace {

namespace fs = std::filesystem;

class MemoryLimit : public testing::Test {
 protected:
  MemoryLimit() {
    std::string name = (fs::temp_directory_path() / "lynxdb-cgroup-XXXXXX").string();
    root_ = ::mkdtemp(name.data());
  }
  ~MemoryLimit() override { fs::remove_all(root_); }

  void write(const std::string& path, const std::string& text) const {
    fs::create_directories((root_ / path).parent_path());
    std::ofstream(root_ / path) << text << "\n";
  }
  std::uint64_t limit(const std::string& membership) const {
    return memory_limit_bytes(membership, root_.string());
  }

  static constexpr std::uint64_t kNone = std::numeric_limits<std::uint64_t>::max();
  fs::path root_;
};

TEST_F(MemoryLimit, IsTheLowestOfTheGroupAndThoseAboveIt) {
  write("system.slice/memory.max", "3000");
  write("system.slice/lynxdb.service/memory.max", "max");
  EXPECT_EQ(limit("0::/system.slice/lynxdb.service\n"), 3000U);
  write("system.slice/lynxdb.service/memory.max", "2000");
  EXPECT_EQ(limit("0::/system.slice/lynxdb.service\n"), 2000U);
  EXPECT_EQ(limit("0::/user.slice\n"), kNone);
}

TEST_F(MemoryLimit, IsThatOfTheContainerWhoseGroupOnlyTheHostCanName) {
  write("memory.max", "1000");
  EXPECT_EQ(limit("0::/\n"), 1000U);
  EXPECT_EQ(limit("0::/../../docker/abc\n"), 1000U);
  write("memory/memory.limit_in_bytes", "500");
  EXPECT_EQ(limit("5:cpu,memory:/docker/abc\n1:name=systemd:/docker/abc\n0::/\n"), 500U);
}

TEST_F(MemoryLimit, IsNoneWhereNobodySetsOne) {
  EXPECT_EQ(limit(""), kNone);
  EXPECT_EQ(limit("garbage\n0:\n0::\n4:memory:/a/b\n"), kNone);
}

class CoreLimit : public MemoryLimit {
 protected:
  std::uint64_t cores(const std::string& membership) const {
    return core_limit(membership, root_.string());
  }
};

TEST_F(CoreLimit, IsTheLowestQuotaRoundedUp) {
  write("pods/a/cpu.max", "max 100000");
  EXPECT_EQ(cores("0::/pods/a\n"), kNone);
  write("pods/cpu.max", "400000 100000");
  EXPECT_EQ(cores("0::/pods/a\n"), 4U);
  write("pods/a/cpu.max", "125000 50000");
  EXPECT_EQ(cores("0::/pods/a\n"), 3U);
  write("pods/a/cpu.max", "1000 100000");
  EXPECT_EQ(cores("0::/pods/a\n"), 1U);
}

TEST_F(CoreLimit, IsReadFromVersion1) {
  const std::string membership = "3:cpuset:/\n2:cpu,cpuacct:/docker/abc\n";
  write("cpu/cpu.cfs_period_us", "100000");
  write("cpu/cpu.cfs_quota_us", "-1");
  EXPECT_EQ(cores(membership), kNone);
  write("cpu/cpu.cfs_quota_us", "200000");
  EXPECT_EQ(cores(membership), 2U);
  EXPECT_EQ(cores("3:cpuset:/\n"), kNone);
  write("cpu/cpu.cfs_period_us", "0");
  EXPECT_EQ(cores(membership), kNone);
}

}  // namespace
}  // namespace lynxdb::base
