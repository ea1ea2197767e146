// The words of templates: what kind each is, and what several have in common.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::patterns {

using Words = std::vector<std::string_view>;

// A word ends behind a space or behind `,;|`, and keeps these.
Words words_of(std::string_view text);

bool has_placeholder(std::string_view word);
bool is_placeholder(std::string_view word);
// It has a letter and no placeholder.
bool is_plain(std::string_view word);
// Such as app.Cart or web-a.
bool is_name(std::string_view word);

// Of `user=amy,` and `user=bob,`: `user=` and `,`.
struct Frame {
  explicit Frame(const Words& words);
  std::string_view value_of(std::string_view word) const {
    return word.substr(start.size(), word.size() - start.size() - end.size());
  }
  std::string joined() const { return std::string(start).append("<*>").append(end); }

  std::string_view start;
  std::string_view end;
};

}  // namespace lynxdb::patterns
