// key=value pairs in text (docs/guide/ingest.md, "key=value").
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "data/event/column.h"
#include "data/event/parse/security_header.h"
#include "data/event/url_finder.h"
#include "data/event/value.h"

namespace lynxdb::event {

struct KeyValue {
  std::string_view key;
  std::string_view text;  // Between the quotes, or bare.
  bool quoted = false;
  bool has_escapes = false;
  bool is_in_url = false;
};

// Walks the pairs of a text, left to right. Everything is borrowed from the text.
class KeyValueScanner {
 public:
  explicit KeyValueScanner(std::string_view text);

  // The next pair; nullopt at the end. Pairs without a value (`logname= uid=0`) are passed over.
  std::optional<KeyValue> next();

 private:
  std::string_view key_before(std::size_t equals) const;
  bool read_quoted(std::size_t quote, KeyValue& out);
  void read_bare(std::size_t begin, KeyValue& out);
  void read_with_spaces(std::size_t begin, KeyValue& out);
  bool read_separated(KeyValue& out);
  void read_unquoted(std::size_t begin, KeyValue& out);
  void read_parameter(std::size_t begin, KeyValue& out);
  void enter_audit_message(const KeyValue& pair);
  bool leave_audit_message();

  std::string_view text_;  // Ends early while the pairs inside auditd's msg='...' are read.
  std::string_view whole_text_;
  std::optional<SecurityHeader> security_;  // Of CEF or LEEF, whose values hold spaces.
  UrlFinder urls_;
  std::size_t at_ = 0;  // Nothing before it is looked at again.
  // Of the last URL. Remembered so that many parameters take linear time.
  std::size_t parameters_end_ = 0;
  std::size_t word_end_ = 0;
};

// Quoted, or with escapes: a string. Bare: a number unless its digits are a name (007, 1234e56, an
// integer beyond 64 bits), `true`, `false`, else a string. Strings with escapes are copied to
// `arena`.
ValueView typed_value(const KeyValue& pair, Arena& arena);

// A copy in which a backslash and one of `escaped` become the byte at the same place in `meant`.
// Any other backslash stays.
std::string_view unescape_some(std::string_view text, std::string_view escaped,
                               std::string_view meant, Arena& arena);

inline std::string_view unescape_quoted(std::string_view text, Arena& arena) {
  return unescape_some(text, "\"'\\ntr", "\"'\\\n\t\r", arena);
}

}  // namespace lynxdb::event
