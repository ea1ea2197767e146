// Decides which keys a row group gets, from its text and its columns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "data/event/event_batch.h"
#include "storage/segment/keys/text_keys.h"

namespace lynxdb::segment::keys {

// Belongs to one thread, and keeps its buffers from one row group to the next.
class KeyExtractor {
 public:
  // `batch` has rows, newest first. The keys are ascending and distinct. Ids in text beyond
  // `ids_max`, and as many in columns, are replaced by the markers that say so.
  std::vector<Key> extract(const event::EventBatch& batch, std::size_t ids_max);

 private:
  void add_field(const event::Field& field, bool is_searched);
  void add_fields(const event::EventBatch& batch);
  void add_value(std::uint64_t name, event::ValueView value);
  void for_each_text(const auto& take);
  void enforce_id_limit();

  TextCodes codes_;
  TextScanner scanner_{codes_};
  CodeSet values_;
  CodeSet markers_;

  // Of the row group at hand.
  std::size_t ids_max_ = 0;
  bool has_ids_ = true;
  std::int64_t time_ns_ = 0;
  const event::Column* raw_ = nullptr;
  std::vector<const event::Column*> text_columns_;
  std::vector<event::ValueView> label_texts_;
};

}  // namespace lynxdb::segment::keys
