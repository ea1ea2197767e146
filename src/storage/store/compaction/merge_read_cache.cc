#include "storage/store/compaction/merge_read_cache.h"

#include <algorithm>
#include <compare>
#include <map>
#include <optional>
#include <utility>

#include "platform/base/lru.h"
#include "platform/base/mutex.h"
#include "platform/io/byte_ranges.h"

namespace lynxdb::storage {

class MergeReadCache::Ranges {
 public:
  explicit Ranges(std::uint64_t limit_bytes) : limit_bytes_(limit_bytes) {}

  std::size_t add_source() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return sources_++;
  }

  std::optional<segment::SharedBytes> find(std::size_t source, std::uint64_t offset,
                                           std::uint64_t size) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
      const Place& held = entry->key;
      if (held.source != source || held.offset > offset || offset + size > held.end) continue;
      entries_.touch(entry);
      return segment::SharedBytes{entry->value.view.substr(offset - held.offset, size),
                                  entry->value.owner};
    }
    return std::nullopt;
  }

  void add(std::size_t source, std::uint64_t offset, const segment::SharedBytes& bytes)
      EXCLUDES(mutex_) {
    if (bytes.view.size() > limit_bytes_) return;
    const base::MutexLock lock(mutex_);
    entries_.add({source, offset, offset + bytes.view.size()}, bytes, bytes.view.size());
    entries_.trim(limit_bytes_);
    if (entries_.size() > kEntriesMax) entries_.erase(entries_.oldest());
  }

 private:
  // Lookups are linear. It is enough for a stripe of each input.
  static constexpr std::size_t kEntriesMax = 1024;

  struct Place {
    std::size_t source;
    std::uint64_t offset;
    std::uint64_t end;
    friend std::strong_ordering operator<=>(const Place&, const Place&) = default;
  };

  const std::uint64_t limit_bytes_;
  base::Mutex mutex_;
  std::size_t sources_ GUARDED_BY(mutex_) = 0;
  base::Lru<Place, segment::SharedBytes> entries_ GUARDED_BY(mutex_);
};

class MergeReadCache::Source final : public PlannedSource {
 public:
  Source(const MergeReadCache& cache, std::shared_ptr<segment::ByteSource> source)
      : ranges_(cache.ranges_),
        source_(std::move(source)),
        number_(ranges_->add_source()),
        window_bytes_(cache.window_bytes_) {}

  std::uint64_t size() const override { return source_->size(); }
  std::uint64_t gap_bytes() const override { return source_->gap_bytes(); }
  Result<> check() const override { return source_->check(); }

