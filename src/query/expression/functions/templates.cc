#include "query/expression/functions/templates.h"

#include <boost/unordered/unordered_flat_map.hpp>
#include <string_view>
#include <utility>
#include <vector>

#include "data/patterns/template.h"
#include "platform/base/text_hash.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"

namespace lynxdb::query {

event::ColumnPtr templates_of(const event::Column& texts) {
  if (texts.kind() != event::Kind::kString) return nullptr;
  // Texts repeat, and masked texts even more.
  boost::unordered_flat_map<std::string_view, std::uint32_t, base::TextHash> of_text, of_masked;
  event::Arena masked_texts;
  patterns::ValueMasker masker;
  event::ColumnBuilder templates;
  std::vector<std::uint32_t> codes(texts.size());
  for (std::size_t row = 0; row < codes.size(); ++row) {
    if (texts.is_null(row)) continue;
    const auto [known, is_new] = of_text.try_emplace(texts.string_values()[row]);
    if (is_new) {
      const std::string_view masked = masker.mask(known->first);
      auto found = of_masked.find(masked);
      if (found == of_masked.end()) {
        const std::string text = patterns::template_of_masked(masked);
        if (!fits_as_value(text.size()) || !take_expression_memory(text.size()) || interrupted())
          return event::Column::nulls(texts.size());
        const auto code = static_cast<std::uint32_t>(templates.size());
        found = of_masked.emplace(masked_texts.copy(masked), code).first;
        templates.append_string(text);
      }
      known->second = found->second;
    }
    codes[row] = known->second;
  }
  if (templates.size() == 0) return event::Column::nulls(texts.size());
  return event::Column::dictionary(std::move(codes), templates.finish(), texts.null_bitmap());
}

}  // namespace lynxdb::query
