#include "query/expression/functions/templates.h"

#include <boost/unordered/unordered_flat_map.hpp>
#include <mutex>
#include <shared_mutex>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "data/patterns/stand_ins.h"
#include "data/patterns/template.h"
#include "platform/base/text_hash.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"

namespace lynxdb::query {

// Texts of one shape have the same template if they agree in the few digits that it may show.
class TemplateMemo {
 public:
  // Null if it is not known.
  const std::string* find(std::uint64_t shape, std::string_view text) const {
    const auto places = shown_.find(shape);
    if (places == shown_.end()) return nullptr;
    const auto found = known_.find(key_of(shape, places->second, text));
    return found == known_.end() ? nullptr : found->second;
  }

  void add(std::uint64_t shape, std::string_view text, unsigned shown, std::string_view result) {
    constexpr std::size_t kMemoBytesMax = std::size_t{16} << 20U;
    constexpr std::size_t kEntryBytes = 96;
    if (bytes_ > kMemoBytesMax) {
      shown_.clear();
      known_.clear();
      templates_.clear();
      bytes_ = 0;
    }
    const auto [places, is_new] = shown_.try_emplace(shape);
    if (is_new) places->second = patterns::places_of_digits(text, shown);
    const auto [kept, is_added] = templates_.emplace(result);
    known_[key_of(shape, places->second, text)] = &*kept;
    bytes_ +=
        kEntryBytes + 2 * places->second.size() + (is_added ? kEntryBytes + result.size() : 0);
  }

  std::shared_mutex mutex;

 private:
  static std::uint64_t key_of(std::uint64_t key, const std::u16string& places,
                              std::string_view text) {
    for (const char16_t at : places)
      key = base::mix64(key) + static_cast<unsigned char>(at < text.size() ? text[at] : ' ');
    return key;
  }

  boost::unordered_flat_map<std::uint64_t, std::u16string> shown_;
  boost::unordered_flat_map<std::uint64_t, const std::string*> known_;
  std::unordered_set<std::string, base::TextHash> templates_;
  std::size_t bytes_ = 0;
};

std::shared_ptr<TemplateMemo> hold_template_memo() {
  static std::mutex mutex;
  static std::weak_ptr<TemplateMemo> shared;
  const std::lock_guard lock(mutex);
  std::shared_ptr<TemplateMemo> memo = shared.lock();
  if (memo == nullptr) shared = memo = std::make_shared<TemplateMemo>();
  return memo;
}

event::ColumnPtr templates_of(const event::Column& texts) {
  constexpr std::size_t kRememberedBytesMax = 2048;
  if (texts.kind() != event::Kind::kString) return nullptr;
  const std::span<const std::string_view> values = texts.string_values();
  const std::shared_ptr<TemplateMemo> memo = hold_template_memo();
  std::vector<std::uint64_t> shapes(values.size());
  std::string shape;
  texts.null_bitmap().for_each_present(values.size(), [&](std::size_t row) {
    if (values[row].size() <= kRememberedBytesMax)
      shapes[row] = base::text_hash(patterns::shape_of_digits(values[row], shape));
  });

  event::ColumnBuilder templates;
  std::vector<std::uint32_t> codes(values.size());
  std::vector<std::pair<std::size_t, unsigned>> unknown;  // With the digits that it shows.
  std::size_t bytes = 0;
  {
    boost::unordered_flat_map<const std::string*, std::uint32_t> of_known;
    const std::shared_lock lock(memo->mutex);
    texts.null_bitmap().for_each_present(values.size(), [&](std::size_t row) {
      const std::string* known = memo->find(shapes[row], values[row]);
      if (known == nullptr) {
        unknown.emplace_back(row, 0);
        return;
      }
      const auto [code, is_new] = of_known.try_emplace(known, templates.size());
      if (is_new) templates.append_string(*known);
      bytes += is_new ? known->size() : 0;
      codes[row] = code->second;
    });
  }

  boost::unordered_flat_map<std::string_view, std::pair<std::uint32_t, unsigned>, base::TextHash>
      of_masked;
  event::Arena masked_texts;
  patterns::ValueMasker masker;
  for (auto& [row, shown] : unknown) {
    const std::string_view masked = masker.mask(values[row]);
    auto found = of_masked.find(masked);
    if (found == of_masked.end()) {
      const std::string text = patterns::template_of_masked(masked);
      if (!fits_as_value(text.size()) || !take_expression_memory(text.size()) || interrupted())
        return event::Column::nulls(values.size());
      found =
          of_masked
              .try_emplace(masked_texts.copy(masked), templates.size(), patterns::digits_in(masked))
              .first;
      templates.append_string(text);
    }
    std::tie(codes[row], shown) = found->second;
  }
  if (templates.size() == 0 || !take_expression_memory(bytes))
    return event::Column::nulls(values.size());
  event::ColumnPtr entries = templates.finish();

  // Texts that never repeat must not make the workers wait for each other.
  if (const std::unique_lock lock(memo->mutex, std::try_to_lock); lock.owns_lock()) {
    unmetered([&] {
      for (const auto& [row, shown] : unknown)
        if (shapes[row] != 0)
          memo->add(shapes[row], values[row], shown, entries->string_values()[codes[row]]);
    });
  }
  return event::Column::dictionary(std::move(codes), std::move(entries), texts.null_bitmap());
}

}  // namespace lynxdb::query
