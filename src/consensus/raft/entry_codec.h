// Entries, hard state and snapshot metas as bytes, for the log on disk; and the pieces of which
// messages are made, too (docs/formats/raft.md). Each record checks itself:
//
//   record := version:u8=1 crc32c:u32 body      the crc is of the body
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "consensus/raft/snapshot_meta.h"
#include "consensus/raft/types.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "platform/base/result.h"

namespace lynxdb::raft {

void encode(const Entry& entry, std::string& out);
void encode(const HardState& state, std::string& out);
void encode(const SnapshotMeta& meta, std::string& out);

// Of whole records, nothing behind them. Errors: kCorruption.
Result<Entry> decode_entry(std::string_view bytes);
Result<HardState> decode_hard_state(std::string_view bytes);
Result<SnapshotMeta> decode_snapshot_meta(std::string_view bytes);

// --- Pieces --------------------------------------------------------------------------------------

// Puts version and crc around what `out` has from `start` on.
class RecordFrame {
 public:
  explicit RecordFrame(std::string& out);
  void close();

 private:
  std::string& out_;
  std::size_t start_;
};
// The body. Errors: kCorruption.
Result<std::string_view> open_record(std::string_view bytes);
// kCorruption unless all of it was read.
Result<> expect_end(const base::ByteReader& in);

void index_layout(auto& io, auto& index) {
  io(index);
  io.require(index <= kIndexMax);
}

void layout(auto& io, base::MaybeConst<EntryId> auto& id) {
  index_layout(io, id.index);
  io(id.term);
}

// Without its index, which is where it stands.
template <typename Io>
void layout(Io& io, base::MaybeConst<Entry> auto& entry) {
  io(entry.kind, entry.term);
  io.require(entry.kind >= EntryKind::kNoOp && entry.kind <= EntryKind::kConfiguration);
  if constexpr (!Io::kReads)
    io(entry.payload ? std::string_view(*entry.payload) : std::string_view());
  else if (const std::string_view payload = io.in.string(); !payload.empty())
    entry.payload = std::make_shared<const std::string>(payload);
}

template <typename Io>
void layout(Io& io, base::MaybeConst<SnapshotMeta> auto& meta) {
  std::string members;
  if constexpr (!Io::kReads) encode(meta.configuration, members);
  io(meta.last, meta.size_bytes, members);
  if constexpr (Io::kReads) {
    auto decoded = decode_configuration(members);
    io.require(decoded.has_value());
    if (decoded) meta.configuration = *std::move(decoded);
  }
}

}  // namespace lynxdb::raft
