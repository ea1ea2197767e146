// Reads and rewrites the segments of a view. They are immutable and share no bucket, so a change
// writes new ones, and takes effect when the caller commits the changed list.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "consensus/metadata/views.h"
#include "platform/io/object_store.h"
#include "query/scan/segment_opener.h"
#include "query/views/view_groups.h"

namespace lynxdb::views {

// What the user is told of an error in reading a part.
Error part_failure(scan::SegmentOpener& segments, const Error& error, std::string_view object_key);

// Errors of both: those of segments.
Result<std::shared_ptr<const segment::SegmentReader>> open_part(scan::SegmentOpener& segments,
                                                                const metadata::ViewPart& part);
// Calls `take` with all columns of one row group at a time, newest first.
Result<> read_parts(scan::SegmentOpener& segments, std::span<const metadata::ViewPart> parts,
                    TimeRange range, const std::function<Result<>(const Rows&)>& take);

Result<std::string> encode_part(const Rows& rows);

// Of decoded rows. A single bucket may exceed them.
struct PartSizes {
  std::size_t bytes_max = std::size_t{32} << 20U;
  // The newest part is rewritten after every flush.
  std::size_t newest_bytes_max = std::size_t{1} << 20U;
};

// After an error, the list must not be committed. What was uploaded is collected as orphans.
struct PartEditor {
  metadata::ViewParts& parts;
  Grouping grouping;
  scan::SegmentOpener& segments;
  io::ObjectStore& objects;
  std::function<std::string()> new_key;
  PartSizes sizes{};

  // Errors: also kOutOfBudget.
  Result<Rows> read(TimeRange range) const;
  // Removes the buckets in `cleared`, and then merges `rows` into the rest.
  Result<> add(const Rows& rows, std::optional<TimeRange> cleared = std::nullopt);
  // Joins two neighbours of similar size. False if there are none.
  Result<bool> compact();

 private:
  Result<> write(const Rows& rows, bool is_newest, metadata::ViewParts& out);
  Result<metadata::ViewPart> upload(const Rows& rows);
};

}  // namespace lynxdb::views
