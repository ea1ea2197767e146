#include "query/expression/patterns/regex_program.h"

#include <algorithm>
#include <span>
#include <utility>

namespace lynxdb::query {
namespace {

ByteTable table_of(const RegexTree::Bytes& bytes) {
  ByteTable table{};
  for (std::size_t c = 0; c < table.size(); ++c) table[c] = bytes[c];
  return table;
}

class StepWriter {
 public:
  // False when the pattern is none for steps.
  bool write(const RegexTree& tree) {
    if (steps_.size() > kStepsMax || ++written_ > kTreesMax) return false;
    switch (tree.kind) {
      case RegexTree::Kind::kSequence:
        return std::ranges::all_of(tree.parts, [&](const RegexTree& part) { return write(part); });
      case RegexTree::Kind::kChoice:
        return write_choice(tree.parts);
      case RegexTree::Kind::kRepeat:
        return write_repeat(tree);
      case RegexTree::Kind::kGroup:
        return write_group(tree);
      case RegexTree::Kind::kBytes:
        write_bytes(tree);
        return true;
      case RegexTree::Kind::kAssertion:
        add({.kind = Kind::kAssertion, .assertion = tree.assertion});
        return true;
    }
    return false;
  }

  std::vector<RegexStep> finish() && {
    add({.kind = Kind::kMatch});
    look_ahead();
    return std::move(steps_);
  }

 private:
  using Kind = RegexStep::Kind;
  static constexpr std::size_t kStepsMax = 256;
  static constexpr std::size_t kTreesMax = 4096;

  std::uint32_t add(RegexStep step, const RegexTree::Bytes& first = {}) {
    steps_.push_back(std::move(step));
    first_.push_back(first);
    text_is_open_ = false;
    return static_cast<std::uint32_t>(steps_.size() - 1);
  }

  // The next step, for others to lead to.
  std::uint32_t label() {
    text_is_open_ = false;
    return static_cast<std::uint32_t>(steps_.size());
  }

  void write_bytes(const RegexTree& set) {
    const std::optional<char> byte = set.only_byte();
    if (!byte) return write_run(set, 1, 1, false);
    if (!text_is_open_) add({.kind = Kind::kText}, set.bytes);
    steps_.back().text += *byte;
    text_is_open_ = true;
  }

  void write_run(const RegexTree& set, std::size_t min, std::size_t max, bool lazy) {
    const RegexTree left_out{.kind = RegexTree::Kind::kBytes,
                             .bytes = set.bytes ^ RegexTree::any_character().bytes};
    add({.kind = lazy && min != max ? Kind::kLazyRun : Kind::kRun,
         .wide = set.wide,
         .stop = left_out.only_byte(),
         .min = min,
         .max = max,
         .takes = table_of(set.bytes)},
        set.possible_bytes());
  }

  bool write_group(const RegexTree& tree) {
    const auto edge = static_cast<std::uint32_t>(2 * tree.group);
    add({.kind = Kind::kSave, .target = edge});
    if (!write(tree.parts.front())) return false;
    add({.kind = Kind::kSave, .target = edge + 1});
    return true;
  }

  bool write_choice(std::span<const RegexTree> parts) {
    std::vector<std::uint32_t> jumps;
    for (const RegexTree& part : parts.first(parts.size() - 1)) {
      const std::uint32_t fork = add({.kind = Kind::kFork, .target = label() + 1});
      if (!write(part)) return false;
      jumps.push_back(add({.kind = Kind::kJump}));
      steps_[fork].other = label();
    }
    if (!write(parts.back())) return false;
    for (const std::uint32_t jump : jumps) steps_[jump].target = label();
    return true;
  }

  bool write_repeat(const RegexTree& tree) {
    const RegexTree& part = tree.parts.front();
    if (part.kind == RegexTree::Kind::kBytes) {
      write_run(part, tree.min, tree.max, tree.lazy);
      return true;
    }
    if (tree.max > 1 && part.may_be_empty()) return false;
    for (std::size_t i = 0; i < tree.min; ++i)
      if (!write(part)) return false;
    const bool loops = tree.max == RegexTree::kNoLimit;
    std::vector<std::uint32_t> forks;
    for (std::size_t i = 0; i < (loops ? 1 : tree.max - tree.min); ++i) {
      forks.push_back(add({.kind = Kind::kFork, .target = label() + 1}));
      if (!write(part)) return false;
    }
    if (loops) add({.kind = Kind::kJump, .target = forks.front()});
    for (const std::uint32_t fork : forks) {
      steps_[fork].other = label();
      if (tree.lazy) std::swap(steps_[fork].target, steps_[fork].other);
    }
    return true;
  }

  // Adds what the steps may begin with that are reached from step i without taking a byte.
  bool inherit(std::size_t i) {
    RegexStep& step = steps_[i];
    const auto before = std::pair(first_[i], step.may_end);
    const auto from = [&](std::size_t next) {
      first_[i] |= first_[next];
      step.may_end = step.may_end || steps_[next].may_end;
    };
    if (step.kind == Kind::kFork) from(step.other);
    if (step.kind == Kind::kFork || step.kind == Kind::kJump)
      from(step.target);
    else if (step.kind != Kind::kText && step.min == 0)
      from(i + 1);
    return before != std::pair(first_[i], step.may_end);
  }

  void look_ahead() {
    const std::vector<RegexTree::Bytes> own = first_;
    first_.back().set();
    steps_.back().may_end = true;
    for (bool changed = true; changed;) {
      changed = false;
      for (std::size_t i = steps_.size() - 1; i-- > 0;) changed = inherit(i) || changed;
    }
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      RegexStep& step = steps_[i];
      step.may_begin = table_of(first_[i]);
      step.gives_back = step.kind == Kind::kRun && (own[i] & first_[i + 1]).any();
    }
  }

  std::vector<RegexStep> steps_;
  std::vector<RegexTree::Bytes> first_;  // Of each step.
  bool text_is_open_ = false;            // The next byte may join the last step.
  std::size_t written_ = 0;
};

std::size_t last_group(const RegexTree& tree) {
  std::size_t last = tree.group;
  for (const RegexTree& part : tree.parts) last = std::max(last, last_group(part));
  return last;
}

}  // namespace

std::optional<RegexProgram> RegexProgram::compile(const RegexTree& tree) {
  RegexProgram program;
  program.groups = last_group(tree) + 1;
  StepWriter writer;
  if (program.groups > kGroupsMax || !writer.write(tree)) return std::nullopt;
  program.steps = std::move(writer).finish();

  std::size_t first = 0;
  while (program.steps[first].kind == RegexStep::Kind::kSave) ++first;
  const RegexStep& step = program.steps[first];
  program.anchored = step.kind == RegexStep::Kind::kAssertion &&
                     step.assertion == RegexTree::Assertion::kTextBegin;
  if (step.max == RegexTree::kNoLimit) program.first_run = first;

  if (program.anchored) return program;
  program.landmarks = landmarks_of(tree);
  program.stencil = stencil_of(tree, program.landmarks);
  if (program.stencil) {
    program.landmarks.reset();
    program.before_landmarks = table_of(program.stencil->before);
  }
  if (program.landmarks) program.before_landmarks = table_of(program.landmarks->before);
  return program;
}

}  // namespace lynxdb::query
