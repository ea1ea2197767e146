// Telegram's sendMessage, without parse_mode. The alerts are marked as preformatted by position,
// because Telegram finds @mentions and /commands even in plain text.
#include <absl/strings/str_cat.h>

#include <algorithm>

#include "platform/base/utf8.h"
#include "services/notify/digest.h"
#include "services/notify/encoders/encoder.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kTelegramTextBytesMax = 4096;

std::size_t utf16_length(std::string_view text) {
  const auto starts_pair = [](char c) { return static_cast<unsigned char>(c) >= 0xf0; };
  return base::count_characters(text) +
         static_cast<std::size_t>(std::ranges::count_if(text, starts_pair));
}

void write_entity(event::JsonWriter& out, std::string_view type, std::size_t offset,
                  std::size_t length) {
  if (length == 0) return;
  out.begin_object().member("type", type).member("offset", offset).member("length", length);
  out.end_object();
}

}  // namespace

Bodies encode_telegram(const Envelope& envelope) {
  std::size_t title_length = 0;
  std::size_t entries_length = 0;
  const std::string text =
      render_within(envelope.message, kTelegramTextBytesMax, [&](const Digest& digest) {
        const std::string entries = entries_text(digest);
        title_length = utf16_length(digest.title);
        entries_length = utf16_length(entries);
        return absl::StrCat(digest.title, "\n", entries, "\n", digest.link,
                            digest.link.empty() ? "" : "\n", digest.footer);
      });
  event::JsonObject out;
  out.member("chat_id", envelope.receiver.chat_id).member("text", text);
  out.name("entities").begin_array();
  write_entity(out, "bold", 0, title_length);
  write_entity(out, "pre", title_length + 1, entries_length);
  out.end_array().name("link_preview_options").begin_object().member("is_disabled", true);
  out.end_object();
  return {out.finish()};
}

}  // namespace lynxdb::notify
