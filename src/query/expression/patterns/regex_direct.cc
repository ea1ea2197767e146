#include "query/expression/patterns/regex_direct.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"

namespace lynxdb::query {
namespace {

// One search in one text.
class Backtracking {
 public:
  using Found = DirectMatcher::Found;

  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): the arrays are written before use.
  Backtracking(const RegexProgram& program, std::string_view text, std::size_t start)
      : program_(program),
        begin_(text.data()),
        end_(text.data() + text.size()),
        start_(text.data() + start),
        furthest_(start_) {}

  // The first match that begins at one of the places from `at` to `last`. Without one, `at` is left
  // at the last place that is ruled out.
  Found first_match(const char*& at, const char* last) {
    const RegexStep& first = program_.steps.front();
    for (;; ++at) {
      const char* place = at;  // In a register: `at` might be one of the bytes.
      while (place < last && !first.may_begin[byte_at(place)]) ++place;
      at = place;
      if (may_begin(first, at)) {
        const Found found = match_at(at);
        if (found != Found::kNo) return found;
        // From later places in the run, no other places behind it are reached.
        if (program_.first_run) at = run_end(program_.steps[*program_.first_run], at, end_);
      }
      if (at >= last) return Found::kNo;
    }
  }

  void give(std::span<std::string_view> groups) const {
    for (std::size_t i = 0; i < std::min(groups.size(), program_.groups); ++i) {
      const char* const begin = edges_[2 * i];
      groups[i] =
          begin == nullptr ? std::string_view() : std::string_view(begin, edges_[2 * i + 1]);
    }
  }

 private:
  using Kind = RegexStep::Kind;

  // Steps and bytes that a search may take: at first, and for each byte that it has come to.
  static constexpr std::size_t kWorkAtFirst = 512;
  static constexpr std::size_t kWorkPerByte = 12;
  static constexpr std::size_t kChoicesMax = 256;

  // Where to go back to. Of a run: it ended at `at`, and may end elsewhere up to `limit`. Of kSave:
  // what the edge was before.
  struct Choice {
    const RegexStep* step;
    const char* at;
    const char* limit;
  };

  static unsigned char byte_at(const char* at) { return static_cast<unsigned char>(*at); }

  bool may_begin(const RegexStep& step, const char* at) const {
    return at == end_ ? step.may_end : step.may_begin[byte_at(at)];
  }

  static const char* run_end(const RegexStep& step, const char* at, const char* limit) {
    for (; step.stop && limit - at >= std::ptrdiff_t{base::kShortBlockBytes};
         at += base::kShortBlockBytes) {
      base::ShortBlock block;
      std::memcpy(&block, at, sizeof block);
      const std::uint32_t ends =
          base::mask_of((block == static_cast<unsigned char>(*step.stop)) | (block >= 0x80));
      if (ends != 0) return at + std::countr_zero(ends);
    }
    while (at != limit && step.takes[byte_at(at)]) ++at;
    return at;
  }

  const char* ahead(const char* at, std::size_t bytes) const {
    return at + std::min(bytes, static_cast<std::size_t>(end_ - at));
  }

  bool is_word_at(const char* at) const {
    return at != end_ && (base::is_alphanumeric(*at) || *at == '_');
  }

  bool holds(RegexTree::Assertion assertion, const char* at) const {
    switch (assertion) {
      case RegexTree::Assertion::kTextBegin:
        return at == begin_;
      case RegexTree::Assertion::kTextEnd:
        return at == end_;
      case RegexTree::Assertion::kLineBegin:
        return at == begin_ || at[-1] == '\n';
      case RegexTree::Assertion::kLineEnd:
        return at == end_ || *at == '\n';
      default:
        return ((at != begin_ && is_word_at(at - 1)) != is_word_at(at)) ==
               (assertion == RegexTree::Assertion::kWordEdge);
    }
  }

  // These give false for a step that fails, and when the search gives up.

  bool remember(const RegexStep* step, const char* at, const char* limit = nullptr) {
    if (choice_count_ == kChoicesMax) return give_up();
    choices_[choice_count_++] = {step, at, limit};
    return true;
  }

  bool give_up() {
    gave_up_ = true;
    return false;
  }

  bool take_text(const RegexStep& step, const char*& at) {
    const std::size_t size = step.text.size();
    if (static_cast<std::size_t>(end_ - at) < size || *at != step.text.front()) return false;
    if (size > 1 && std::memcmp(at, step.text.data(), size) != 0) return false;
    at += size;
    return true;
  }

