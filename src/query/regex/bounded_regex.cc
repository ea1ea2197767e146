#include "query/regex/bounded_regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <chrono>
#include <exception>
#include <future>
#include <mutex>
#include <system_error>
#include <thread>
#include <vector>

#include "query/execution/budget_error.h"
#include "query/execution/interrupted.h"
#include "query/execution/query_scopes.h"
#include "query/regex/pattern_size.h"

namespace lynxdb::query {
namespace {

// RE2 refuses a pattern that needs more, and drops its lazily built automaton beyond it.
constexpr std::int64_t kEngineBytesMax = std::int64_t{16} << 20U;
// RE2 counts about 22 KB for a class of all letters.
constexpr std::int64_t kUnicodeWordClassBytes = std::int64_t{32} << 10U;
constexpr std::size_t kGroupsMax = 999;
constexpr std::size_t kPositionsMax = 1'000'000;
constexpr std::size_t kOptionalsMax = 16'000;
// A step takes up to about 10 ns.
constexpr std::size_t kSearchStepsMax = 500'000'000;
// A query that must stop can wait for so many.
constexpr std::size_t kQuickStepsMax = 10'000'000;
constexpr std::chrono::milliseconds kStopCheckInterval{10};
// A short pattern gets through any event, so that one long line cannot fail an ordinary query.
constexpr std::size_t kShortPatternSteps = 2048;  // For each byte.
constexpr std::size_t kSearchedEventBytes = std::size_t{1} << 20U;
// While RE2 looks for groups, each position may hold 16 bytes for each group.
constexpr std::size_t kCaptureSlotsMax = 4'000'000;

struct SearchAbandoned : std::exception {};

// While it lives, RE2 throws SearchAbandoned instead of falling back to its slow matcher, and when
// the query must stop. RE2 has no other way to end a search. It calls both hooks before it changes
// its automaton, and holds its locks in guards, so the pattern stays usable.
class AutomatonOnly {
 public:
  AutomatonOnly() {
    static std::once_flag installed;
    std::call_once(installed, [] {
      re2::hooks::SetDFASearchFailureHook([](const re2::hooks::DFASearchFailure&) {
        if (is_active()) throw SearchAbandoned();
      });
      re2::hooks::SetDFAStateCacheResetHook([](const re2::hooks::DFAStateCacheReset&) {
        if (is_active() && interrupted_now()) throw SearchAbandoned();
      });
    });
    is_active() = true;
  }
  ~AutomatonOnly() { is_active() = false; }
  AutomatonOnly(const AutomatonOnly&) = delete;
  AutomatonOnly& operator=(const AutomatonOnly&) = delete;

