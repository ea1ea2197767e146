// Finds URLs in a log line. Whoever requested a URL chose its text, so that text must not decide an
// event's time, level or host.
#pragma once

#include <cstddef>
#include <string_view>

namespace lynxdb::event {

// Recognises `scheme://...`, `/path...` and `name?key=...`. Borrows the text. All calls together
// take time linear in its length.
class UrlFinder {
 public:
  explicit UrlFinder(std::string_view text) : text_(text) {}

  // Whether the byte at `at` lies in a URL, after its first `/` or `?`. `at` must not decrease
  // between calls.
  bool contains(std::size_t at) {
    if (at == 0 || text_[at - 1] == ' ') return false;
    // The usual `[word` and `"word` need no search.
    if ((at == 1 || text_[at - 2] == ' ') && text_[at - 1] != '/' && text_[at - 1] != '?')
      return false;
    return search(at);
  }

 private:
  bool search(std::size_t at);

  std::string_view text_;
  bool has_marks_ = false;  // The next two are known.
  std::size_t next_slash_ = 0;
  std::size_t next_question_ = 0;
  std::size_t url_end_ = 0;
};

// `part` is a view into `text`.
inline bool is_in_url(std::string_view text, std::string_view part) {
  return UrlFinder(text).contains(static_cast<std::size_t>(part.data() - text.data()));
}

}  // namespace lynxdb::event
