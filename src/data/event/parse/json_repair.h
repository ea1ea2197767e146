// JSON as log formats and templates write it, made strict: `\x22` of nginx, a bare `-`, NaN, raw
// tabs, commas at the end and the like (docs/guide/ingest.md, "JSON").
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace lynxdb::event {

// Belongs to one thread; keeps its memory.
class JsonRepair {
 public:
  // `text` (valid UTF-8) as a strict JSON object, valid until the next call. Empty when it is none
  // however kindly it is read.
  std::string_view repaired(std::string_view text);

 private:
  // Where a string ends.
  enum class Quotes : std::uint8_t {
    kEscaped,    // At the first quote without a backslash.
    kByContext,  // At the first quote behind which JSON goes on: those inside were not escaped, or
                 // the backslash before it was meant as one.
  };

  bool rewrite(std::string_view text, Quotes quotes);
  bool put_token(Quotes quotes);
  bool put_comma();
  bool close();
  bool put_string(Quotes quotes);
  bool put_bare();
  const char* string_end(const char* p, char quote, Quotes quotes) const;
  bool goes_on_at(const char* p, char quote) const;
  void put_content(std::string_view text, char quote);
  std::size_t put_escape(std::string_view escape);
  std::size_t put_hex(std::string_view escape);
  void put_char(char c);

  // Whether the next value is the name of a member.
  bool at_name() const { return open_.back() == '{' && out_.back() != ':'; }

  const char* p_ = nullptr;
  const char* end_ = nullptr;
  std::string open_;  // Brackets.
  std::string out_;   // Without spaces between tokens: its last byte is that of the last token.
};

}  // namespace lynxdb::event