 private:
  static bool& is_active() {
    thread_local bool active = false;
    return active;
  }
};

std::unique_ptr<const re2::RE2> make_engine(std::string_view pattern, RegexOptions wanted) {
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_max_mem(kEngineBytesMax + kUnicodeWordClassBytes *
                                            static_cast<std::int64_t>(wanted.unicode_word_classes));
  options.set_dot_nl(wanted.dot_matches_newline);
  return std::make_unique<const re2::RE2>(re2::StringPiece(pattern.data(), pattern.size()),
                                          options);
}

bool run_engine(const re2::RE2& engine, bool matches_whole_text, std::string_view text,
                std::span<std::string_view> groups, std::size_t start) {
  const re2::StringPiece all(text.data(), text.size());
  const auto anchor = matches_whole_text ? re2::RE2::ANCHOR_BOTH : re2::RE2::UNANCHORED;
  if (groups.empty()) return engine.Match(all, start, text.size(), anchor, nullptr, 0);
  boost::container::small_vector<re2::StringPiece, 12> found(groups.size());
  if (!engine.Match(all, start, text.size(), anchor, found.data(), static_cast<int>(found.size())))
    return false;
  for (std::size_t i = 0; i < groups.size(); ++i) groups[i] = {found[i].data(), found[i].size()};
  return true;
}

Error pattern_too_large() {
  return {ErrorCode::kInvalidArgument, "the pattern is too large (repetitions multiply its size)",
          "use smaller repeat counts"};
}

Error compile_error(const re2::RE2& engine) {
  if (engine.error_code() == re2::RE2::ErrorPatternTooLarge) return pattern_too_large();
  const bool is_perl = engine.error_code() == re2::RE2::ErrorBadPerlOp ||
                       engine.error_code() == re2::RE2::ErrorBadEscape;
  return {ErrorCode::kInvalidArgument, engine.error(),
          is_perl ? "the syntax is RE2's, which has no lookaround or backreferences"
                  : "escape a special character with a backslash to match it literally"};
}

}  // namespace

BoundedRegex::BoundedRegex(std::string_view pattern, RegexOptions options, PatternSize size)
    : engine_(make_engine(pattern, options)),
      size_(size),
      matches_whole_text_(options.matches_whole_text) {}

BoundedRegex::~BoundedRegex() = default;

Result<BoundedRegexPtr> BoundedRegex::compile(std::string_view pattern, RegexOptions options) {
  if (pattern.size() > kPatternBytesMax && options.unicode_word_classes == 0)
    return Error{ErrorCode::kInvalidArgument, "longer than 128 KiB", "shorten it"};
  const PatternSize size = measure_pattern(pattern);
  if (size.positions > kPositionsMax || size.optionals > kOptionalsMax) return pattern_too_large();
  BoundedRegexPtr regex(new BoundedRegex(pattern, options, size));
  if (!regex->engine_->ok()) return compile_error(*regex->engine_);
  if (regex->group_count() > kGroupsMax)
    return Error{ErrorCode::kInvalidArgument, "more than 999 groups",
                 "write groups that you do not refer to as (?:...)"};
  return regex;
}

const std::string& BoundedRegex::pattern() const { return engine_->pattern(); }

std::size_t BoundedRegex::compile_cost() const {
  return static_cast<std::size_t>(engine_->ProgramSize()) +
         size_.optionals * size_.optionals / 1024;
}

std::size_t BoundedRegex::group_count() const {
  return static_cast<std::size_t>(engine_->NumberOfCapturingGroups());
}

const std::map<int, std::string>& BoundedRegex::group_names() const {
  return engine_->CapturingGroupNames();
}

const std::map<std::string, int>& BoundedRegex::group_numbers() const {
  return engine_->NamedCapturingGroups();
}

Result<bool> BoundedRegex::try_find(std::string_view text, std::span<std::string_view> groups,
                                    std::size_t start) const {
  const Outcome outcome = search(text, groups, start);
  if (outcome == Outcome::kTooCostly) return costly_search(pattern().size(), text.size());
  return outcome == Outcome::kMatch;
}

bool BoundedRegex::find(std::string_view text, std::span<std::string_view> groups,
                        std::size_t start) const {
  const Outcome outcome = search(text, groups, start);
  if (outcome != Outcome::kTooCostly) return outcome == Outcome::kMatch;
  if (SearchTrial::fail()) return false;
  return !fail_query(costly_search(pattern().size(), text.size())) && run(text, groups, start);
}

std::size_t BoundedRegex::worst_steps(std::size_t text_bytes, std::size_t groups) const {
  constexpr std::size_t kGroupsCopiedPerStep = 8;
  return size_.positions * (text_bytes + 1) * (1 + groups / kGroupsCopiedPerStep);
}

BoundedRegex::Outcome BoundedRegex::search(std::string_view text,
                                           std::span<std::string_view> groups,
                                           std::size_t start) const {
  const std::size_t steps = worst_steps(text.size() - start, groups.size());
  if (interrupted_before(steps)) return Outcome::kNoMatch;
  if (size_.positions * groups.size() > kCaptureSlotsMax) return Outcome::kTooCostly;
  const bool is_ordinary = worst_steps(0, groups.size()) <= kShortPatternSteps &&
                           text.size() - start <= kSearchedEventBytes;
  const std::size_t steps_max = is_ordinary ? SIZE_MAX : kSearchStepsMax;
  if (steps > kQuickStepsMax) return search_guarded(text, groups, start, steps_max);
  return run(text, groups, start) ? Outcome::kMatch : Outcome::kNoMatch;
}

BoundedRegex::Outcome BoundedRegex::search_guarded(std::string_view text,
                                                   std::span<std::string_view> groups,
                                                   std::size_t start, std::size_t steps_max) const {
  std::size_t steps = worst_steps(text.size() - start, groups.size());
  if (steps > steps_max && SearchTrial::has_failed()) return Outcome::kTooCostly;
  // Without its reversed program, RE2 may turn to the slow matcher without calling a hook.
  if (engine_->ReverseProgramSize() >= 0) {
    try {
      const AutomatonOnly guard;
      // The automaton finds the match. Groups always need the slow matcher, but only within it.
      if (!run(text, groups.first(std::min<std::size_t>(groups.size(), 1)), start))
        return Outcome::kNoMatch;
      if (groups.size() <= 1) return Outcome::kMatch;
      const std::size_t group_steps = worst_steps(groups[0].size(), groups.size());
      if (group_steps <= kQuickStepsMax)
        return run(text, groups, start) ? Outcome::kMatch : Outcome::kNoMatch;
      steps = group_steps;
    } catch (const SearchAbandoned&) {
      if (interrupted_now()) return Outcome::kNoMatch;
    }
  }
  if (steps > steps_max) return Outcome::kTooCostly;
  return run_stoppable(text, groups, start) ? Outcome::kMatch : Outcome::kNoMatch;
}

bool BoundedRegex::run_stoppable(std::string_view text, std::span<std::string_view> groups,
                                 std::size_t start) const {
  const auto copy = std::make_shared<std::string>(text);
  std::packaged_task<std::vector<std::string_view>()> search(
      [engine = engine_, is_whole = matches_whole_text_, copy, start, count = groups.size()] {
        std::vector<std::string_view> found(std::max<std::size_t>(count, 1));
        if (!run_engine(*engine, is_whole, *copy, std::span(found).first(count), start))
          found.clear();
        return found;
      });
  auto result = search.get_future();
  try {
    std::thread(std::move(search)).detach();
  } catch (const std::system_error&) {
    return run(text, groups, start);
  }
  while (result.wait_for(kStopCheckInterval) != std::future_status::ready) {
    if (!interrupted_now()) continue;
    // No character has this byte, so the search drops all that it was following and ends soon.
    for (char& byte : *copy) __atomic_store_n(&byte, '\xff', __ATOMIC_RELAXED);
    return false;
  }
  const std::vector<std::string_view> found = result.get();
  for (std::size_t i = 0; i < std::min(found.size(), groups.size()); ++i)
    groups[i] = found[i].data() == nullptr
                    ? found[i]
                    : text.substr(static_cast<std::size_t>(found[i].data() - copy->data()),
                                  found[i].size());
  return !found.empty();
}

bool BoundedRegex::run(std::string_view text, std::span<std::string_view> groups,
                       std::size_t start) const {
  return run_engine(*engine_, matches_whole_text_, text, groups, start);
}

}  // namespace lynxdb::query
