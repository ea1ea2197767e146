// Where the labels are in those rows of a batch that have the same attached names and marks.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::logql {

// For each class, the first column that is not empty in a row gives the value.
struct LabelPlace {
  std::vector<const event::Column*> stream{};
  std::string_view stream_default{};
  std::vector<const event::Column*> metadata{};
  bool is_derived = false;  // See Label.
};

// Borrows from the batch.
struct StoredShape {
  std::map<std::string, LabelPlace, std::less<>> labels{};
  bool has_classes = false;      // They were recorded at ingest.
  bool is_rebuilt = false;       // Different lines may then look the same.
  bool may_be_envelope = false;  // See line_envelope.h.
  std::string_view level_word{};
  std::string_view spacing{};
  std::string_view line_end{};
};

// `names` is a value of event::kAttachedNames. Fields that the batch lacks are left out.
StoredShape stored_shape(std::string_view names, const event::EventBatch& batch,
                         std::span<const std::string> stream_labels);

}  // namespace lynxdb::logql
