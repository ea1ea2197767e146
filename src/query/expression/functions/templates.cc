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
namespace {

// Texts of one shape have the same template if they agree in the few digits that it may show.
template <typename Value>
class ByShape {
 public:
  // Null if it is not known.
  const Value* find(std::uint64_t shape, std::string_view text) const {
    auto found = known_.find(shape);
    if (found == known_.end())
      if (const auto places = shown_.find(shape); places != shown_.end())
        found = known_.find(key_of(shape, places->second, text));
    return found == known_.end() ? nullptr : &found->second;
  }

  // `places`: those of the digits that the template may show.
  void add(std::uint64_t shape, std::string_view text, const std::u16string& places, Value value) {
    known_[places.empty() ? shape
                          : key_of(shape, shown_.try_emplace(shape, places).first->second, text)] =
        value;
  }

 private:
  static std::uint64_t key_of(std::uint64_t key, const std::u16string& places,
                              std::string_view text) {
    for (const char16_t at : places)
      key = base::mix64(key) + static_cast<unsigned char>(at < text.size() ? text[at] : ' ');
    return key;
  }

  boost::unordered_flat_map<std::uint64_t, std::u16string> shown_;
  boost::unordered_flat_map<std::uint64_t, Value> known_;
};

}  // namespace

class TemplateMemo {
 public:
  // Null if it is not known.
  const std::string* find(std::uint64_t shape, std::string_view text) const {
    const std::string* const* found = known_.find(shape, text);
    return found == nullptr ? nullptr : *found;
  }

  void add(std::uint64_t shape, std::string_view text, const std::u16string& places,
           std::string_view result) {
    constexpr std::size_t kMemoBytesMax = std::size_t{32} << 20U;
    constexpr std::size_t kEntryBytes = 96;
    if (bytes_ > kMemoBytesMax) {
      known_ = {};
      templates_.clear();
      bytes_ = 0;
    }
    auto kept = templates_.find(result);
    if (kept == templates_.end()) {
      kept = templates_.emplace(result).first;
      bytes_ += kEntryBytes + result.size();
    }
    known_.add(shape, text, places, &*kept);
    bytes_ += kEntryBytes + 2 * places.size();
  }

  std::shared_mutex mutex;

 private:
  ByShape<const std::string*> known_;
  std::unordered_set<std::string, base::TextHash, std::equal_to<>> templates_;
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
  std::vector<std::size_t> unknown;
  std::size_t bytes = 0;
  {
    boost::unordered_flat_map<const std::string*, std::uint32_t> of_known;
    const std::shared_lock lock(memo->mutex);
    texts.null_bitmap().for_each_present(values.size(), [&](std::size_t row) {
      const std::string* known = memo->find(shapes[row], values[row]);
      if (known == nullptr) {
        unknown.push_back(row);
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
  ByShape<std::uint32_t> of_shapes;
  std::vector<std::pair<std::size_t, std::u16string>> learned;  // Rows, and their digits that show.
  for (const std::size_t row : unknown) {
    if (const std::uint32_t* code = of_shapes.find(shapes[row], values[row])) {
      codes[row] = *code;
      continue;
    }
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
    const auto [code, shown] = found->second;
    codes[row] = code;
    if (shapes[row] == 0) continue;
    learned.emplace_back(row, patterns::places_of_digits(values[row], shown));
    of_shapes.add(shapes[row], values[row], learned.back().second, code);
  }
  if (templates.size() == 0 || !take_expression_memory(bytes))
    return event::Column::nulls(values.size());
  event::ColumnPtr entries = templates.finish();

  // Texts that never repeat must not make the workers wait for each other.
  if (const std::unique_lock lock(memo->mutex, std::try_to_lock); lock.owns_lock()) {
    unmetered([&] {
      for (const auto& [row, places] : learned)
        memo->add(shapes[row], values[row], places, entries->string_values()[codes[row]]);
    });
  }
  return event::Column::dictionary(std::move(codes), std::move(entries), texts.null_bitmap());
}

}  // namespace lynxdb::query
