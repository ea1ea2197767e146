#include "platform/base/fair_share.h"

#include "platform/base/check.h"

namespace lynxdb::base {

// Capped, so that SIZE_MAX can stand for no limit without an overflow in ceiling().
void FairShare::set_limit(std::size_t limit) {
  limit_ = std::min<std::size_t>(limit, SIZE_MAX / 8);
}

bool FairShare::admits(std::string_view tenant, std::size_t amount) const {
  if (total_ + amount <= limit_) return true;
  return total_ + amount <= ceiling() && held(tenant) + amount <= guarantee();
}

bool FairShare::is_outnumbered(std::string_view tenant) const {
  return held(tenant) < guarantee() &&
         std::ranges::any_of(held_, [this](const auto& one) { return one.second > guarantee(); });
}

void FairShare::take(std::string_view tenant, std::size_t amount) {
  if (amount == 0) return;
  auto found = held_.find(tenant);
  if (found == held_.end()) found = held_.emplace(tenant, 0).first;
  found->second += amount;
  total_ += amount;
}

void FairShare::give_back(std::string_view tenant, std::size_t amount) {
  if (amount == 0) return;
  const auto found = held_.find(tenant);
  LYNXDB_CHECK(found != held_.end() && found->second >= amount);
  total_ -= amount;
  found->second -= amount;
  if (found->second == 0) held_.erase(found);
}

std::size_t FairShare::held(std::string_view tenant) const {
  const auto found = held_.find(tenant);
  return found == held_.end() ? 0 : found->second;
}

}  // namespace lynxdb::base
