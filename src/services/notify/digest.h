// A message as people read it: plain text, shortened until it fits a service's limit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "services/notify/message.h"

namespace lynxdb::notify {

enum class Tone : std::uint8_t { kBad, kWarning, kGood };

struct Digest {
  struct Entry {
    std::string headline;  // One line, never empty.
    std::string details;   // Labels, value, times and other annotations; never empty.
    std::string samples;   // Log lines; may be empty.
  };

  std::string title;  // "[FIRING:3] ManyErrors"; one line of at most 120 bytes.
  Tone tone = Tone::kBad;
  std::vector<Entry> entries;
  std::string footer;      // How many alerts are left out, and the message's id.
  std::string link;        // May be empty.
  bool has_table = false;  // The samples need a font of fixed width.
};

struct DigestLimits {
  std::size_t alerts = 0;
  std::size_t alerts_with_samples = 0;
  std::size_t line_bytes = 0;
};

// `message` must be normalized, here and below.
Digest make_digest(const Message& message, const DigestLimits& limits);

// The most detailed rendering of at most `bytes_max` bytes, with at most ten entries. The least
// detailed digest has under 1,700 bytes of text, not counting a link of up to 1,500.
std::string render_within(const Message& message, std::size_t bytes_max,
                          const std::function<std::string(const Digest&)>& render);

// The entries, separated by empty lines.
std::string entries_text(const Digest& digest);

// The summary, or else the rule and the labels.
std::string headline_of(const Message& message, const Alert& alert, std::size_t bytes_max);

}  // namespace lynxdb::notify
