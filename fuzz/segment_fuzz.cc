// Any bytes as a segment and as a footer: each is refused or read, no worse. Each
// input is tried as it is and with its checksums set right, because chance alone never finds one.
#include <algorithm>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "segment_pattern.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/footer.h"
#include "storage/segment/footer_format.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/stripes.h"

namespace {

using namespace lynxdb;           // NOLINT(google-build-using-namespace)
using namespace lynxdb::segment;  // NOLINT(google-build-using-namespace)

const std::vector<std::string> kLiterals = {"refused", "GET /", "0123456789abcdef"};

// What is read must be within its bounds; the values themselves are for the sanitizers.
void touch(const event::EventBatch& batch) {
  std::string text;
  for (const event::Field& field : batch.fields()) {
    for (std::size_t row = 0; row < std::min<std::size_t>(batch.rows(), 1024); ++row) {
      text.clear();
      event::append_json(field.column->view(row), text);
    }
  }
}

void check_segment(const std::string& bytes) {
  const auto reader = SegmentReader::open(std::make_shared<MemoryByteSource>(bytes));
  if (!reader) return;
  const std::size_t groups = std::min<std::size_t>((*reader)->footer().row_groups.size(), 4);
  for (std::size_t i = 0; i < groups; ++i) {
    const auto batch = (*reader)->read(i, (*reader)->field_names(i));
    if (batch) touch(*batch);
    const std::uint64_t rows = (*reader)->footer().row_groups[i].rows;
    const auto some =
        (*reader)->read_rows(i, (*reader)->field_names(i), {static_cast<std::uint32_t>(rows / 2)});
    if (some) touch(*some);
    const RowIds few{static_cast<std::uint32_t>(rows / 2)};
    for (const std::string& field : (*reader)->field_names(i)) {
      for (const auto& windows :
           {(*reader)->read_windows(i, field, &space_and_digits()),
            (*reader)->read_windows(i, field, &space_and_digits(), nullptr, &few),
            (*reader)->read_windows(i, field, nullptr), (*reader)->read_stand_ins(i, field)}) {
        if (!windows || *windows == nullptr) continue;
        event::EventBatch parts((*windows)->size());
        parts.set(field, *windows);
        touch(parts);
      }
    }
    for (const std::string& literal : kLiterals) {
      const auto hits = (*reader)->literal_hits(i, "_raw", {&literal, 1}, 0, rows);
      if (hits) LYNXDB_CHECK(hits->size() <= rows);
    }
  }
}

std::string with_right_trailer(std::string body, std::string_view magic) {
  const std::uint32_t crc = base::crc32c(body);
  base::put_fixed(static_cast<std::uint32_t>(body.size()), body);
  base::put_fixed(crc, body);
  return body += magic;
}

void check_footer(const std::string& body, std::string_view magic) {
  constexpr std::uint64_t kPartsBytes = 1U << 20U;
  const std::string bytes = with_right_trailer(body, magic);
  const auto footer = decode_footer(bytes, kPartsBytes + bytes.size());
  if (!footer) return;
  std::size_t next = 0;
  for (const Stripe& stripe : stripes_of(*footer)) {
    LYNXDB_CHECK(stripe.begin == next && stripe.end > next);
    next = stripe.end;
  }
  LYNXDB_CHECK(next == footer->row_groups.size());
  if (!footer->pages.empty()) return;
  for (const RowGroup& group : footer->row_groups)
    for (const ColumnChunk& chunk : group.columns)
      LYNXDB_CHECK(chunk.column < footer->columns.size() &&
                   chunk.bytes.offset + chunk.bytes.size <= kPartsBytes);
}

// The descriptions of two row groups, of which the second is loaded.
void check_descriptions(const std::string& descriptions) {
  std::string page;
  put_compressed(descriptions, Compression::kNone, page);
  base::put_fixed(base::crc32c(page), page);
  constexpr std::uint64_t kPartsBytes = 1U << 20U;
  Footer footer;
  footer.columns.resize(16);
  footer.row_groups.resize(2);
  footer.row_groups[1].rows = 100;
  footer.pages = {{.end = 2, .bytes = {kPartsBytes, page.size()}}};
  if (!decode_description_page(page, footer.pages[0], std::vector<std::size_t>{1}, footer)) return;
  for (const ColumnChunk& chunk : footer.row_groups[1].columns)
    LYNXDB_CHECK(chunk.column < 16 && chunk.bytes.offset + chunk.bytes.size <= kPartsBytes &&
                 chunk.body.offset + chunk.body.size <= kPartsBytes);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  check_segment(bytes);
  check_footer(bytes, kSegmentMagic);
  check_footer(bytes, kGroupedSegmentMagic);
  check_footer(bytes, kPagedSegmentMagic);
  check_descriptions(bytes);

  // A segment whose footer was changed.
  if (size < kSegmentMagic.size() + kTrailerBytes) return 0;
  std::uint32_t body_bytes = 0;
  std::memcpy(&body_bytes, bytes.data() + size - kTrailerBytes, sizeof body_bytes);
  const std::size_t end = size - kTrailerBytes;
  if (body_bytes > end) return 0;
  const std::string_view magic = std::string_view(bytes).substr(size - kSegmentMagic.size());
  check_segment(bytes.substr(0, end - body_bytes) +
                with_right_trailer(bytes.substr(end - body_bytes, body_bytes), magic));
  check_footer(bytes.substr(end - body_bytes, body_bytes), magic);
  return 0;
}
