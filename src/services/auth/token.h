// The secret of an API key: how it is made, sent, stored, and kept out of texts.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::auth {

// "lxk_" and 192 random bits in hexadecimal digits.
std::string make_token();
// Whether the text has exactly that form.
bool is_token(std::string_view text);
// The part of it that may be shown: "lxk_3f9a1c".
std::string_view token_prefix(std::string_view token);
// SHA-256. Nobody can guess a token, so a salt or a slow hash would add nothing.
std::string token_hash(std::string_view token);

struct Credentials {
  std::string token;  // "": there is none.
  bool is_basic = false;
};

// Of the value of a header Authorization: `Bearer T`, `Splunk T`, `Basic base64(user:T)`,
// `ApiKey base64(id:T)`, `ApiKey T`. Any bytes.
Credentials read_authorization(std::string_view header);

// Whether there is a token in it, or most of one.
bool holds_token(std::string_view text);
// With stars behind the prefix of each token. The length stays, and so do positions in it.
std::string redacted(std::string text);

}  // namespace lynxdb::auth
