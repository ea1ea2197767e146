// An Adaptive Card for a Teams workflow. Text goes into TextRuns, which have no Markdown.
#include <absl/strings/str_replace.h>

#include "services/notify/digest.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

// Half of the documented limit: a workflow enlarges the card after it has accepted it.
constexpr std::size_t kTeamsBodyBytesMax = 13'500;

void write_text_run(event::JsonWriter& out, const std::string& text, const Labels& style) {
  // Even a TextRun expands {{DATE(...)}}.
  const std::string gap(kZeroWidthSpace);
  const std::string inert =
      absl::StrReplaceAll(text, {{"{DATE(", "{" + gap + "DATE("}, {"{TIME(", "{" + gap + "TIME("}});
  out.begin_object().member("type", "RichTextBlock").name("inlines").begin_array();
  out.begin_object().member("type", "TextRun").member("text", inert);
  for (const auto& [name, value] : style) out.member(name, value);
  out.end_object().end_array().end_object();
}

void write_card(event::JsonWriter& out, const Digest& digest) {
  const char* color = digest.tone == Tone::kGood ? "Good" : "Attention";
  if (digest.tone == Tone::kWarning) color = "Warning";
  out.begin_object().member("type", "AdaptiveCard").member("version", "1.2");
  write_labels(out, "msteams", {{"width", "Full"}});
  out.name("body").begin_array();
  write_text_run(out, digest.title, {{"size", "Large"}, {"weight", "Bolder"}, {"color", color}});
  for (const Digest::Entry& entry : digest.entries) {
    write_text_run(out, entry.headline, {{"weight", "Bolder"}});
    write_text_run(out, entry.details, {});
    if (!entry.samples.empty()) write_text_run(out, entry.samples, {{"fontType", "Monospace"}});
  }
  write_text_run(out, digest.footer, {{"size", "Small"}});
  out.end_array();
  if (!digest.link.empty()) {
    out.name("actions").begin_array().begin_object().member("type", "Action.OpenUrl");
    out.member("title", "Open the search").member("url", digest.link).end_object().end_array();
  }
  out.end_object();
}

std::string teams_body(const Digest& digest) {
  event::JsonObject out;
  out.member("type", "message").name("attachments").begin_array();
  out.begin_object().member("contentType", "application/vnd.microsoft.card.adaptive");
  write_card(out.name("content"), digest);
  out.end_object().end_array();
  return out.finish();
}

}  // namespace

Bodies encode_teams(const Envelope& envelope) {
  return {render_within(envelope.message, kTeamsBodyBytesMax, teams_body)};
}

}  // namespace lynxdb::notify
