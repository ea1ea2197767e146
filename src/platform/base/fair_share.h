// How tenants (teams; see services/auth/tenant.h) share a limited resource. One rule serves all:
//
//   Anyone may use what is free. When nothing is, a tenant that holds less than a tenth of the
//   limit still gets that tenth, from a reserve on top of the limit that is enough for ten tenants.
//
// So a single tenant has exactly the limit, and nothing ever has to be taken away from anyone.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace lynxdb::base {

// Counts what each tenant holds. Not thread-safe.
class FairShare {
 public:
  static constexpr std::size_t kParts = 10;

  explicit FairShare(std::size_t limit) { set_limit(limit); }

  // What is held stays, even beyond the new limit.
  void set_limit(std::size_t limit);
  std::size_t limit() const { return limit_; }
  // A tenth of the limit, rounded up.
  std::size_t guarantee() const { return (limit_ + kParts - 1) / kParts; }
  // The limit plus the reserve.
  std::size_t ceiling() const { return limit_ + (kParts * guarantee()); }

  bool admits(std::string_view tenant, std::size_t amount = 1) const;
  // Whether it holds less than the guarantee while another tenant holds more.
  bool is_outnumbered(std::string_view tenant) const;
  // Does not ask admits().
  void take(std::string_view tenant, std::size_t amount = 1);
  void give_back(std::string_view tenant, std::size_t amount = 1);

  std::size_t held(std::string_view tenant) const;
  std::size_t total() const { return total_; }
  std::size_t tenants() const { return held_.size(); }

 private:
  std::size_t limit_ = 0;
  std::size_t total_ = 0;
  std::map<std::string, std::size_t, std::less<>> held_;  // No zeros.
};

// Items that wait for a FairShare. Each tenant's leave in the order they came. Not thread-safe.
template <typename Item>
class FairQueue {
 public:
  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }

  void push(std::string_view tenant, Item item) {
    auto lane = find(tenant);
    if (lane == lanes_.end()) lane = lanes_.insert(lane, Lane{std::string(tenant), {}});
    lane->items.push_back(std::move(item));
    ++size_;
  }

  // Of the waiting tenants that `may_start`, the one that holds least of `running`. Equal ones take
  // turns. Null if there is none; otherwise valid until the queue changes.
  template <typename MayStart>
  const std::string* next(const FairShare& running, const MayStart& may_start) const {
    const std::string* best = nullptr;
    for (const Lane& lane : lanes_)
      if ((best == nullptr || running.held(lane.tenant) < running.held(*best)) &&
          may_start(lane.tenant))
        best = &lane.tenant;
    return best;
  }

  // The tenant must have an item.
  Item pop(std::string_view tenant) {
    const auto lane = find(tenant);
    Item item = std::move(lane->items.front());
    lane->items.pop_front();
    --size_;
    if (lane->items.empty())
      lanes_.erase(lane);
    else
      lanes_.splice(lanes_.end(), lanes_, lane);
    return item;
  }

  // Calls `is_gone` once for each item.
  template <typename IsGone>
  void erase_if(const IsGone& is_gone) {
    for (Lane& lane : lanes_) size_ -= std::erase_if(lane.items, is_gone);
    lanes_.remove_if([](const Lane& lane) { return lane.items.empty(); });
  }

 private:
  struct Lane {
    std::string tenant;
    std::deque<Item> items;
  };

  typename std::list<Lane>::iterator find(std::string_view tenant) {
    return std::ranges::find(lanes_, tenant, &Lane::tenant);
  }

  std::list<Lane> lanes_;  // The one that was served last is at the end.
  std::size_t size_ = 0;
};

}  // namespace lynxdb::base
