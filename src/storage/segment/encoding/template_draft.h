// Texts that have been cut into templates and values, before they become bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/template_format.h"

namespace lynxdb::segment {

struct TemplateDraft {
  struct Slot {
    SlotSpec spec;
    SlotData data;
  };
  std::vector<Slot> slots;
  std::string templates;  // Encoded, one after the other.
  std::size_t template_count = 0;
  std::vector<std::uint32_t> codes;  // Of each row.
};

// The encoded template of rows that are kept whole, in that slot of text.
std::string whole_row_template(std::size_t slot);

// Every query pays for every template, and one that serves a row or two saves next to nothing. If
// there are many such, their rows are kept whole instead. Templates that refer to other columns
// stay. `texts` are those of the draft's rows, and are borrowed.
void drop_rare_templates(TemplateDraft& draft, std::span<const std::string_view> texts);

// Only slots of text can have a dictionary. Makes a hexadecimal slot one of text if its values
// repeat enough for that to be smaller.
void store_repeated_ids_as_text(TemplateDraft::Slot& slot, Compression compression);

}  // namespace lynxdb::segment