  bool take_run(const RegexStep& step, const char*& at) {
    const bool lazy = step.kind == Kind::kLazyRun;
    const char* const from = at;
    const char* const limit = ahead(at, lazy ? step.min : step.max);
    at = run_end(step, at, limit);
    if (step.wide && at != limit && byte_at(at) >= 0x80) return give_up();
    const auto taken = static_cast<std::size_t>(at - from);
    work_ += taken;
    if (taken < step.min) return false;
    if (lazy) return remember(&step, at, ahead(from, step.max));
    return !step.gives_back || taken == step.min || remember(&step, at, from + step.min);
  }

  // Moves the end of a run to the next place where what follows may begin.
  bool move_run(const Choice& choice, const char*& at) {
    const RegexStep& step = *choice.step;
    const RegexStep& next = choice.step[1];
    while (at != choice.limit) {
      ++work_;
      if (step.kind == Kind::kRun) {
        --at;
      } else if (step.takes[byte_at(at)]) {
        ++at;
      } else {
        return step.wide && byte_at(at) >= 0x80 && give_up();
      }
      if (may_begin(next, at)) return remember(&step, at, choice.limit);
    }
    return false;
  }

  // The step to go on with, and in `at` its place; null when there is none.
  const RegexStep* go_back(const char*& at) {
    furthest_ = std::max(furthest_, at);
    if (work_ > kWorkAtFirst + kWorkPerByte * static_cast<std::size_t>(furthest_ - start_))
      give_up();
    while (choice_count_ > 0 && !gave_up_) {
      const Choice choice = choices_[--choice_count_];
      if (choice.step->kind == Kind::kSave) {
        edges_[choice.step->target] = choice.at;
        continue;
      }
      at = choice.at;
      if (choice.step->kind == Kind::kFork) return &program_.steps[choice.step->other];
      if (move_run(choice, at)) return choice.step + 1;
      furthest_ = std::max(furthest_, at);
    }
    return nullptr;
  }

  Found match_at(const char* at) {
    for (std::size_t edge = 2; edge < 2 * program_.groups; ++edge) edges_[edge] = nullptr;
    edges_[0] = at;
    const RegexStep* const steps = program_.steps.data();
    for (const RegexStep* step = steps; step != nullptr; ++work_) {
      const RegexStep* next = step + 1;
      bool fits = true;
      switch (step->kind) {
        case Kind::kText:
          fits = take_text(*step, at);
          break;
        case Kind::kRun:
        case Kind::kLazyRun:
          fits = take_run(*step, at);
          break;
        case Kind::kSave:
          fits = choice_count_ == 0 || remember(step, edges_[step->target]);
          edges_[step->target] = at;
          break;
        case Kind::kFork:
          next = steps + step->target;
          if (!may_begin(*next, at))
            next = steps + step->other;
          else if (may_begin(steps[step->other], at))
            fits = remember(step, at);
          break;
        case Kind::kJump:
          next = steps + step->target;
          break;
        case Kind::kAssertion:
          fits = holds(step->assertion, at);
          break;
        case Kind::kMatch:
          edges_[1] = at;
          return Found::kYes;
      }
      step = fits ? next : go_back(at);
    }
    return gave_up_ ? Found::kUnknown : Found::kNo;
  }

