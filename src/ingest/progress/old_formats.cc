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

using base::ByteReader;

// The old records have their fields in the order of the messages, so they are re-encoded. `layout`
// has a letter for each field from number `field` on: a string (s), a varint (v), 2 or 8 bytes
// that become a varint (w, n), or 4 or 8 bytes that stay as they are.
void take(ByteReader& in, std::string_view layout, google::protobuf::MessageLite& out,
          std::uint64_t field = 1) {
  std::string wire;
  for (const char type : layout) {
    base::put_varint(field++ * 8 + (type == 's' ? 2 : type == '4' ? 5 : type == '8' ? 1 : 0), wire);
    if (type == 's') base::put_string(in.string(), wire);
    if (type == 'v') base::put_varint(in.varint(), wire);
    if (type == 'w') base::put_varint(in.fixed<std::uint16_t>(), wire);
    if (type == 'n') base::put_varint(in.fixed<std::uint64_t>(), wire);
    if (type == '4' || type == '8') wire += in.take(type == '4' ? 4 : 8);
  }
  if (!out.MergeFromString(wire)) in.fail();
}

void take_list(ByteReader& in, const auto& take_one) {
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) take_one();
}

bool ends_with_checksum(std::string_view bytes) {
  ByteReader in(bytes);
  const std::uint32_t crc = base::crc32c(in.take(bytes.size() - 4));
  return in.fixed<std::uint32_t>() == crc && !in.failed();
}

bool read_object(std::string_view bytes, Object& object) {
  ByteReader in(bytes);
  take(in, "888nnv", object);
  return in.remaining() == 4 && ends_with_checksum(bytes);
}

std::string take_cursor(ByteReader& outer) {
  const std::string_view bytes = outer.string();
  if (bytes.empty()) return "";
  if (Object object; read_object(bytes, object)) return object.SerializeAsString();
  ByteReader in(bytes);
  ImportCursor cursor;
  take(in, "8888nnnn", cursor);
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
  for (ByteReader in(bytes.substr(32)); in.remaining() >= 8;)
    take(in, "n", file, SentFile::kEndsFieldNumber);
  return true;
}

bool read_old_bundles(std::string_view bytes, Progress& out) {
  enum : std::uint32_t { kFile = 1, kCommitted, kForgotten };
  std::multimap<std::pair<std::uint64_t, std::uint64_t>, SentFile> files;
  for (ByteReader in(bytes); in.remaining() >= 48;) {
    const auto type = in.fixed<std::uint32_t>();
    SentFile file;
    take(in, "ww888n8", file);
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
  ByteReader in(bytes);
  const std::string_view magic = in.take(8);
  out.set_since_ns(in.fixed<std::int64_t>());
  take_list(in, [&] { take(in, "ssvvvs4v88v", *out.add_positions()); });
  take_list(in, [&] {
    Batch& batch = *out.add_pending();
    take(in, "ssvv88", batch);
    take_list(in, [&] { take(in, "ss", *batch.add_labels()); });
    batch.set_text(std::string(in.string()));
  });
  if (magic == "LXFOLLO2") {
    for (Position& one : *out.mutable_positions()) one.set_rotated_path(std::string(in.string()));
    take_list(in, [&] { take(in, "ssv8s", *out.add_fragments()); });
  }
  return (magic == "LXFOLLO1" || magic == "LXFOLLO2") && in.remaining() == 4 &&
         ends_with_checksum(bytes);
}

bool read_old_cursor(std::string_view bytes, Progress& out) {
  ByteReader in(bytes);
  const auto crc = in.fixed<std::uint32_t>();
  if (in.varint() != 1 || crc != base::crc32c(bytes.substr(4))) return false;
  out.set_cursor(take_cursor(in));
  if (in.remaining() > 0) {
    out.set_next_cursor(take_cursor(in));
    Batch& batch = *out.add_pending();
    take(in, "ss", batch);
    batch.set_text(std::string(in.string()));
    take(in, "vv88", batch, Batch::kBeginFieldNumber);
    while (in.remaining() > 0) take(in, "ss", *batch.add_labels());
  }
  return !in.failed();
}

bool read_old_ledger(std::string_view bytes, Progress& out) {
  ByteReader in(bytes);
  if (in.take(8) != "LXBUCKT\1") return false;
  const std::string_view head_bytes = in.string();
  if (in.fixed<std::uint32_t>() != base::crc32c(head_bytes) || in.failed()) return false;
  ByteReader head(head_bytes);
  out.set_horizon_ns(head.fixed<std::int64_t>());
  const std::uint64_t count = head.varint();
  while (head.remaining() > 0) {
    const auto day = head.fixed<std::int64_t>();
    (*out.mutable_forgotten_by_day())[day] = head.varint();
  }
  for (std::uint64_t i = 0; i < count || in.remaining() > 0; ++i) {
    if (Object object; read_object(in.take(45), object))
      *out.add_objects() = object;
    else if (i < count || in.remaining() > 0)  // A crash can tear only the last append.
      return false;
  }
  return !head.failed();
}

}  // namespace lynxdb::progress
