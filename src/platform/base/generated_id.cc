#include "platform/base/generated_id.h"

#include <fmt/format.h>

#include <charconv>
#include <set>

#include "platform/base/mutex.h"
#include "platform/base/random_id.h"

namespace lynxdb::base {
namespace {

// An HTTP header cannot contain a newline, so a client's id never starts with one.
constexpr std::string_view kGeneratedPrefix = "\ng";

}  // namespace

std::optional<GeneratedId> parse_generated_id(std::string_view id) {
  if (!id.starts_with(kGeneratedPrefix)) return std::nullopt;
  const char* next = id.data() + kGeneratedPrefix.size();
  const char* const end = id.data() + id.size();
  GeneratedId parsed;
  std::uint64_t lag = 0;
  for (std::uint64_t* number : {&parsed.generator, &parsed.sequence, &lag}) {
    const auto [stop, error] = std::from_chars(next, end, *number, 16);
    if (error != std::errc() || stop == end || *stop != '.') return std::nullopt;
    next = stop + 1;
  }
  if (lag > parsed.sequence) return std::nullopt;
  parsed.finished_below = parsed.sequence - lag;
  return parsed;
}

struct IdGenerator::State {
  const std::uint64_t generator = random_number();
  Mutex mutex;
  std::uint64_t next GUARDED_BY(mutex) = 0;
  std::set<std::uint64_t> leased GUARDED_BY(mutex);
};

IdGenerator::IdGenerator() : state_(std::make_shared<State>()) {}

IdGenerator::Lease IdGenerator::next() {
  const MutexLock lock(state_->mutex);
  const std::uint64_t sequence = state_->next++;
  state_->leased.insert(sequence);
  const std::uint64_t lag = sequence - *state_->leased.begin();
  auto id = std::make_unique<const std::string>(
      fmt::format("{}{:x}.{:x}.{:x}.", kGeneratedPrefix, state_->generator, sequence, lag));
  const std::string* const text = id.get();
  return {text, [state = state_, sequence, owned = std::move(id)](const std::string* /*text*/) {
            const MutexLock finishing(state->mutex);
            state->leased.erase(sequence);
          }};
}

}  // namespace lynxdb::base
