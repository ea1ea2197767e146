#include "node/cluster/salvage_copies.h"

#include <algorithm>
#include <limits>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "consensus/metadata/views.h"
#include "platform/base/generated_id.h"
#include "platform/base/hash.h"
#include "storage/segment/log_positions.h"
#include "storage/store/compressed_events.h"

namespace lynxdb::node {
namespace {

// A client sends a batch again as soon as the partition is back.
constexpr metadata::Offset kResentWithinEvents = 1'000'000;
constexpr std::int64_t kHourNs = 3'600'000'000'000;
constexpr std::int64_t kReceivedWithinNs = 60'000'000'000;

struct EventPrint {
  std::uint64_t text = 0;  // Of its index, host, source and `_raw`.
  std::int64_t time_ns = 0;

  std::uint64_t with_time() const {
    return base::mix64(text ^ static_cast<std::uint64_t>(time_ns));
  }
};

EventPrint print_of(const event::EventBatch& events, std::size_t row, std::string_view index) {
  EventPrint print{base::xxh3(index), events.cell(event::kTime, row).as_int()};
  for (const std::string_view field : {event::kHost, event::kSource, event::kRaw})
    print.text = base::xxh3(events.cell(field, row).string_or(""), print.text);
  return print;
}

// Several events at one instant show it. A single line needs a number to be more than a message
// that its sender may log again.
bool may_have_receipt_time(const event::EventBatch& events) {
  if (events.rows() != 1) return true;
  const std::string_view line = events.cell(event::kRaw, 0).string_or("");
  return line.find_first_of("0123456789") != std::string_view::npos;
}

class CopyFinder {
 public:
  explicit CopyFinder(const storage::SalvageFile& file) : file_(file) {}

  Result<> add_salvaged(const storage::WalBatch& batch, const replication::Payload& record) {
    const event::EventBatch events = TRY(storage::take_events(batch.payload, record));
    const bool has_client_id = !batch.batch_id.empty() && !base::parse_generated_id(batch.batch_id);
    Batch salvaged{.offset = batch.base_offset, .has_receipt_time = may_have_receipt_time(events)};
    for (std::size_t row = 0; row < events.rows(); ++row) {
      // Without their text, events cannot be told apart.
      if (events.cell(event::kRaw, row).type() != event::Type::kString) return {};
      const std::string_view name = events.cell(event::kIndex, row).string_or("main");
      if (!indexes_.contains(name)) indexes_.emplace(name);
      const EventPrint& print = salvaged.events.emplace_back(print_of(events, row, name));
      stored_.try_emplace(print.with_time());
      ++texts_[print.text].salvaged;
      // Without a host, the batch id picks the partition, and a retry without one gets another.
      if (!has_client_id && events.cell(event::kHost, row).is_null()) roaming_.insert(print.text);
      first_ns_ = std::min(first_ns_, print.time_ns);
      last_ns_ = std::max(last_ns_, print.time_ns);
      salvaged.has_receipt_time = salvaged.has_receipt_time &&
                                  print.time_ns == salvaged.events.front().time_ns &&
                                  print.time_ns > batch.appended_ns - kReceivedWithinNs &&
                                  print.time_ns < batch.appended_ns + kReceivedWithinNs;
    }
    batches_.push_back(std::move(salvaged));
    return {};
  }

  bool may_be_in(const metadata::SegmentEntry& segment) const {
    const auto may_have_them = [&](const metadata::SegmentPart& part) {
      return part.partition == file_.partition && part.offsets.end > file_.offsets.begin &&
             (segment.time_min_ns <= last_ns_ ||
              part.offsets.begin < file_.offsets.end + kResentWithinEvents);
    };
    return indexes_.contains(segment.index) && segment.time_max_ns >= first_ns_ &&
           std::ranges::any_of(segment.parts, may_have_them);
  }

  // For a retry that went to another partition. The cluster took events again at `resent_by_ns`.
  bool may_have_roamed_to(const metadata::SegmentEntry& segment, std::int64_t resent_by_ns) const {
    return !roaming_.empty() && indexes_.contains(segment.index) &&
           segment.time_max_ns >= first_ns_ &&
           segment.time_min_ns / kHourNs <= (std::max(last_ns_, resent_by_ns) / kHourNs) + 1;
  }

