// Any bytes as a directory, a page and a block of a key index are refused or read. As text, they
// are found by their substrings.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/segment/keys/key_lookup.h"
#include "storage/segment/keys/row_group_keys.h"
#include "storage/segment/segment_writer.h"

namespace {

using namespace lynxdb;
using namespace lynxdb::segment;
using namespace lynxdb::segment::keys;

const RowGroupCodes kGroups{.count = 70, .favoured = {3, 69}};

void check_block(std::string_view bytes) {
  std::vector<Posting> postings;
  if (!decode_block(bytes, 0, kGroups, postings)) return;
  RowGroupCodes fitted{.count = kGroups.count};
  fitted.fit(postings);
  std::vector<Posting> again;
  LYNXDB_CHECK(decode_block(encode_block(postings, fitted), key_of(postings[0]), fitted, again));
  LYNXDB_CHECK(again == postings);
}

void check_table(std::string_view bytes) {
  static const KeyQuery query =
      any_of({text_contains("from 10.1.2.3 order 4938172655"), field_equals("pod", "a")});
  std::string page(bytes);
  base::put_fixed(base::crc32c(page), page);
  MemoryByteSource source(page);
  (void)look_up({.row_groups = kGroups, .pages = {{0, {0, page.size()}}}}, query, source);
  if (const auto table = KeyTable::open(bytes, {0, page.size()}, kGroups.count))
    (void)look_up(*table, query, source);
}

void check_text(std::string_view text) {
  static KeyExtractor extractor;
  event::EventBatch batch(1);
  batch.set(event::kTime, event::Column::timestamps({1'767'229'200'000'000'000}));
  batch.set("note", event::Column::strings({text}, {}));
  std::vector<Posting> postings = extractor.extract(batch, 1000);
  for (Posting& each : postings) each = make_posting(each, 0);
  StringSink sink;
  KeyTableWriter writer(sink, 1, 0);
  LYNXDB_CHECK(writer.add(postings).has_value());
  const std::string directory = *writer.finish();
  MemoryByteSource source(sink.take());
  const KeyTable table = *KeyTable::open(directory, {0, source.size()}, 1);
  LYNXDB_CHECK(look_up(table, field_equals("note", text), source)->front());
  for (std::size_t at = 0; at < std::min<std::size_t>(text.size(), 64); ++at)
    LYNXDB_CHECK(look_up(table, text_contains(text.substr(at, 4 + (at + text.size()) % 29)), source)
                     ->front());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_block(bytes);
  check_table(bytes);
  check_text(bytes);
  return 0;
}
