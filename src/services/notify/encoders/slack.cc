// Slack's incoming webhooks. Text goes into plain_text objects, which have no markup or mentions.
#include <absl/strings/str_replace.h>

#include "services/notify/digest.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kSlackBodyBytesMax = 12'000;
constexpr std::size_t kSlackSectionBytesMax = 3000;

std::string slack_escaped(const std::string& text) {
  return absl::StrReplaceAll(text, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
}

void write_plain_text(event::JsonWriter& out, const std::string& text) {
  out.begin_object().member("type", "plain_text");
  out.member("text", clipped(text, kSlackSectionBytesMax)).member("emoji", false).end_object();
}

void write_slack_block(event::JsonWriter& out, std::string_view type, const std::string& text) {
  write_plain_text(out.begin_object().member("type", type).name("text"), text);
  out.end_object();
}

// A rich text's `text` elements have no markup either.
void write_slack_table(event::JsonWriter& out, const std::string& text) {
  out.begin_object().member("type", "rich_text").name("elements").begin_array();
  out.begin_object().member("type", "rich_text_preformatted").name("elements").begin_array();
  out.begin_object().member("type", "text").member("text", text).end_object();
  out.end_array().end_object().end_array().end_object();
}

void write_slack_context(event::JsonWriter& out, const Digest& digest) {
  out.begin_object().member("type", "context").name("elements").begin_array();
  const std::string link = "<" + slack_escaped(digest.link) + "|Open the search>";
  if (!digest.link.empty() && link.size() <= kSlackSectionBytesMax) {
    out.begin_object().member("type", "mrkdwn").member("text", link);
    out.member("verbatim", true).end_object();
  }
  write_plain_text(out, digest.footer);
  out.end_array().end_object();
}

std::string slack_body(const Digest& digest) {
  event::JsonObject out;
  // `text` is what a phone's notification shows.
  const std::string headline = digest.entries.empty() ? "" : ": " + digest.entries.front().headline;
  out.member("text", slack_escaped(clipped(digest.title + headline, 250)));
  out.member("mrkdwn", false).member("unfurl_links", false).name("blocks").begin_array();
  write_slack_block(out, "header", digest.title);
  for (const Digest::Entry& entry : digest.entries) {
    write_slack_block(out, "section", entry.headline + "\n" + entry.details);
    if (entry.samples.empty()) continue;
    digest.has_table ? write_slack_table(out, entry.samples)
                     : write_slack_block(out, "section", entry.samples);
  }
  write_slack_context(out, digest);
  out.end_array();
  return out.finish();
}

}  // namespace

Bodies encode_slack(const Envelope& envelope) {
  return {render_within(envelope.message, kSlackBodyBytesMax, slack_body)};
}

}  // namespace lynxdb::notify
