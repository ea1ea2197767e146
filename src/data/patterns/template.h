// The first step: a message with placeholders for what looks like a value. It depends on that
// message alone.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::patterns {

// Belongs to one thread.
class ValueMasker {
 public:
  // Any bytes. The text is valid until the next call.
  std::string_view mask(std::string_view message);

 private:
  std::string spaced_;
  std::string timeless_;
  std::string masked_;
};

// Joins numbers with their units, and shortens lists. This is the slow half, and most messages
// share their masked text with others.
std::string template_of_masked(std::string_view masked);

inline std::string template_of(std::string_view message) {
  return template_of_masked(ValueMasker().mask(message));
}

// A template as 0.11.0 wrote it, with `<size>=` for `<*> bytes=`. Saved queries hold such patterns.
std::string with_keys_as_units(std::string_view text);

}  // namespace lynxdb::patterns
