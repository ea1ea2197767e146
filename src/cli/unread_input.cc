#include "cli/unread_input.h"

#include <algorithm>
#include <utility>

namespace lynxdb::cli {

void UnreadInput::add(std::string what) {
  constexpr std::size_t kReasonsMax = 20;
  const base::MutexLock lock(mutex_);
  has_any_ = true;
  // A query may read its input several times.
  if (unreported_.size() < kReasonsMax && std::ranges::count(unreported_, what) == 0)
    unreported_.push_back(std::move(what));
}

bool UnreadInput::report(const Console& console) {
  const base::MutexLock lock(mutex_);
  for (const std::string& what : std::exchange(unreported_, {}))
    console.error("part of the input was left out: " + what);
  return has_any_;
}

}  // namespace lynxdb::cli
