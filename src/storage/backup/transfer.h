// Copies and checks immutable objects in chunks, against the size and checksum in the metadata.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::backup {

inline constexpr std::uint64_t kChunkBytes = std::uint64_t{8} << 20U;
inline constexpr std::size_t kTransferThreads = 4;

struct Object {
  std::string key;
  std::uint64_t size_bytes = 0;
  std::uint32_t crc32c = 0;
  bool is_optional = false;  // A backup or restore goes on without it if it is missing or damaged.
};

Object object_of(const metadata::SegmentEntry& segment);

// Written by the workers and read by whoever displays it.
struct Progress {
  std::atomic<std::uint64_t> objects_total{0};
  std::atomic<std::uint64_t> objects_done{0};
  std::atomic<std::uint64_t> bytes_total{0};
  std::atomic<std::uint64_t> bytes_done{0};

  void expect(std::span<const Object> objects);
};

// Reads one aligned chunk. kNotFound means that the object is missing.
using ReadChunk = std::function<Result<std::string>(io::ByteRange)>;

ReadChunk chunks_of(io::ObjectStore& store, std::string key);

// Stores the object under `key`, unless its checksum is wrong (kCorruption). Holds one chunk and
// one part of the upload in memory, and uses no temporary file.
Result<> copy_object(const Object& object, const ReadChunk& read, io::ObjectStore& target,
                     std::string_view key, Progress& progress);

enum class Fault : std::uint8_t { kNone, kMissing, kWrongSize, kWrongChecksum };

std::string_view to_string(Fault fault);

// Reads all of `key`. A store that cannot be reached is an error, never a fault of the object.
Result<Fault> check_object(const Object& object, io::ObjectStore& store, const std::string& key,
                           Progress& progress);

// Visits a listing one page at a time.
Result<> for_each_object(io::ObjectStore& store, std::string_view prefix,
                         const std::function<Result<>(const io::ObjectInfo&)>& visit);

}  // namespace lynxdb::backup
