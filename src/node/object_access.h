// The bytes of segments: from files of this machine where the system's page cache is the cache, or
// from S3 through a cache of our own.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "node/object_store_check.h"
#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "platform/io/file.h"
#include "platform/io/object_store.h"
#include "platform/io/range_cache.h"
#include "platform/io/resident_spans.h"
#include "query/scan/remote_segments.h"
#include "storage/segment/byte_source.h"

namespace lynxdb::node {

// Thread-safe.
class ObjectAccess {
 public:
  using MeasureDisk = std::function<Result<io::DiskSpace>(const std::string& path)>;

  // `files` and `objects` outlive it. Errors: kIo, of the cache's directory.
  // With `measure`, the cache gives way before its disk fills.
  static Result<std::unique_ptr<ObjectAccess>> open(const config::ServerConfig& config,
                                                    io::FileSystem& files, io::ObjectStore& objects,
                                                    const MeasureDisk& measure = {});

  // Knows whether it is in vain to wait for S3. Outlives all reading; set before it.
  void set_check(const ObjectStoreCheck& check);

  Result<std::shared_ptr<segment::ByteSource>> open_bytes(const metadata::SegmentEntry& entry);
  // Of a segment whose bytes were wrong. False: nothing is cached here.
  bool forget(std::string_view object_key);
  // Of S3 objects; else null.
  io::RangeCache* cache() { return cache_.get(); }
  scan::RemoteSegments* remote() { return remote_.get(); }

  io::ObjectStore& store() { return objects_; }

 private:
  ObjectAccess(const config::ServerConfig& config, io::ObjectStore& objects);

  Result<std::shared_ptr<segment::ByteSource>> mapped_bytes(const metadata::SegmentEntry& entry);

  io::ObjectStore& objects_;
  const std::string local_directory_;  // "" when the objects are no files of this machine.
  io::ResidentSpans mapped_spans_;
  std::unique_ptr<io::RangeCache> cache_;
  std::unique_ptr<scan::RemoteSegments> remote_;
};

}  // namespace lynxdb::node
