#include "services/catalog/kinds/quota.h"

#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/numbers.h"
#include "platform/base/units.h"
#include "services/catalog/kinds/index.h"

namespace lynxdb::catalog {
namespace {

Result<std::optional<std::uint64_t>> read_quota_bytes(const Node& document, std::string_view key) {
  const Node* const node = document.find(key);
  if (node == nullptr) return std::optional<std::uint64_t>();
  std::string text = TRY(node->scalar());
  if (key == "ingest_rate" && text.ends_with("/s")) text.resize(text.size() - 2);
  const Result<std::uint64_t> bytes = base::parse_size_bytes(text);
  if (!bytes)
    return node->error(bytes.error().message, "use a size such as 500kb or 20mb; 0 means no limit");
  // Such a number was meant as megabytes or events, and would all but stop the sender.
  constexpr std::uint64_t kBareBytesMin = 1024;
  if (key == "ingest_rate" && *bytes > 0 && *bytes < kBareBytesMin && base::is_digit(text.back()))
    return node->error("ingest_rate '" + text + "' needs a unit",
                       "write " + text + "mb, or " + text + "b if you mean bytes");
  return std::optional(*bytes);
}

Result<> check_key(const Node& document, Warnings& /*warnings*/) {
  TRY(document.allow_keys({"key", "ingest_rate", "daily_bytes", "max_queries", "over_limit"}));
  const Node& name = *document.find("key");
  if (name.text.find('*') < name.text.size() - 1)
    return name.error("a '*' may only end the name",
                      "use a key's name, or a prefix such as team-*");
  if (TRY(read_limit_settings(document)).is_empty())
    return document.error("a key definition needs a limit",
                          "add `ingest_rate`, `daily_bytes` or `max_queries`");
  return {};
}

Result<Effects> preview_keys(const Proposal& proposal) {
  Effects effects;
  for (const metadata::RecordPtr& record : proposal.after.list(kKeyKind.name)) {
    if (record->name.ends_with('*') || proposal.state.records.find(kKeyKind.name, record->name))
      continue;
    bool exists = false;
    for (const auto& [hash, key] : proposal.state.keys)
      exists = exists || key->name == record->name;
    if (!exists) effects.notes.push_back("no API key is named '" + record->name + "' yet");
  }
  return effects;
}

}  // namespace

const Kind kKeyKind = {.name = "key", .check = check_key, .preview = preview_keys};

Result<usage::LimitSettings> read_limit_settings(const Node& document) {
  usage::LimitSettings settings{.bytes_per_second = TRY(read_quota_bytes(document, "ingest_rate")),
                                .daily_bytes = TRY(read_quota_bytes(document, "daily_bytes"))};
  if (const Node* const node = document.find("max_queries")) {
    if (!base::read_number(node->text, settings.queries.emplace()))
      return node->error("invalid max_queries '" + node->text + "'",
                         "use a whole number; 0 means no limit");
  }
  if (const Node* const node = document.find("over_limit")) {
    if (node->text != "drop" && node->text != "refuse")
      return node->error("invalid over_limit '" + node->text + "'", "use refuse or drop");
    settings.drops = node->text == "drop";
  }
  return settings;
}

usage::Limits stored_limits(const metadata::Records& records) {
  usage::Limits limits;
  for (const auto& [kind, name] : {std::pair(usage::Subject::Kind::kIndex, kIndexKind.name),
                                   std::pair(usage::Subject::Kind::kKey, kKeyKind.name)}) {
    for (const metadata::RecordPtr& record : records.list(name)) {
      const Result<Node> document = parse_document(record->body);
      const auto settings = document ? read_limit_settings(*document) : document.error();
      if (settings && !settings->is_empty()) limits.settings[{kind, record->name}] = *settings;
    }
  }
  return limits;
}

}  // namespace lynxdb::catalog
