#include "storage/segment/keys/key_index.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "data/event/line_fields.h"
#include "storage/segment/keys/key_merge.h"
#include "storage/segment/keys/row_group_keys.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/segment_writer.h"

namespace lynxdb::segment {
namespace keys {
namespace {

constexpr std::size_t kTableReadBytes = 4U << 20U;
constexpr std::size_t kAllTableReadsBytes = 32U << 20U;
constexpr std::uint32_t kNotCopied = UINT32_MAX;

PostingRun run_of_keys(std::vector<Key> keys, std::size_t row_group) {
  return
      [keys = std::move(keys), row_group, at = std::size_t{0}](std::vector<Posting>& out) mutable {
        out.resize(std::min(kBlockPostings, keys.size() - at));
        std::ranges::transform(std::span(keys).subspan(at, out.size()), out.begin(),
                               [row_group](Key key) { return make_posting(key, row_group); });
        at += out.size();
        return Result<bool>(!out.empty());
      };
}

// A table whose row groups become `targets` of the new segment.
struct InputTable {
  std::string name;
  KeyTable table;
  std::shared_ptr<ByteSource> source;
  std::vector<std::uint32_t> targets;
};

void renumber(const std::uint32_t* targets, std::vector<Posting>& postings) {
  std::size_t kept = 0;
  for (const Posting posting : postings) {
    const std::uint32_t target = targets[row_group_of(posting)];
    postings[kept] = make_posting(key_of(posting), target);
    kept += target != kNotCopied ? 1 : 0;
  }
  postings.resize(kept);
}

PostingRun run_of_table(InputTable& input, std::size_t read_bytes) {
  std::vector<std::uint32_t> copied = input.targets;
  std::erase(copied, kNotCopied);
  return [&input, keeps_order = std::ranges::is_sorted(copied),
          cursor = KeyTableCursor(std::move(input.table), *input.source, read_bytes)](
             std::vector<Posting>& out) mutable -> Result<bool> {
    Result<bool> has_more = cursor.next(out);
    if (!has_more) return std::move(has_more).error().in(input.name);
    if (!*has_more) return false;
    if (!out.empty() && key_of(out.front()) <= kWithoutLineNotes)  // It is written anew.
      std::erase_if(out, [](Posting posting) { return key_of(posting) == kWithoutLineNotes; });
    renumber(input.targets.data(), out);
    if (!keeps_order) std::ranges::sort(out);
    return true;
  };
}

// Not among a row group's own keys, because copied ones may come from segments without the column.
PostingRun run_without_line_notes(const Footer& footer) {
  std::vector<Posting> postings;
  const auto column = footer.column_named(event::kLineFields);
  for (std::size_t i = 0; column && i < footer.row_groups.size(); ++i)
    if (const ColumnChunk* chunk = footer.row_groups[i].find(*column);
        chunk == nullptr || chunk->null_count > 0)
      postings.push_back(make_posting(kWithoutLineNotes, i));
  return [postings](std::vector<Posting>& out) mutable {
    out = std::exchange(postings, {});
    return Result<bool>(!out.empty());
  };
}

class KeyIndexWriter final : public SectionWriter {
 public:
  explicit KeyIndexWriter(const KeyIndexOptions& options) : options_(options) {}

  Result<> add(std::size_t row_group, const event::EventBatch& batch) override {
    constexpr std::size_t kIdsPerRowMax = 64;
    constexpr std::size_t kIdsAlways = 4096;
    constexpr std::size_t kLooseRowGroupsMax = 128;
    if (loose_keys_ >= options_.loose_keys_max || loose_.size() == kLooseRowGroupsMax) TRY(pack());
    if (!extractor_) extractor_ = std::make_unique<KeyExtractor>();
    const bool has_room = packed_bytes_ < options_.memory_bytes_max;
    std::vector<Key> keys =
        extractor_->extract(batch, kIdsAlways + (has_room ? kIdsPerRowMax * batch.rows() : 0));
    loose_keys_ += keys.size();
    loose_.push_back({static_cast<std::uint32_t>(row_group), std::move(keys)});
    return {};
  }

