#include "ingest/core/index_limit.h"

#include <string_view>
#include <utility>

namespace lynxdb::ingest {
namespace {

// The indexes of a batch that are not known, each once, in the order of their first events.
std::vector<std::string> unknown_of(const event::EventBatch& batch,
                                    const IndexLimit::Names& known) {
  const event::Column* names = batch.column(event::kIndex);
  if (names != nullptr && names->kind() == event::Kind::kDictionary) names = &*names->dictionary();
  std::vector<std::string> unknown;
  IndexLimit::Names seen;
  std::string_view last;  // Rows of an index mostly come one after the other.
  for (std::size_t row = 0; row < (names == nullptr ? 1 : names->size()); ++row) {
    const event::ValueView value = names == nullptr ? event::ValueView() : names->view(row);
    const std::string_view name = value.type() == event::Type::kString ? value.as_string() : "main";
    if (std::exchange(last, name) != name && !known.contains(name) && seen.emplace(name).second)
      unknown.emplace_back(name);
  }
  return unknown;
}

bool is_servers_index(std::string_view name) { return name == "_alerts" || name == "_audit"; }

}  // namespace

IndexLimit::Names IndexLimit::admit(const event::EventBatch& batch, const IndexOwner& owner) {
  const base::MutexLock lock(mutex_);
  std::vector<std::string> fresh = unknown_of(batch, names_);
  if (fresh.empty()) return {};
  const base::Clock::Monotonic now = clock_.monotonic();
  if (read_stored(names_.size() + fresh.size() > kIndexesMax)) fresh = unknown_of(batch, names_);
  Names refused;
  std::optional<base::FairShare> share;  // Only needed at the limit.
  for (std::string& name : fresh) {
    if (!share && names_.size() >= kIndexesMax) share = share_of(owner);
    if (share && !share->admits(owner.tenant) && !is_servers_index(name)) {
      refused.insert(std::move(name));
      continue;
    }
    if (share) share->take(owner.tenant);
    tenants_[name] = owner.tenant;
    unstored_[name] = now;
    names_.insert(std::move(name));
  }
  return refused;
}

bool IndexLimit::reserve(const std::string& index, Use use) {
  static const IndexOwner fallbacks{"(fallbacks)", [](std::string_view) { return false; }};
  const base::MutexLock lock(mutex_);
  if (!names_.contains(index)) read_stored(names_.size() >= kRoutedIndexesMax);
  if (!names_.contains(index)) {
    if (use == Use::kRouted ? names_.size() >= kRoutedIndexesMax
                            : !share_of(fallbacks).admits(fallbacks.tenant))
      return false;
    if (use == Use::kFallback) tenants_[index] = fallbacks.tenant;
    names_.insert(index);
  }
  unstored_[index] = clock_.monotonic() + std::chrono::minutes(1);
  return true;
}

// An index of unknown origin counts for every unbound sender, until a bound one claims it.
base::FairShare IndexLimit::share_of(const IndexOwner& owner) {
  std::size_t own = 0;
  for (const std::string& name : names_) {
    const bool is_bound = owner.is_bound_to && owner.is_bound_to(name);
    if (is_bound) tenants_.try_emplace(name, owner.tenant);
    const auto known = tenants_.find(name);
    if (is_bound || (known == tenants_.end() ? !owner.is_bound_to : known->second == owner.tenant))
      ++own;
  }
  base::FairShare share(kIndexesMax);
  share.take(owner.tenant, own);
  share.take(owner.tenant + " (others)", names_.size() - own);
  return share;
}

Error IndexLimit::refusal(const std::string& index) {
  return {ErrorCode::kOutOfBudget,
          "'" + index + "' would exceed the maximum number of indexes, which is " +
              std::to_string(kIndexesMax),
          "use an existing index, and tell events apart by a field or a label"};
}

bool IndexLimit::read_stored(bool is_full) {
  constexpr std::chrono::seconds kReadInterval{1};
  // At first nothing is known; later retention may have emptied some.
  if (read_ && (!is_full || clock_.monotonic() - *read_ < kReadInterval)) return false;
  read_ = clock_.monotonic();
  names_.clear();
  for (std::string& name : stored_()) names_.insert(std::move(name));
  std::erase_if(unstored_, [names = &names_, due = *read_ - stored_within_](const auto& entry) {
    return names->contains(entry.first) || entry.second <= due;
  });
  for (const auto& [name, admitted] : unstored_) names_.insert(name);
  std::erase_if(tenants_,
                [names = &names_](const auto& entry) { return !names->contains(entry.first); });
  return true;
}

}  // namespace lynxdb::ingest
