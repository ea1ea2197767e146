#include "storage/segment/keys/key_merge.h"

#include <algorithm>
#include <span>
#include <utility>

namespace lynxdb::segment::keys {
namespace {

using Postings = std::span<const Posting>;

// Keys are random, so there is no branch on their order. Working from both ends lets the processor
// overlap two chains of loads.
void merge_two(Postings a, Postings b, Posting* out) {
  if (a.size() < b.size()) std::swap(a, b);
  while (!b.empty() && a.size() < 8 * b.size()) {
    const std::size_t steps = b.size();
    const Posting* a_low = a.data();
    const Posting* b_low = b.data();
    const Posting* a_high = a_low + a.size();
    const Posting* b_high = b_low + b.size();
    Posting* out_high = out + a.size() + b.size();
    for (std::size_t i = 0; i < steps; ++i) {
      const std::size_t a_is_least = *a_low < *b_low ? 1 : 0;
      const std::size_t a_is_greatest = a_high[-1] > b_high[-1] ? 1 : 0;
      const Posting greatest = std::max(a_high[-1], b_high[-1]);
      *out++ = std::min(*a_low, *b_low);
      *--out_high = greatest;
      a_low += a_is_least;
      b_low += 1 - a_is_least;
      a_high -= a_is_greatest;
      b_high -= 1 - a_is_greatest;
    }
    a = {a_low, a_high};
    b = {b_low, b_high};
    if (a.size() < b.size()) std::swap(a, b);
  }
  std::ranges::merge(a, b, out);
}

// Merges the two shortest parts until one is left, which may lie in `scratch`.
Postings merge_parts(std::vector<Postings>& parts, std::vector<std::vector<Posting>>& scratch) {
  const auto is_longer = [](Postings a, Postings b) { return a.size() > b.size(); };
  const auto take_shortest = [&] {
    std::ranges::pop_heap(parts, is_longer);
    const Postings part = parts.back();
    parts.pop_back();
    return part;
  };
  std::ranges::make_heap(parts, is_longer);
  while (parts.size() > 1) {
    std::vector<Posting>& out = scratch[parts.size() - 1];
    const Postings a = take_shortest();
    const Postings b = take_shortest();
    out.resize(a.size() + b.size());
    merge_two(a, b, out.data());
    parts.emplace_back(out);
    std::ranges::push_heap(parts, is_longer);
  }
  return parts.front();
}

struct BufferedRun {
  Result<> refill(std::size_t wanted, std::vector<Posting>& piece) {
    if (!next || postings.size() - taken >= wanted) return {};
    postings.erase(postings.begin(),
                   postings.begin() + static_cast<std::ptrdiff_t>(std::exchange(taken, 0)));
    while (next && postings.size() < wanted) {
      if (TRY(next(piece)))
        postings.insert(postings.end(), piece.begin(), piece.end());
      else
        next = nullptr;
    }
    return {};
  }

  Postings take_up_to(Key last) {
    const Postings rest = Postings(postings).subspan(taken);
    const Postings part(rest.begin(), std::ranges::lower_bound(rest, make_posting(last + 1, 0)));
    taken += part.size();
    return part;
  }

  PostingRun next;  // Null at the end.
  std::vector<Posting> postings{};
  std::size_t taken = 0;
};

}  // namespace

Result<> merge_runs(std::vector<PostingRun> runs, KeyTableWriter& out) {
  constexpr std::size_t kRoundPostings = 32U << 10U;
  const std::size_t wanted = std::max(kRoundPostings / (runs.size() + 1), kBlockPostings);
  std::vector<BufferedRun> inputs;
  for (PostingRun& run : runs) inputs.push_back({std::move(run)});
  std::vector<std::vector<Posting>> scratch(inputs.size());
  std::vector<Posting> piece;
  while (true) {
    Key last = kKeyMax;  // All postings up to this key are in memory.
    for (BufferedRun& input : inputs) {
      TRY(input.refill(wanted, piece));
      if (input.next) last = std::min(last, key_of(input.postings.back()));
    }
    std::vector<Postings> parts;
    for (BufferedRun& input : inputs)
      if (const Postings part = input.take_up_to(last); !part.empty()) parts.push_back(part);
    if (parts.empty()) return {};
    TRY(out.add(merge_parts(parts, scratch)));
  }
}

}  // namespace lynxdb::segment::keys
