#include "platform/config/memory_shares.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>

#include "platform/base/units.h"

namespace lynxdb::config {
namespace {

constexpr std::uint64_t kMegabyte = std::uint64_t{1} << 20U;

std::uint64_t whole_megabytes(std::uint64_t bytes) { return bytes / kMegabyte * kMegabyte; }

struct SizeSetting {
  std::string_view key;
  std::uint64_t* bytes = nullptr;
  std::uint64_t share_bytes = 0;
  double cost = 1;  // The memory that each of its bytes takes, with whatever is sized by it.
};

// Scales what `sizes` have beyond their shares, so that it costs at most `room`. Gives what is
// left.
double divide_room(std::span<const SizeSetting> sizes, double room, ServerConfig& config) {
  const auto excess = [](const SizeSetting& size) {
    return static_cast<double>(*size.bytes - std::min(*size.bytes, size.share_bytes));
  };
  double wanted = 0;
  for (const SizeSetting& size : sizes) wanted += excess(size) * size.cost;
  if (wanted <= room) return room - wanted;
  for (const SizeSetting& size : sizes) {
    if (excess(size) * size.cost == 0) continue;
    const std::uint64_t bytes =
        size.share_bytes +
        whole_megabytes(static_cast<std::uint64_t>(excess(size) * room / wanted));
    std::string& lowered = config.memory_warning;
    lowered += (lowered.empty() ? "" : ", and ") + std::string(size.key) + " is " +
               base::size_text(bytes) + " instead of " + base::size_text(*size.bytes);
    config.lowered_sizes[size.key] = *size.bytes = bytes;
  }
  return 0;
}

}  // namespace

MemoryShares memory_shares(const ServerConfig& config) {
  const std::uint64_t memory = config.memory_bytes;
  return {
      .request_bodies_bytes = std::max(64 * kMegabyte, config.query.global_query_pool_bytes / 4),
      .job_results_bytes = std::min(256 * kMegabyte, memory / 64),
      .retry_ids_bytes = std::min(500 * kMegabyte, memory / 32),
      .segment_descriptions_bytes = config.storage.s3_bucket.empty()
                                        ? std::min(256 * kMegabyte, memory / 32)
                                        : config.storage.cache_max_bytes / 4,
      .buffer_bytes = std::min(64 * kMegabyte, memory / 64)};
}

void fit_to_memory(const Settings& settings, ServerConfig& config) {
  const std::uint64_t memory = config.memory_bytes;
  const auto share = [&](std::uint64_t parts) { return whole_megabytes(memory / parts); };
  StorageConfig& storage = config.storage;
  const bool has_s3 = !storage.s3_bucket.empty();
  if (config.query.global_query_pool_bytes == 0) config.query.global_query_pool_bytes = share(4);
  const std::array<SizeSetting, 5> sizes{
      {// Decoding and request bodies each add a quarter.
       {"query.global_query_pool_bytes", &config.query.global_query_pool_bytes, share(4), 1.5},
       // A flush adds half, and each merge a quarter.
       {"storage.flush_threshold", &storage.flush_threshold_bytes, share(8),
        1.5 + (static_cast<double>(storage.compaction_workers) / 4)},
       // Descriptions of segments add a quarter.
       {"storage.cache_max_bytes", &storage.cache_max_bytes, share(8), has_s3 ? 1.25 : 0},
       {"query.result_cache_bytes", &config.query.result_cache_bytes, share(64)},
       {"lookups.cache_size", &config.lookups.cache_bytes, share(32)}}};
  const auto fixed = std::span(sizes).first(3);
  const auto reloading = std::span(sizes).last(2);
  // A cache that is not used gets no more than its share either, and nobody needs a warning of
  // that.
  for (const SizeSetting& size : sizes)
    if ((settings.find(size.key) == nullptr || size.cost == 0) && *size.bytes > size.share_bytes)
      config.lowered_sizes[size.key] = *size.bytes = size.share_bytes;

  // The last eighth is for the program, its threads, small buffers and the allocator.
  const MemoryShares others = memory_shares(config);
  const std::uint64_t divided = memory - (memory / 8);
  auto room = static_cast<double>(divided - others.job_results_bytes - others.retry_ids_bytes -
                                  (has_s3 ? 0 : others.segment_descriptions_bytes));
  for (const SizeSetting& size : fixed)
    room -= static_cast<double>(std::min(*size.bytes, size.share_bytes)) * size.cost;
  for (const SizeSetting& size : reloading) room -= static_cast<double>(size.share_bytes);
  divide_room(reloading, divide_room(fixed, std::max(room, 0.0), config), config);
  if (config.memory_warning.empty()) return;
  config.memory_warning = "the settings need more than the " + base::size_text(share(1)) +
                          " of memory that this server may use, so " + config.memory_warning +
                          "; give it more memory, or lower the settings";
}

}  // namespace lynxdb::config
