#include "query/expression/patterns/regex_stencil.h"

#include <algorithm>
#include <bit>
#include <span>
#include <vector>

#include "platform/base/byte_block.h"

namespace lynxdb::query {
namespace {

using Probe = RegexStencil::Probe;

constexpr std::size_t kStencilBytesMax = 24;
// Of all places in a text: a stencil that fits more often saves nothing.
constexpr double kStencilShareMax = 0.01;
constexpr double kTimesRarerMin = 8;

LYNXDB_INLINE bool fits_probe(const Probe& probe, unsigned char byte) {
  return std::ranges::any_of(probe.ranges, [&](RegexStencil::Range range) {
    return static_cast<unsigned char>(byte - range.low) <= range.width;
  });
}

// Roughly, of all bytes in logs.
double share_of_byte(unsigned char byte) {
  if (byte == ' ') return 0.1;
  if (byte >= '0' && byte <= '9') return 0.02;
  if (byte >= 'a' && byte <= 'z') return 0.018;
  if (byte >= 'A' && byte <= 'Z') return 0.003;
  return std::string_view(".:-/\",=").find(static_cast<char>(byte)) != std::string_view::npos
             ? 0.02
             : 0.001;
}

double share_of_probe(const Probe& probe) {
  double share = 0;
  for (unsigned byte = 0; byte < 256; ++byte)
    if (fits_probe(probe, static_cast<unsigned char>(byte)))
      share += share_of_byte(static_cast<unsigned char>(byte));
  return std::min(share, 1.0);
}

// Whether these probes ask for that byte, in one case or both, and for no other.
bool asks_for(std::span<const Probe> probes, char byte) {
  const auto own = static_cast<unsigned char>(byte);
  return std::ranges::any_of(probes, [&](const Probe& probe) {
    return fits_probe(probe, own) && probe.ranges[0].width == 0 && probe.ranges[1].width == 0 &&
           (probe.ranges[0].low | 0x20U) == (probe.ranges[1].low | 0x20U);
  });
}

// Two ranges around the widest gap. `bytes` are not empty.
Probe probe_for(const RegexTree::Bytes& bytes, std::size_t offset) {
  std::vector<unsigned char> all;
  for (std::size_t byte = 0; byte < bytes.size(); ++byte)
    if (bytes[byte]) all.push_back(static_cast<unsigned char>(byte));
  std::size_t second = all.size() - 1;
  for (std::size_t i = 1; i < all.size(); ++i)
    if (all[i] - all[i - 1] > all[second] - all[second - 1]) second = i;
  const auto range = [&](std::size_t first, std::size_t last) {
    return RegexStencil::Range{all[first], static_cast<unsigned char>(all[last] - all[first])};
  };
  return {offset, {range(0, second == 0 ? 0 : second - 1), range(second, all.size() - 1)}};
}

// Looks at each stretch of a match in which all bytes have a fixed place, and keeps the rarest.
class StencilChoice {
 public:
  // Only stretches whose probes ask for the bytes of `text` count.
  explicit StencilChoice(std::string_view text) : text_(text) {}

  void add(const RegexTree& part) {
    if (part.kind == RegexTree::Kind::kAssertion) return;
    const bool repeats = part.kind == RegexTree::Kind::kRepeat;
    const RegexTree& set = repeats ? part.parts.front() : part;
    const bool is_plain = set.kind == RegexTree::Kind::kBytes && !set.wide && set.bytes.any();
    const std::size_t least = !is_plain ? 0 : repeats ? part.min : 1;
    const std::size_t count = std::min(least, kStencilBytesMax);
    places_.insert(places_.end(), count, set.bytes);
    passed_.before_bytes_max += add_bytes_taken(part, passed_.before);
    if (is_plain && (!repeats || part.max == count)) return;
    // A run ends one stretch with its first bytes, and begins the next with its last.
    end_stretch();
    stretch_ = passed_;
    places_.assign(count, set.bytes);
  }

  std::optional<RegexStencil> rarest_below(double share) {
    end_stretch();
    return best_share_ < share ? std::optional(best_) : std::nullopt;
  }

