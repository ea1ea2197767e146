#include "ingest/protocols/fluent/forward.h"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>

#include "ingest/protocols/fluent/msgpack.h"
#include "platform/base/hex.h"

namespace lynxdb::protocols::fluent {
namespace {

// Each event gets a copy of the tag, and the ack one of the chunk's id.
constexpr std::size_t kTagBytesMax = 1024;
constexpr std::size_t kChunkIdBytesMax = 1024;

Error no_message(std::string why) {
  return {ErrorCode::kParse, std::move(why), "this port speaks Fluentd's Forward protocol"};
}

void read_options(std::string_view bytes, Message& message) {
  const std::optional<Token> head = take_token(bytes);
  if (!head || head->kind != Token::Kind::kMap) return;
  for (std::uint64_t i = 0; i < head->number; ++i) {
    const std::string_view name = take_text(bytes);
    std::string_view value = take_value(bytes).value_or("");
    if (name == "chunk") message.chunk = take_text(value);
    if (name == "compressed") message.compression = take_text(value);
    if (name == "fluent_signal") message.is_logs = take_token(value).value_or(Token{}).number == 0;
  }
}

}  // namespace

Result<Message> read_message(std::string_view value) {
  const Token head = take_token(value).value_or(Token{});
  if (head.kind == Token::Kind::kNil) return Message{.is_logs = false};
  if (head.kind != Token::Kind::kArray || head.number < 2)
    return no_message("a message is not an array of a tag and events");
  const Token tag = take_token(value).value_or(Token{});
  if (tag.kind != Token::Kind::kBytes || tag.bytes.size() > kTagBytesMax)
    return no_message("a tag is not a string of at most 1024 bytes");
  Message message{.tag = tag.bytes};
  const std::string_view behind_tag = value;
  std::string_view inside = take_value(value).value_or("");
  const Token second = take_token(inside).value_or(Token{});
  const bool is_packed = second.kind == Token::Kind::kBytes;
  if (is_packed) {
    message.entries = second.bytes;
  } else if (second.kind == Token::Kind::kArray) {
    message.entries = inside;
  } else {
    if (!take_value(value)) return no_message("a message has a time and no record");
    message.entries = behind_tag.substr(0, behind_tag.size() - value.size());
    message.is_single = true;
  }
  read_options(value, message);
  if (!is_packed || message.entries.empty() || message.compression == "text")
    message.compression = {};
  if (message.chunk.size() > kChunkIdBytesMax)
    return no_message("the id of a chunk is longer than 1024 bytes");
  return message;
}

bool has_content_hash_as_id(const Message& message) {
  constexpr int kIdBytes = 16;
  std::array<unsigned char, SHA512_DIGEST_LENGTH> digest{};
  SHA512(reinterpret_cast<const unsigned char*>(message.entries.data()), message.entries.size(),
         digest.data());
  std::array<unsigned char, SHA512_DIGEST_LENGTH> base64{};
  EVP_EncodeBlock(base64.data(), digest.data(), kIdBytes);
  return message.chunk == reinterpret_cast<const char*>(base64.data()) ||
         message.chunk == base::to_hex({reinterpret_cast<const char*>(digest.data()), kIdBytes});
}

std::string ack_of(std::string_view chunk) {
  std::string ack = "\x81";
  append_text("ack", ack);
  append_text(chunk, ack);
  return ack;
}

}  // namespace lynxdb::protocols::fluent
