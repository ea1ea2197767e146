// A Discord webhook: one embed, with the alerts in code blocks and mentions disabled.
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <algorithm>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "services/notify/digest.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kDiscordDescriptionBytesMax = 4096;

// A code block has no escapes, so backticks are kept from forming a fence.
std::string code_block(const std::string& text) {
  const std::string backtick = "`" + std::string(kZeroWidthSpace);
  return absl::StrCat("```\n", absl::StrReplaceAll(text, {{"`", backtick}}), "\n```");
}

// Discord refuses the whole message if the host of an embed's URL lacks a top-level domain.
bool is_embeddable(std::string_view link) {
  std::string_view host = link.substr(link.find("://") + 3);
  host = host.substr(0, host.find_first_of(":/?#"));
  const std::size_t dot = host.rfind('.');
  const auto is_usual = [](char c) { return base::is_alphanumeric(c) || c == '-' || c == '.'; };
  if (dot == std::string_view::npos || !std::ranges::all_of(host, is_usual)) return false;
  const auto is_numeric = [](char c) { return base::is_digit(c) || c == '.'; };
  if (std::ranges::all_of(host, is_numeric)) return std::ranges::count(host, '.') == 3;
  const std::string_view top = host.substr(dot + 1);
  return top.size() >= 2 && std::ranges::none_of(top, is_numeric);
}

int embed_color(Tone tone) {
  if (tone == Tone::kGood) return 0x2e9e5b;
  return tone == Tone::kWarning ? 0xe0a020 : 0xd03030;
}

}  // namespace

Bodies encode_discord(const Envelope& envelope) {
  Digest chosen;
  const std::string description =
      render_within(envelope.message, kDiscordDescriptionBytesMax, [&](const Digest& digest) {
        chosen = digest;
        return code_block(entries_text(digest));
      });
  event::JsonObject out;
  out.name("allowed_mentions").begin_object();
  out.name("parse").begin_array().end_array().end_object();
  const bool embeds_link = !chosen.link.empty() && is_embeddable(chosen.link);
  if (!chosen.link.empty() && !embeds_link)
    out.member("content", "Open the search: <" + chosen.link + ">");
  const std::string title = base::backslashed(chosen.title, "\\*_~`|<>");  // Against Markdown.
  out.name("embeds").begin_array().begin_object().member("title", title);
  if (embeds_link) out.member("url", chosen.link);
  out.member("color", embed_color(chosen.tone)).member("description", description);
  write_labels(out, "footer", {{"text", chosen.footer}});
  out.end_object().end_array();
  return {out.finish()};
}

}  // namespace lynxdb::notify
