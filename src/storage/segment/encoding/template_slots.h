// Turns a draft into the templates and slots that are stored. A value that is the same in all rows
// of its template becomes part of a literal, and the others are dealt to slots.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/template_draft.h"
#include "storage/segment/encoding/template_table.h"

namespace lynxdb::segment {

struct FilledSlot {
  SlotSpec spec;
  SlotData data;
};

struct FilledTemplates {
  TableDraft table;  // In the order in which the rows first use them.
  std::vector<FilledSlot> slots;
  std::vector<std::uint32_t> codes;  // The template of each row.
};

// `texts` are those of the draft's rows, and are borrowed. Times are stored
// relative to a sibling where that is smaller.
FilledTemplates fill_slots(const TemplateDraft& draft, std::span<const std::string_view> texts,
                           const Siblings& siblings);

// Only slots of text can have a dictionary. Makes a hexadecimal slot one of text if its values
// repeat enough for that to be smaller.
void store_repeated_ids_as_text(FilledSlot& slot, Compression compression);

}  // namespace lynxdb::segment
