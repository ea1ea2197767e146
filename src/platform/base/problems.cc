#include "platform/base/problems.h"

#include <utility>

#include "platform/base/utf8.h"

namespace lynxdb::base {
namespace {

void shorten_problem_text(std::string& text) {
  if (text.size() <= Problems::kTextBytesMax) return;
  std::size_t size = Problems::kTextBytesMax - 3;
  // Not inside a UTF-8 sequence.
  while (size > 0 && is_continuation(text[size])) --size;
  text.resize(size);
  text += "...";
}

}  // namespace

std::uint64_t Problems::insert(Check check) {
  const MutexLock lock(mutex_);
  checks_.emplace(next_id_, std::move(check));
  return next_id_++;
}

void Problems::add(Check check) { insert(std::move(check)); }

Problems::Registration Problems::add_scoped(Check check) {
  return {this, [id = insert(std::move(check))](Problems* self) {
            const MutexLock lock(self->mutex_);
            self->checks_.erase(id);
          }};
}

std::vector<Problem> Problems::current() {
  const MutexLock lock(mutex_);
  std::vector<Problem> found;
  for (const auto& [id, check] : checks_) check(found);
  if (found.size() > kProblemsMax) found.resize(kProblemsMax);
  std::map<std::string, std::int64_t> seen_ns;
  for (Problem& problem : found) {
    const auto known = first_seen_ns_.find(problem.cause);
    const std::int64_t first_ns = known == first_seen_ns_.end() ? clock_.wall_ns() : known->second;
    seen_ns.emplace(problem.cause, first_ns);
    if (!problem.since_ns) problem.since_ns = first_ns;
    shorten_problem_text(problem.message);
    shorten_problem_text(problem.advice);
  }
  first_seen_ns_ = std::move(seen_ns);
  return found;
}

}  // namespace lynxdb::base
