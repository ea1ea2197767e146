// Any bytes as an upload of the journal: the same entries come out, however it is cut into pieces.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ingest/protocols/journal/entries.h"
#include "platform/base/check.h"

namespace {

std::optional<std::string> entries_of(std::string_view text, std::size_t piece_bytes) {
  lynxdb::protocols::journal::Entries entries(300);
  std::string all;
  do {
    const std::string_view piece = text.substr(0, piece_bytes);
    text.remove_prefix(piece.size());
    const auto documents = entries.take(piece, text.empty());
    if (!documents.has_value()) return std::nullopt;
    for (const lynxdb::ingest::Document& one : *documents)
      all.append(one.id).append(" ").append(one.json).append("\n");
  } while (!text.empty());
  return all + (entries.is_cut() ? "cut" : "");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  LYNXDB_CHECK(entries_of(text, size) == entries_of(text, 1 + size % 23));
  return 0;
}
