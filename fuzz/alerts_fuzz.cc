// Any bytes as a rule file, a template, a rule's query, a label value and a stored record.
#include <array>
#include <cstdint>
#include <string>

#include "platform/base/check.h"
#include "query/spl2/parser.h"
#include "services/alerts/evidence.h"
#include "services/alerts/message_template.h"
#include "services/alerts/silence.h"
#include "services/alerts/state.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/loki_groups.h"

namespace {

using namespace lynxdb;

void check_search(const std::string& text) {
  const auto parsed = spl2::parse(text);
  LYNXDB_CHECK(std::holds_alternative<spl2::Query>(parsed));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  const alerts::Labels labels = {{"host", alerts::key_text(text)}};
  if (const auto rules = catalog::read_rule_files(std::array{catalog::SourceFile{"f", text}}))
    for (const alerts::Rule& rule : *rules) {
      LYNXDB_CHECK(rule.interval_ns > 0 && rule.limit > 0);
      alerts::search_behind(rule.query, {.keys = labels, .to_ns = rule.window_ns});
    }
  catalog::LokiPlace place;
  if (const auto group = catalog::read_ruler_group(text, place))
    LYNXDB_CHECK(catalog::read_rules(group->text).has_value());
  if (const auto message = alerts::parse_template(text, alerts::TemplateData::kSeries))
    LYNXDB_CHECK(render(*message, labels, labels, "1.5").size() <= 2048);
  if (const auto message = alerts::parse_template(text))
    LYNXDB_CHECK(render(*message, labels, labels, text).size() <= 2048);
  if (const auto query = alerts::analyze_query(text, {})) evidence_search(*query, labels);

  static const alerts::RuleQuery kByHost = alerts::analyze_query("error", {"host"}).value();
  check_search(evidence_search(kByHost, labels));

  if (const auto state = alerts::decode_state(text))
    LYNXDB_CHECK(alerts::decode_state(encode_state(*state)).value() == *state);
  if (const auto silence = alerts::decode_silence(text))
    LYNXDB_CHECK(alerts::decode_silence(encode_silence(*silence)).value().id == silence->id);
  return 0;
}
