#include "ingest/sink/index_limit.h"

#include <string_view>
#include <utility>

#include "storage/store/append_check.h"

namespace lynxdb::ingest {
namespace {

// The indexes of a batch, each perhaps several times: rows of one mostly come one after the other.
template <typename Visit>
void visit_indexes(const event::EventBatch& batch, const Visit& visit) {
  const event::ColumnPtr* column = batch.find(event::kIndex);
  if (column == nullptr) return visit(storage::kDefaultIndex);
  const bool has_codes = (*column)->kind() == event::Kind::kDictionary;
  const event::Column& names = has_codes ? *(*column)->dictionary() : **column;
  std::string_view last;
  for (std::size_t row = 0; row < names.size(); ++row) {
    const event::ValueView value = names.view(row);
    const std::string_view name =
        value.type() == event::Type::kString ? value.as_string() : storage::kDefaultIndex;
    if (name != last) visit(name);
    last = name;
  }
}

// Those that are not known, each once, in the order of their first events.
std::vector<std::string> unknown_of(const event::EventBatch& batch,
                                    const IndexLimit::Names& known) {
  std::vector<std::string> unknown;
  IndexLimit::Names seen;
  visit_indexes(batch, [&](std::string_view name) {
    if (!known.contains(name) && seen.emplace(name).second) unknown.emplace_back(name);
  });
  return unknown;
}

}  // namespace

IndexLimit::Names IndexLimit::admit(const event::EventBatch& batch) {
  constexpr std::chrono::seconds kReadInterval{1};
  const base::MutexLock lock(mutex_);
  std::vector<std::string> fresh = unknown_of(batch, names_);
  if (fresh.empty()) return {};
  const base::Clock::Monotonic now = clock_.monotonic();
  const bool fits = names_.size() + fresh.size() <= kIndexesMax;
  // At first nothing is known; later retention may have emptied some.
  if (!read_ || (!fits && now - *read_ >= kReadInterval)) {
    read_ = now;
    read_stored();
    fresh = unknown_of(batch, names_);
  }
  Names refused;
  for (std::string& name : fresh)
    (names_.size() < kIndexesMax ? names_ : refused).insert(std::move(name));
  return refused;
}

Error IndexLimit::refusal(const std::string& index) {
  return {ErrorCode::kOutOfBudget,
          "'" + index + "' would exceed the maximum number of indexes, which is " +
              std::to_string(kIndexesMax),
          "use an existing index, and tell events apart by a field or a label"};
}

void IndexLimit::read_stored() {
  names_.clear();
  for (std::string& name : stored_()) names_.insert(std::move(name));
}

}  // namespace lynxdb::ingest
