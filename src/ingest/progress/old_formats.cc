#include "ingest/progress/old_formats.h"

#include <charconv>
#include <map>
#include <string>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "progress.pb.h"

namespace lynxdb::progress {
namespace {

constexpr std::size_t kOldObjectBytes = 45;

struct OldBytes : base::ByteReader {
  using ByteReader::ByteReader;
  std::string text() { return std::string(string()); }
  std::uint64_t number() { return fixed<std::uint64_t>(); }
  std::int64_t time() { return fixed<std::int64_t>(); }
  // Counts down a list whose length came first.
  bool has_next(std::uint64_t& left) const { return left-- > 0 && !failed(); }
};

bool ends_with_checksum(std::string_view bytes) {
  base::ByteReader in(bytes);
  const std::uint32_t crc = base::crc32c(in.take(bytes.size() - 4));
  return in.fixed<std::uint32_t>() == crc && !in.failed();
}

void take_position(OldBytes& in, Position& position) {
  position.set_source(in.text());
  position.set_family(in.text());
  position.set_device(in.varint());
  position.set_inode(in.varint());
  position.set_offset(in.varint());
  position.set_head(in.text());
  position.set_tail_crc(in.fixed<std::uint32_t>());
  position.set_packed_bytes(in.varint());
  position.set_modified_ns(in.time());
  position.set_gone_ns(in.time());
  position.set_in_long_line(in.varint() != 0);
}

void take_batch(OldBytes& in, bool is_of_follower, Batch& batch) {
  batch.set_id(in.text());
  batch.set_source(in.text());
  if (!is_of_follower) batch.set_text(in.text());
  batch.set_begin(in.varint());
  batch.set_end(in.varint());
  batch.set_modified_ns(in.time());
  batch.set_created_ns(in.time());
  for (std::uint64_t left = is_of_follower ? in.varint() : 0;
       is_of_follower ? in.has_next(left) : in.remaining() > 0;) {
    Batch::Label& label = *batch.add_labels();
    label.set_name(in.text());
    label.set_value(in.text());
  }
  if (is_of_follower) batch.set_text(in.text());
}

bool read_object(std::string_view bytes, Object& object) {
  OldBytes in(bytes);
  object.set_key_hash(in.number());
  object.set_version_hash(in.number());
  object.set_modified_ns(in.time());
  object.set_member(in.number());
  object.set_line(in.number());
  object.set_is_done(in.fixed<char>() != 0);
  return bytes.size() == kOldObjectBytes && ends_with_checksum(bytes);
}

std::string take_cursor(OldBytes& outer) {
  const std::string_view bytes = outer.string();
  if (bytes.empty()) return "";
  if (Object object; read_object(bytes, object)) return object.SerializeAsString();
  OldBytes in(bytes);
  ImportCursor cursor;
  cursor.set_from_ns(in.time());
  cursor.set_to_ns(in.time());
  cursor.set_slice_from_ns(in.time());
  cursor.set_slice_to_ns(in.time());
  cursor.set_spool_bytes(in.number());
  cursor.set_sent_bytes(in.number());
  cursor.set_slice_events(in.number());
  cursor.set_events(in.number());
  if (in.failed() || in.remaining() > 0) outer.fail();
  return cursor.SerializeAsString();
}

}  // namespace

bool read_old_journal(std::string_view bytes, Progress& out) {
  const std::string_view run = bytes.substr(0, 32);
  if (run.find_first_not_of("0123456789abcdef") != std::string_view::npos) return false;
  if (run.size() < 32) return true;  // Nothing was sent yet.
  SentFile& file = *out.add_sent();
  std::int64_t begun_ns = 0;
  std::from_chars(run.data(), run.data() + 16, begun_ns, 16);
  file.set_begun_ns(begun_ns);
  file.set_run(std::string(run));
  for (OldBytes in(bytes.substr(32)); in.remaining() >= 8;) file.add_ends(in.number());
  return true;
}

bool read_old_bundles(std::string_view bytes, Progress& out) {
  enum : std::uint32_t { kFile = 1, kCommitted, kForgotten };
  std::multimap<std::pair<std::uint64_t, std::uint64_t>, SentFile> files;
  for (OldBytes in(bytes); in.remaining() >= 48;) {
    const auto type = in.fixed<std::uint32_t>();
    SentFile file;
    file.set_position(in.fixed<std::uint16_t>());
    file.set_bundle_files(in.fixed<std::uint16_t>());
    file.set_bundle(in.number());
    file.set_key(in.number());
    file.set_lines_hash(in.number());
    file.add_ends(in.number());
    file.set_begun_ns(in.time());
    const std::pair id(file.bundle(), file.key());
    if (type > kForgotten) return false;  // 0 is what a power cut leaves.
    if (type == kFile) files.emplace(id, file);
    if (type == kCommitted) out.add_committed_bundles(file.bundle());
    if (type == kForgotten && files.contains(id)) files.erase(files.find(id));
  }
  for (auto& [id, file] : files) *out.add_sent() = std::move(file);
  return true;
}

bool read_old_positions(std::string_view bytes, Progress& out) {
  OldBytes in(bytes);
  const std::string_view magic = in.take(8);
  out.set_since_ns(in.time());
  for (std::uint64_t left = in.varint(); in.has_next(left);)
    take_position(in, *out.add_positions());
  for (std::uint64_t left = in.varint(); in.has_next(left);)
    take_batch(in, true, *out.add_pending());
  if (magic == "LXFOLLO2") {
    for (Position& position : *out.mutable_positions()) position.set_rotated_path(in.text());
    for (std::uint64_t left = in.varint(); in.has_next(left);) {
      Fragment& fragment = *out.add_fragments();
      fragment.set_family(in.text());
      fragment.set_source(in.text());
      fragment.set_end(in.varint());
      fragment.set_modified_ns(in.time());
      fragment.set_text(in.text());
    }
  }
  return (magic == "LXFOLLO1" || magic == "LXFOLLO2") && in.remaining() == 4 &&
         ends_with_checksum(bytes);
}

bool read_old_cursor(std::string_view bytes, Progress& out) {
  OldBytes in(bytes);
  const auto crc = in.fixed<std::uint32_t>();
  if (in.varint() != 1 || crc != base::crc32c(bytes.substr(4))) return false;
  out.set_cursor(take_cursor(in));
  if (in.remaining() > 0) {
    out.set_next_cursor(take_cursor(in));
    take_batch(in, false, *out.add_pending());
  }
  return !in.failed();
}

bool read_old_ledger(std::string_view bytes, Progress& out) {
  OldBytes in(bytes);
  if (in.take(8) != "LXBUCKT\1") return false;
  const std::string_view head_bytes = in.string();
  if (in.fixed<std::uint32_t>() != base::crc32c(head_bytes) || in.failed()) return false;
  OldBytes head(head_bytes);
  out.set_horizon_ns(head.time());
  const std::uint64_t count = head.varint();
  while (head.remaining() > 0) {
    const std::int64_t day = head.time();
    (*out.mutable_forgotten_by_day())[day] = head.varint();
  }
  for (std::uint64_t i = 0; i < count || in.remaining() > 0; ++i) {
    if (Object object; read_object(in.take(kOldObjectBytes), object))
      *out.add_objects() = object;
    else if (i < count || in.remaining() > 0)  // A crash can tear only the last append.
      return false;
  }
  return !head.failed();
}

}  // namespace lynxdb::progress
