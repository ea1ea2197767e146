#include "platform/base/machine_limits.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <limits>
#include <sstream>
#include <string_view>
#include <thread>

#include "platform/base/cpu_quota.h"
#include "platform/base/runtime.h"
#include "platform/base/text.h"

namespace lynxdb::base {
namespace {

constexpr std::uint64_t kNoLimit = std::numeric_limits<std::uint64_t>::max();
constexpr const char* kGroupsRoot = "/sys/fs/cgroup";

// How to read a limit in the directory of a group.
struct Controller {
  std::string_view name;
  std::uint64_t (*of_version_1)(const std::string& directory);
  std::uint64_t (*of_version_2)(const std::string& directory);
};

// "max" or -1 where there is none.
std::uint64_t next_limit(std::istream& in) {
  std::int64_t limit = 0;
  return in >> limit && limit >= 0 ? static_cast<std::uint64_t>(limit) : kNoLimit;
}

std::uint64_t limit_in(const std::string& path) {
  std::ifstream file(path);
  return next_limit(file);
}

std::uint64_t millicores_of(std::uint64_t quota, std::uint64_t period) {
  if (quota == kNoLimit || period == kNoLimit || period == 0) return kNoLimit;
  return std::max<std::uint64_t>((quota * 1000 + period - 1) / period, 1);
}

constexpr Controller kMemoryController{
    "memory", [](const std::string& group) { return limit_in(group + "/memory.limit_in_bytes"); },
    [](const std::string& group) { return limit_in(group + "/memory.max"); }};

constexpr Controller kCpuController{"cpu",
                                    [](const std::string& group) {
                                      return millicores_of(limit_in(group + "/cpu.cfs_quota_us"),
                                                           limit_in(group + "/cpu.cfs_period_us"));
                                    },
                                    [](const std::string& group) {
                                      std::ifstream file(group + "/cpu.max");
                                      const std::uint64_t quota = next_limit(file);
                                      return millicores_of(quota, next_limit(file));
                                    }};

// A group is limited by those above it, too. In a container the path may be one that only the host
// knows: there `directory` itself is the container's group.
std::uint64_t lowest_on_path(const std::string& directory, std::string group,
                             std::uint64_t (*limit_of)(const std::string&)) {
  std::uint64_t lowest = limit_of(directory);
  while (group.size() > 1) {
    lowest = std::min(lowest, limit_of(directory + group));
    group.resize(group.rfind('/'));
  }
  return lowest;
}

std::uint64_t lowest_limit(const Controller& controller, const std::string& membership,
                           const std::string& root) {
  std::uint64_t lowest = kNoLimit;
  std::istringstream lines(membership);
  for (std::string text; std::getline(lines, text);) {  // "4:memory:/group", "0::/group"
    std::string_view line = text;
    take_until(line, ':');
    const std::string controllers(take_until(line, ':'));
    const std::string group(line);
    if (!group.starts_with('/')) continue;
    if (controllers.empty()) {
      lowest = std::min(lowest, lowest_on_path(root, group, controller.of_version_2));
    } else if (("," + controllers + ",").contains("," + std::string(controller.name) + ",")) {
      const std::string directory = root + "/" + std::string(controller.name);
      lowest = std::min(lowest, lowest_on_path(directory, group, controller.of_version_1));
    }
  }
  return lowest;
}

std::string own_membership() {
  std::ifstream file("/proc/self/cgroup");
  return {std::istreambuf_iterator<char>(file), {}};
}

// Those that `taskset` or a cpuset leaves.
std::uint64_t allowed_cores() {
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0)
    return std::max(1U, std::thread::hardware_concurrency());
  return static_cast<std::uint64_t>(CPU_COUNT(&allowed));
}

}  // namespace

std::uint64_t memory_limit_bytes(const std::string& membership, const std::string& root) {
  return lowest_limit(kMemoryController, membership, root);
}

std::uint64_t core_limit(const std::string& membership, const std::string& root) {
  const std::uint64_t millicores = lowest_limit(kCpuController, membership, root);
  return millicores == kNoLimit ? kNoLimit : (millicores + 999) / 1000;
}

double cpu_quota() {
  const std::uint64_t millicores = lowest_limit(kCpuController, own_membership(), kGroupsRoot);
  return static_cast<double>(std::min(allowed_cores() * 1000, millicores)) / 1000;
}

std::uint64_t usable_memory_bytes() {
  const long pages = ::sysconf(_SC_PHYS_PAGES);
  const long page_bytes = ::sysconf(_SC_PAGESIZE);
  if (pages <= 0 || page_bytes <= 0) return 0;
  return std::min(static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page_bytes),
                  memory_limit_bytes(own_membership(), kGroupsRoot));
}

std::size_t usable_cores() {
  if (simulated_runtime != nullptr) return simulated_runtime->cores();
  static const std::size_t cores =
      std::min(allowed_cores(), core_limit(own_membership(), kGroupsRoot));
  return cores;
}

}  // namespace lynxdb::base