  const RegexProgram& program_;
  const char* const begin_;
  const char* const end_;
  const char* const start_;
  const char* furthest_;
  std::size_t work_ = 0;
  bool gave_up_ = false;
  std::size_t choice_count_ = 0;
  std::array<const char*, 2 * RegexProgram::kGroupsMax> edges_;
  std::array<Choice, kChoicesMax> choices_;
};

// Tries the places from `start` on from which a match can reach `mark`; without a match, moves
// `start` behind those that are ruled out.
DirectMatcher::Found match_up_to(std::size_t mark, std::size_t before_bytes_max,
                                 const RegexProgram& program, std::string_view text,
                                 std::size_t& start, Backtracking& search) {
  const char* at = text.data() + mark;
  const char* const earliest = at - std::min(before_bytes_max, mark - start);
  while (at != earliest && program.before_landmarks[static_cast<unsigned char>(at[-1])]) --at;
  const DirectMatcher::Found found = search.first_match(at, text.data() + mark);
  start = static_cast<std::size_t>(at - text.data()) + 1;
  return found;
}

DirectMatcher::Found match_by_stencil(const RegexProgram& program, std::string_view text,
                                      std::size_t start, Backtracking& search) {
  const RegexStencil& stencil = *program.stencil;
  for (;;) {
    const std::size_t mark = stencil.find(text, start);
    if (mark == std::string_view::npos) return DirectMatcher::Found::kNo;
    const DirectMatcher::Found found =
        match_up_to(mark, stencil.before_bytes_max, program, text, start, search);
    if (found != DirectMatcher::Found::kNo) return found;
  }
}

constexpr std::size_t kFirstStrideBytes = 1024;

// Tries only the places from which a match can reach a landmark.
DirectMatcher::Found match_by_landmarks(const RegexProgram& program, std::string_view text,
                                        std::size_t start, Backtracking& search) {
  const RegexLandmarks& landmarks = *program.landmarks;
  std::array<std::size_t, RegexLandmarks::kTextsMax> next;  // Where each text stands next.
  // Texts are looked for only before `horizon`, which recedes in growing strides. Otherwise each
  // match of a common one would read all the rest in search of an absent one.
  std::size_t stride = landmarks.texts.size() > 1 ? kFirstStrideBytes : text.size();
  std::size_t horizon = start + stride;
  for (bool is_new_horizon = true;;) {
    std::size_t mark = base::SubstringFinder::npos;
    for (std::size_t i = 0; i < landmarks.texts.size(); ++i) {
      const base::SubstringFinder& landmark = landmarks.texts[i];
      if (is_new_horizon || next[i] < start)
        next[i] = landmark.find(text.substr(0, horizon + landmark.needle().size() - 1), start);
      mark = std::min(mark, next[i]);
    }
    is_new_horizon = mark == base::SubstringFinder::npos;
    if (is_new_horizon) {
      if (horizon >= text.size()) return DirectMatcher::Found::kNo;
      horizon += stride *= 8;
      continue;
    }
    const DirectMatcher::Found found =
        match_up_to(mark, landmarks.before_bytes_max, program, text, start, search);
    if (found != DirectMatcher::Found::kNo) return found;
  }
}

// Such as \d+ or [0-9a-f]{8,}, with which people take numbers and ids out of messages.
bool is_one_run(const RegexProgram& program) {
  const RegexStep& run = program.steps.front();
  return program.steps.size() == 2 && program.groups == 1 && run.kind == RegexStep::Kind::kRun &&
         !run.wide && !run.stop && run.min > 0 && run.max == RegexTree::kNoLimit;
}

DirectMatcher::Found find_run(const RegexStep& run, std::string_view text,
                              std::span<std::string_view> groups, std::size_t at) {
  const auto takes = [&](std::size_t i) { return run.takes[static_cast<unsigned char>(text[i])]; };
  while (at < text.size()) {
    while (at < text.size() && !takes(at)) ++at;
    const std::size_t begin = at;
    while (at < text.size() && takes(at)) ++at;
    if (at - begin < run.min) continue;
    if (!groups.empty()) groups[0] = text.substr(begin, at - begin);
    return DirectMatcher::Found::kYes;
  }
  return DirectMatcher::Found::kNo;
}

}  // namespace

std::optional<DirectMatcher> DirectMatcher::compile(std::string_view pattern, bool ascii_words) {
  const std::optional<RegexTree> tree = parse_regex(pattern, ascii_words);
  std::optional<RegexProgram> program = tree ? RegexProgram::compile(*tree) : std::nullopt;
  if (!program) return std::nullopt;
  return DirectMatcher(*std::move(program));
}

DirectMatcher::Found DirectMatcher::find(std::string_view text, std::span<std::string_view> groups,
                                         std::size_t start) const {
  if (!program_.landmarks && !program_.stencil && is_one_run(program_))
    return find_run(program_.steps.front(), text, groups, start);
  Backtracking search(program_, text, start);
  const char* at = text.data() + start;
  const Found found =
      program_.stencil ? match_by_stencil(program_, text, start, search)
      : program_.landmarks
          ? match_by_landmarks(program_, text, start, search)
          : search.first_match(at, program_.anchored ? at : text.data() + text.size());
  if (found == Found::kYes) search.give(groups);
  return found;
}

}  // namespace lynxdb::query
