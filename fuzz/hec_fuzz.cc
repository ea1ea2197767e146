// Any bytes as Splunk's events, a channel or a question for acknowledgments: what is taken can be
// stored, and every answer is JSON.
#include <cstdint>
#include <string_view>

#include "data/event/json_object.h"
#include "ingest/protocols/hec/channel.h"
#include "ingest/protocols/hec/events.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const auto is_json = [](const std::string& text) {
    return event::read_json_object(text, event::RepeatedMember::kLastWins).has_value();
  };
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  ingest::Records records({});
  const protocols::hec::Events events = protocols::hec::read_events(text, {}, records);
  LYNXDB_CHECK(events.fault ? is_json(json_of(*events.fault)) : records.size() > 0);
  event::ParserOptions options;
  options.shipped_line = event::ShippedLine::kLogOrMessage;
  const ingest::ParsedDocuments parsed = ingest::parse_documents(records.documents(), options);
  std::size_t valid = 0;
  for (std::size_t i = 0; i < records.size(); ++i) valid += records.is_refused(i) ? 0 : 1;
  // Beyond 1024 levels the parser takes nothing for JSON.
  LYNXDB_CHECK(parsed.rows.size() == valid || size > 2000);

  (void)protocols::hec::channel_named(text);
  const Result<std::string> answer = protocols::hec::Acks("c", 0).answer("channel", text);
  LYNXDB_CHECK(!answer.has_value() || is_json(*answer));
  return 0;
}
