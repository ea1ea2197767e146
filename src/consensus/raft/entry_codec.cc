#include "consensus/raft/entry_codec.h"

#include "platform/base/hash.h"

namespace lynxdb::raft {
namespace {

constexpr std::uint8_t kRecordVersion = 1;
constexpr std::size_t kFrameBytes = 5;

Error bad_record(std::string_view what) {
  return Error{ErrorCode::kCorruption, "raft record: " + std::string(what)};
}

void put_record(std::string& out, const auto&... values) {
  RecordFrame frame(out);
  base::FieldWriter{out}(values...);
  frame.close();
}

}  // namespace

RecordFrame::RecordFrame(std::string& out) : out_(out), start_(out.size()) {
  out_.push_back(static_cast<char>(kRecordVersion));
  out_.append(kFrameBytes - 1, '\0');
}

void RecordFrame::close() {
  const std::string_view body = std::string_view(out_).substr(start_ + kFrameBytes);
  const std::uint32_t crc = base::crc32c(body);
  std::memcpy(out_.data() + start_ + 1, &crc, sizeof(crc));
}

Result<std::string_view> open_record(std::string_view bytes) {
  base::ByteReader in(bytes);
  const auto version = in.fixed<std::uint8_t>();
  const auto crc = in.fixed<std::uint32_t>();
  if (in.failed()) return bad_record("too short");
  if (version != kRecordVersion) return bad_record("unknown version " + std::to_string(version));
  const std::string_view body = in.take(in.remaining());
  if (base::crc32c(body) != crc) return bad_record("bad checksum");
  return body;
}

Result<> expect_end(const base::ByteReader& in) {
  if (in.failed() || in.remaining() != 0) return bad_record("malformed body");
  return {};
}

void encode(const Entry& entry, std::string& out) { put_record(out, entry.index, entry); }

void encode(const HardState& state, std::string& out) {
  put_record(out, state.term, state.vote, state.commit);
}

void encode(const SnapshotMeta& meta, std::string& out) { put_record(out, meta); }

Result<Entry> decode_entry(std::string_view bytes) {
  base::ByteReader in(TRY(open_record(bytes)));
  base::FieldReader read{in};
  Entry entry;
  index_layout(read, entry.index);
  read(entry);
  TRY(expect_end(in));
  return entry;
}

Result<HardState> decode_hard_state(std::string_view bytes) {
  base::ByteReader in(TRY(open_record(bytes)));
  base::FieldReader read{in};
  HardState state;
  read(state.term, state.vote);
  index_layout(read, state.commit);
  TRY(expect_end(in));
  return state;
}

Result<SnapshotMeta> decode_snapshot_meta(std::string_view bytes) {
  base::ByteReader in(TRY(open_record(bytes)));
  auto meta = base::FieldReader{in}.read<SnapshotMeta>();
  TRY(expect_end(in));
  return meta;
}

}  // namespace lynxdb::raft