  Result<bool> copy(std::size_t row_group, const std::shared_ptr<const SegmentReader>& input,
                    std::size_t input_row_group) override {
    const Footer& footer = input->footer();
    if (!footer.key_index.exists()) return false;
    auto known = std::ranges::find(inputs_, input->head()->source(), &InputTable::source);
    if (known == inputs_.end()) {
      known = inputs_.insert(
          known, {"segment " + footer.segment_id, TRY(KeyTable::of(footer)),
                  input->head()->source(), std::vector(footer.row_groups.size(), kNotCopied)});
      copied_bytes_ += footer.key_index.bytes.size;
    }
    if (known->targets[input_row_group] != kNotCopied) return false;
    known->targets[input_row_group] = static_cast<std::uint32_t>(row_group);
    return true;
  }

  Result<std::string> finish(ByteSink& sink, const Footer& footer,
                             std::uint64_t data_bytes) override {
    extractor_.reset();
    if (footer.row_groups.empty() || data_bytes < options_.data_bytes_min) return std::string();
    std::vector<PostingRun> runs;
    if (footer.column_named(event::kLineFields)) runs.push_back(run_without_line_notes(footer));
    for (LooseKeys& each : loose_)
      runs.push_back(run_of_keys(std::move(each.keys), each.row_group));
    for (InputTable& input : inputs_)
      runs.push_back(
          run_of_table(input, std::min(kTableReadBytes, kAllTableReadsBytes / inputs_.size())));
    KeyTableWriter out(sink, footer.row_groups.size(),
                       2 * loose_keys_ + packed_bytes_ + copied_bytes_);
    TRY(merge_runs(std::move(runs), out));
    return out.finish();
  }

 private:
  struct LooseKeys {
    std::uint32_t row_group = 0;
    std::vector<Key> keys;
  };

  // Turns the loose keys into a table in memory.
  Result<> pack() {
    std::vector<PostingRun> runs;
    std::vector<std::uint32_t> targets;
    for (LooseKeys& each : std::exchange(loose_, {})) {
      runs.push_back(run_of_keys(std::move(each.keys), targets.size()));
      targets.push_back(each.row_group);
    }
    StringSink sink;
    KeyTableWriter out(sink, targets.size(), 2 * std::exchange(loose_keys_, 0));
    TRY(merge_runs(std::move(runs), out));
    const std::string directory = TRY(out.finish());
    packed_bytes_ += sink.bytes().size();
    KeyTable table = TRY(KeyTable::open(directory, {0, sink.bytes().size()}, targets.size()));
    // A copy, because the sink has spare capacity.
    inputs_.push_back({"new keys", std::move(table),
                       std::make_shared<MemoryByteSource>(sink.bytes()), std::move(targets)});
    return {};
  }

  const KeyIndexOptions options_;
  std::unique_ptr<KeyExtractor> extractor_;
  std::vector<LooseKeys> loose_;
  std::size_t loose_keys_ = 0;
  std::vector<InputTable> inputs_;
  std::size_t packed_bytes_ = 0;
  std::uint64_t copied_bytes_ = 0;
};

}  // namespace
}  // namespace keys

std::unique_ptr<SectionWriter> make_key_index_writer(const KeyIndexOptions& options) {
  return std::make_unique<keys::KeyIndexWriter>(options);
}

Result<> check_key_index(const SegmentHead& head) {
  if (!head.footer().key_index.exists()) return {};
  keys::KeyTableCursor cursor(TRY(keys::KeyTable::of(head.footer())), *head.source(),
                              keys::kTableReadBytes);
  std::vector<keys::Posting> postings;
  for (bool has_more = true; has_more;) has_more = TRY(cursor.next(postings));
  return {};
}

}  // namespace lynxdb::segment
