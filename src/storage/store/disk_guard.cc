#include "storage/store/disk_guard.h"

#include <fmt/format.h>

#include <limits>
#include <string_view>

namespace lynxdb::storage {
namespace {

constexpr std::chrono::seconds kInterval{1};

Error refused(ErrorCode code, unsigned percent, std::string_view setting, unsigned limit) {
  return {code, fmt::format("the disk is {} % full, and {} is {}", percent, setting, limit),
          "free some space, or add a disk"};
}

}  // namespace

std::uint64_t free_disk_bytes(const DiskOptions& options) {
  constexpr auto kUnlimited = std::numeric_limits<std::uint64_t>::max();
  if (!options.measure) return kUnlimited;
  const auto space = options.measure();
  return space && space->total_bytes > 0 ? space->free_bytes : kUnlimited;
}

std::optional<Error> DiskGuard::refusal(base::Clock::Monotonic now) {
  if (!options_.measure) return std::nullopt;
  const base::MutexLock lock(mutex_);
  if (!measured_ || now - *measured_ >= kInterval) {
    measured_ = now;
    measure();
  }
  return refusal_;
}

void DiskGuard::measure() {
  const auto space = options_.measure();
  // A disk that cannot be asked fails by itself when it must.
  if (!space || space->total_bytes == 0) return;
  const double free =
      static_cast<double>(space->free_bytes) / static_cast<double>(space->total_bytes);
  const auto percent = static_cast<unsigned>(100.0 * (1.0 - free));
  if (percent >= options_.full_percent) {
    refusal_ = refused(ErrorCode::kUnavailable, percent, "storage.disk_full_percent",
                       options_.full_percent);
  } else if (percent >= options_.high_percent) {
    refusal_ = refused(ErrorCode::kOverloaded, percent, "storage.disk_high_percent",
                       options_.high_percent);
  } else if (percent < options_.resume_percent) {
    refusal_.reset();
  }
}

}  // namespace lynxdb::storage