 private:
  void end_stretch() {
    std::vector<Probe> probes;
    for (std::size_t i = 0; i < std::min(places_.size(), kStencilBytesMax); ++i)
      probes.push_back(probe_for(places_[i], i));
    if (probes.empty()) return;
    // Of equal ones, those at the ends: words of that length are fewer than words.
    const auto rank = [&](const Probe& probe) {
      return std::pair(share_of_probe(probe),
                       std::min(probe.offset, places_.size() - 1 - probe.offset));
    };
    std::ranges::sort(probes, {}, rank);
    probes.resize(std::min(probes.size(), RegexStencil::kProbes));
    double share = 1;
    for (const Probe& probe : probes) share *= share_of_probe(probe);
    if (share >= best_share_ ||
        !std::ranges::all_of(text_, [&](char byte) { return asks_for(probes, byte); }))
      return;
    best_share_ = share;
    best_ = stretch_;
    for (std::size_t i = 0; i < best_.probes.size(); ++i) {
      best_.probes[i] = probes[i % probes.size()];
      best_.bytes = std::max(best_.bytes, best_.probes[i].offset + 1);
    }
  }

  const std::string_view text_;
  // Of these two only what can stand before: the next part, and this stretch.
  RegexStencil passed_;
  RegexStencil stretch_;
  std::vector<RegexTree::Bytes> places_;
  RegexStencil best_;
  double best_share_ = 1;
};

// Bit i: whether the probe fits at p + i.
template <bool Avx2>
LYNXDB_INLINE std::uint32_t probe_fits(const Probe& probe, const char* p) {
  return base::block_mask<Avx2>(
      p + probe.offset, [&](const auto& block, std::size_t) LYNXDB_INLINE_LAMBDA {
        return base::mask_of<Avx2>(((block - probe.ranges[0].low) <= probe.ranges[0].width) |
                                   ((block - probe.ranges[1].low) <= probe.ranges[1].width));
      });
}

// The two rarest rule out most blocks.
template <bool Avx2>
LYNXDB_INLINE std::uint32_t stencil_fits(const std::array<Probe, RegexStencil::kProbes>& probes,
                                         const char* p) {
  static_assert(RegexStencil::kProbes == 4);
  const std::uint32_t some = probe_fits<Avx2>(probes[0], p) & probe_fits<Avx2>(probes[1], p);
  return some == 0 ? 0 : some & probe_fits<Avx2>(probes[2], p) & probe_fits<Avx2>(probes[3], p);
}

template <bool Avx2>
LYNXDB_INLINE std::size_t find_stencil(const RegexStencil& stencil, std::string_view text,
                                       std::size_t at) {
  const std::size_t end = text.size() - stencil.bytes + 1;
  for (; at + base::kBlockBytes <= end; at += base::kBlockBytes)
    if (const std::uint32_t fits = stencil_fits<Avx2>(stencil.probes, &text[at]); fits != 0)
      return at + static_cast<std::size_t>(std::countr_zero(fits));
  if (at == end) return std::string_view::npos;
  std::uint32_t fits = 0;
  if (end >= base::kBlockBytes) {
    const std::size_t last = end - base::kBlockBytes;
    fits = stencil_fits<Avx2>(stencil.probes, &text[last]) >> (at - last);
  } else {
    std::array<char, base::kBlockBytes + kStencilBytesMax> padded{};
    text.copy(padded.data(), text.size() - at, at);
    fits = stencil_fits<Avx2>(stencil.probes, padded.data()) & ((1U << (end - at)) - 1);
  }
  return fits == 0 ? std::string_view::npos : at + static_cast<std::size_t>(std::countr_zero(fits));
}

LYNXDB_TARGET_AVX2 std::size_t find_stencil_avx2(const RegexStencil& stencil, std::string_view text,
                                                 std::size_t at) {
  return find_stencil<true>(stencil, text, at);
}

}  // namespace

std::size_t RegexStencil::find(std::string_view text, std::size_t start) const {
  if (start + bytes > text.size()) return std::string_view::npos;
  return base::has_avx2() ? find_stencil_avx2(*this, text, start)
                          : find_stencil<false>(*this, text, start);
}

std::optional<RegexStencil> stencil_of(const RegexTree& tree,
                                       const std::optional<RegexLandmarks>& landmarks) {
  // Finders of longer texts are faster than any stencil.
  if (landmarks && (landmarks->texts.size() > 1 || landmarks->texts.front().needle().size() > 2))
    return std::nullopt;
  const std::string_view text = landmarks ? landmarks->texts.front().needle() : std::string_view();
  double share = 1;
  for (const char byte : text) share *= share_of_byte(static_cast<unsigned char>(byte));
  StencilChoice choice(text);
  for (const RegexTree* part : parts_in_order(tree)) choice.add(*part);
  return choice.rarest_below(std::min(share / kTimesRarerMin, kStencilShareMax));
}

}  // namespace lynxdb::query