  void add_stored(const std::string& index, const event::EventBatch& events) {
    for (std::size_t row = 0; row < events.rows(); ++row) {
      const event::ValueView partition = events.cell(segment::kLogPartition, row);
      if (partition.is_null()) continue;
      const EventPrint print = print_of(events, row, index);
      const auto offset =
          static_cast<metadata::Offset>(events.cell(segment::kLogOffset, row).as_int());
      const bool may_be_copy = partition.as_int() == file_.partition.value()
                                   ? offset >= file_.offsets.begin
                                   : print.time_ns >= first_ns_ && roaming_.contains(print.text);
      if (!may_be_copy) continue;
      if (const auto found = stored_.find(print.with_time()); found != stored_.end())
        ++found->second;
      if (const auto found = texts_.find(print.text); found != texts_.end()) ++found->second.stored;
    }
  }

  std::set<metadata::Offset> stored_batches() {
    std::set<metadata::Offset> offsets;
    for (const Batch& batch : batches_)
      if (take_copies(batch) || was_received_again(batch)) offsets.insert(batch.offset);
    return offsets;
  }

 private:
  struct Batch {
    metadata::Offset offset = 0;
    bool has_receipt_time = false;  // Its events had no time, and a retry of them got another.
    std::vector<EventPrint> events{};
  };
  struct Counts {
    std::uint32_t salvaged = 0;
    std::uint32_t stored = 0;
  };

  // Equal events may be different ones, so each stored event stands for only one salvaged event,
  // and only a whole batch counts.
  bool take_copies(const Batch& batch) {
    std::unordered_map<std::uint64_t, std::uint32_t> needed;
    for (const EventPrint& print : batch.events)
      if (++needed[print.with_time()] > stored_.at(print.with_time())) return false;
    for (const auto& [print, count] : needed) stored_.at(print) -= count;
    return true;
  }

  // Lines that recur, such as heartbeats, are no evidence.
  bool was_received_again(const Batch& batch) const {
    return batch.has_receipt_time &&
           std::ranges::all_of(batch.events, [&](const EventPrint& print) {
             const Counts& counts = texts_.at(print.text);
             return counts.salvaged == 1 && counts.stored == 1;
           });
  }

  const storage::SalvageFile& file_;
  std::vector<Batch> batches_;
  std::set<std::string, std::less<>> indexes_;
  std::int64_t first_ns_ = std::numeric_limits<std::int64_t>::max();
  std::int64_t last_ns_ = std::numeric_limits<std::int64_t>::min();
  std::unordered_map<std::uint64_t, std::uint32_t> stored_;  // By EventPrint::with_time().
  std::unordered_map<std::uint64_t, Counts> texts_;
  std::unordered_set<std::uint64_t> roaming_;  // Texts whose retries may be in any partition.
};

}  // namespace

Result<> read_compared_fields(scan::SegmentOpener& segments, const metadata::SegmentEntry& entry,
                              const TakeEvents& take) {
  std::vector<std::string> fields;
  for (const std::string_view field : {event::kTime, event::kHost, event::kSource, event::kRaw,
                                       segment::kLogPartition, segment::kLogOffset})
    fields.emplace_back(field);
  const auto reader = TRY(segments.open(entry));
  for (std::size_t group = 0; group < reader->footer().row_groups.size(); ++group) {
    event::EventBatch events = TRY(reader->read(group, fields));
    take(events);
  }
  return {};
}

Result<std::set<metadata::Offset>> find_stored_batches(const storage::SalvageFiles& files,
                                                       const storage::SalvageFile& file,
                                                       const metadata::State& state,
                                                       const ReadSegment& read) {
  CopyFinder finder(file);
  // Of a damaged file, everything before the damage is restored.
  const Result<> added = files.read(file, std::bind_front(&CopyFinder::add_salvaged, &finder));
  if (!added && added.error().code != ErrorCode::kCorruption) return added.error();
  std::set<metadata::SegmentId> own;
  std::int64_t resent_by_ns = std::numeric_limits<std::int64_t>::min();
  for (const auto& [id, segment] : state.segments) {
    if (!finder.may_be_in(with_summarized_offsets(*segment, state.segments))) continue;
    own.insert(id);
    resent_by_ns = std::max(resent_by_ns, segment->time_min_ns);
  }
  for (const auto& [id, segment] : state.segments)
    if (own.contains(id) || finder.may_have_roamed_to(*segment, resent_by_ns))
      TRY(read(*segment, std::bind_front(&CopyFinder::add_stored, &finder, segment->index)));
  return finder.stored_batches();
}

}  // namespace lynxdb::node
