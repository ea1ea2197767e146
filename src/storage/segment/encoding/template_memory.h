// Learning how to cut a column's texts into templates takes a quarter of the time of encoding them,
// and the next row group mostly holds the same kinds of texts. So what was learned is kept.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "storage/segment/encoding/template_rules.h"

namespace lynxdb::segment {

// Of one column. Belongs to one thread at a time.
class TemplateMemory {
 public:
  struct Lesson {
    std::optional<TemplateRules> rules;  // Nullopt: templates did not pay.
    TextsLook look{};
    std::size_t values = 0;
    std::size_t text_bytes = 0;
    std::size_t encoded_bytes = 0;

    // Whether other texts came out about as small with these rules.
    bool holds_for(std::size_t other_text_bytes, std::size_t other_encoded_bytes) const;
  };

  // Before each chunk: the columns that it may refer to. If they are not those of the last chunk,
  // in any order, the lesson is forgotten.
  void set_siblings(const event::EventBatch* siblings);

  // Null when it is time to learn anew.
  const Lesson* recall(const TextsLook& look, std::size_t values, std::size_t text_bytes);
  void keep(Lesson lesson);

  // Of the entries of the column's dictionaries, which refer to no other column.
  TemplateMemory& of_entries();

 private:
  std::vector<std::pair<std::string, event::Kind>> siblings_;
  std::optional<Lesson> lesson_;
  unsigned uses_left_ = 0;
  std::unique_ptr<TemplateMemory> of_entries_;
};

}  // namespace lynxdb::segment