  Result<segment::SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    const segment::ByteRange range{offset, size};
    return TRY(read_many({&range, 1})).front();
  }

  Result<std::vector<segment::SharedBytes>> read_many(
      std::span<const segment::ByteRange> ranges) override {
    std::vector<segment::SharedBytes> parts(ranges.size());
    std::vector<io::ByteRange> wanted;
    for (std::size_t i = 0; i < ranges.size(); ++i) {
      if (auto cached = ranges_->find(number_, ranges[i].offset, ranges[i].size))
        parts[i] = *std::move(cached);
      else if (ranges[i].size > 0)
        add_with_window(ranges[i], wanted);
    }
    if (wanted.empty()) return parts;
    std::vector<segment::ByteRange> spans;
    for (const io::ByteRange span : io::normalized(io::join_into_requests(std::move(wanted))))
      spans.push_back({span.offset, span.size});
    const std::vector<segment::SharedBytes> fetched = TRY(source_->read_many(spans));
    for (std::size_t i = 0; i < spans.size(); ++i)
      ranges_->add(number_, spans[i].offset, fetched[i]);
    for (std::size_t i = 0; i < ranges.size(); ++i) {
      if (parts[i].view.size() == ranges[i].size) continue;
      const auto span =
          std::ranges::upper_bound(spans, ranges[i].offset, {}, &segment::ByteRange::offset) - 1;
      parts[i] = fetched[static_cast<std::size_t>(span - spans.begin())];
      parts[i].view = parts[i].view.substr(ranges[i].offset - span->offset, ranges[i].size);
    }
    return parts;
  }

  void expect(const std::vector<ReadPlan>& plans) override {
    // Each step may take requests of its own, which must fit among the cache's entries.
    constexpr std::size_t kStepsMax = 128;
    const base::MutexLock lock(mutex_);
    planned_.clear();
    for (const ReadPlan& plan : plans) {
      for (std::size_t step = 0; step < plan.size();) {
        std::vector<io::ByteRange> ranges;
        const std::size_t end = std::min(plan.size(), step + kStepsMax);
        for (std::uint64_t bytes = 0; step < end && bytes < window_bytes_; ++step) {
          for (const segment::ByteRange& range : plan[step]) {
            ranges.push_back({range.offset, range.size});
            bytes += range.size;
          }
        }
        const auto window = std::make_shared<Window>(io::normalized(std::move(ranges)));
        for (const io::ByteRange range : *window)
          planned_[io::end_of(range)] = {range.offset, window};
      }
    }
  }

 private:
  using Window = std::vector<io::ByteRange>;  // Empty once it has been asked for.
  struct Planned {
    std::uint64_t offset = 0;
    std::shared_ptr<Window> window;
  };

  void add_with_window(segment::ByteRange range, std::vector<io::ByteRange>& wanted)
      EXCLUDES(mutex_) {
    wanted.push_back({range.offset, range.size});
    const base::MutexLock lock(mutex_);
    for (auto at = planned_.upper_bound(range.offset);
         at != planned_.end() && at->second.offset < range.offset + range.size; ++at)
      for (const io::ByteRange part : std::exchange(*at->second.window, {}))
        if (!ranges_->find(number_, part.offset, part.size)) wanted.push_back(part);
  }

  const std::shared_ptr<Ranges> ranges_;
  const std::shared_ptr<segment::ByteSource> source_;
  const std::size_t number_;
  const std::uint64_t window_bytes_;
  base::Mutex mutex_;
  std::map<std::uint64_t, Planned> planned_ GUARDED_BY(mutex_);  // By the end of each range.
};

std::vector<ReadPlan> merge_read_plans(const segment::Footer& footer) {
  constexpr std::uint64_t kStepBytes = 1U << 20U;
  std::vector<ReadPlan> plans(1);
  for (const segment::RowGroup& group : footer.row_groups) plans[0].push_back(stored_ranges(group));
  for (const segment::ByteRange section : {footer.key_index.bytes, footer.summary.bytes}) {
    ReadPlan& plan = plans.emplace_back();
    for (std::uint64_t at = 0; at < section.size; at += kStepBytes)
      plan.push_back({{section.offset + at, std::min(kStepBytes, section.size - at)}});
  }
  return plans;
}

// Two windows of each input fit.
MergeReadCache::MergeReadCache(std::uint64_t limit_bytes, std::size_t inputs)
    : ranges_(std::make_shared<Ranges>(limit_bytes)),
      window_bytes_(std::clamp<std::uint64_t>(limit_bytes / (2 * inputs), 1,
                                              2 * io::kRangeRequestBytesMax)) {}

std::shared_ptr<PlannedSource> MergeReadCache::wrap(std::shared_ptr<segment::ByteSource> source,
                                                    std::uint64_t whole_bytes_max) const {
  auto wrapped = std::make_shared<Source>(*this, std::move(source));
  const segment::ByteRange whole{0, wrapped->size()};
  if (whole.size <= whole_bytes_max) wrapped->expect({ReadPlan(1, {whole})});
  return wrapped;
}

Result<std::shared_ptr<const segment::SegmentReader>> MergeReadCache::open(
    std::shared_ptr<segment::ByteSource> source) const {
  const std::shared_ptr<PlannedSource> bytes = wrap(std::move(source), window_bytes_);
  auto reader = TRY(segment::SegmentReader::open(bytes));
  bytes->expect(merge_read_plans(reader->footer()));
  return reader;
}

}  // namespace lynxdb::storage
