// Any bytes as a file of definitions, as stored records, and as a flush message between nodes.
#include <array>
#include <cstdint>
#include <string>

#include "consensus/metadata/arrival.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/snapshot_pins.h"
#include "node/cluster/flush_protocol.h"
#include "platform/base/check.h"
#include "platform/retention/history.h"
#include "platform/retention/trusted_time.h"
#include "services/auth/access.h"
#include "services/auth/reads.h"
#include "services/catalog/definition.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/splunk_conf.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const catalog::Kinds kinds = catalog::builtin_kinds();
  const auto checked = check_files(kinds, std::array{catalog::SourceFile{"f", text}});
  for (const catalog::Definition& definition : checked.definitions)
    LYNXDB_CHECK(read_definition(kinds, {definition.text}).value().name == definition.name);
  for (const catalog::Definition& definition : checked.definitions)
    if (definition.kind->seal != nullptr)
      if (const auto sealed = definition.kind->seal(definition.text, ""))
        (void)definition.kind->seal(sealed->text, sealed->secrets);
  catalog::query_definitions(checked.definitions, nullptr);
  std::vector<catalog::SourceFile> confs{
      {"macros.conf", text}, {"eventtypes.conf", text}, {"tags.conf", text}};
  catalog::convert_splunk_confs(confs);
  LYNXDB_CHECK(check_files(kinds, confs).errors.empty());
  std::string joined;
  for (const catalog::DocumentText& part : catalog::split_documents(text)) joined += part.text;
  LYNXDB_CHECK(joined.empty() || joined == text);

  base::ByteReader in(text);
  const metadata::Records records = metadata::Records::decode(in);
  const auto changes = base::FieldReader{in}.read<std::vector<metadata::RecordChange>>();
  if (const auto next = records.with(changes); next && !in.failed()) {
    std::string bytes;
    next->encode(bytes);
    base::ByteReader again(bytes);
    LYNXDB_CHECK(metadata::Records::decode(again).revision() == next->revision());
    LYNXDB_CHECK(!again.failed());
  }

  const auth::Ownership owner = auth::decode_ownership(text);
  LYNXDB_CHECK(auth::decode_ownership(encode_ownership(owner)) == owner);
  if (const auto grants = auth::decode_reads(text))
    LYNXDB_CHECK(auth::includes_reads(*grants, auth::encode_reads(*grants)));
  auth::Visibility::decode(text).sees_results(text);

  metadata::decode_drops(text);
  (void)metadata::decode_snapshot_pin({.body = std::string(text)});
  metadata::SegmentEntry segment;
  segment.object_key = text;
  metadata::arrival_of(segment);
  if (const auto time = retention::decode_trusted_time(text))
    LYNXDB_CHECK(retention::decode_trusted_time(encode_trusted_time(accept_due_jump(*time, {})))
                     .has_value());
  if (const auto rules = retention::parse_rules(text))
    LYNXDB_CHECK(retention::parse_rules(rules_text(*rules)).value() == *rules);
  if (const auto history = retention::decode_history(text))
    LYNXDB_CHECK(retention::decode_history(encode_history(*history)).value() == *history);

  if (const auto request = node::FlushRequest::decode(text))
    LYNXDB_CHECK(node::FlushRequest::decode(request->encode())->task == request->task);
  if (const auto reply = node::FlushReply::decode(text))
    LYNXDB_CHECK(node::FlushReply::decode(reply->encode())->phase == reply->phase);
  return 0;
}
