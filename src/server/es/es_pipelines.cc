#include "server/es/es_pipelines.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/json.h"
#include "server/auth/local_caller.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kEsPipelineKind = "_es_pipeline";
constexpr protozero::pbf_tag_type kOverwrittenField = 1;
constexpr std::size_t kEsPipelineNameBytesMax = 256;
constexpr base::JsonOptions kEsSetupJson{.depth_max = 256};
constexpr std::string_view kEsPipelineRemedy =
    "mask or drop with a LynxDB pipeline instead (lynxdb apply), and remove this one from the "
    "shipper's configuration";

// The fields whose values a pipeline would replace.
using OverwrittenFields = std::vector<std::string>;

// The message has the remedy, because Elasticsearch's errors are one text.
Error es_pipeline_error(std::string_view name, std::string_view problem) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("pipeline [{}] {}; LynxDB does not run Elasticsearch pipelines: {}",
                      name.substr(0, kEsPipelineNameBytesMax), problem, kEsPipelineRemedy)};
}

Error undefined_es_pipeline(std::string_view name) {
  return es_pipeline_error(name, "does not exist here, so it may remove or redact data");
}

// Beats do not start unless the pipelines of their modules load. Their removals cannot be applied
// without their parsing: `message` would go, and nothing would replace it.
bool is_beats_module(std::string_view name) {
  const std::size_t dash = name.find('-');
  if (dash == std::string_view::npos) return false;
  const std::string_view beat = name.substr(0, dash);
  const std::string_view rest = name.substr(dash + 1);
  const std::string_view version = rest.substr(0, rest.find('-'));
  if (version.find_first_not_of("0123456789.") != std::string_view::npos ||
      std::ranges::count(version, '.') != 2)
    return false;
  // Filebeat's are named filebeat-VERSION-MODULE-FILESET-FILE.
  if (beat == "filebeat") return std::ranges::count(rest, '-') >= 3;
  return beat == "winlogbeat" || beat == "packetbeat" || beat == "auditbeat";
}

bool only_adds_fields(std::string_view processor) {
  constexpr std::string_view kProcessors[] = {"append",
                                              "bytes",
                                              "community_id",
                                              "convert",
                                              "csv",
                                              "date",
                                              "date_index_name",
                                              "dissect",
                                              "dot_expander",
                                              "enrich",
                                              "fingerprint",
                                              "foreach",
                                              "geoip",
                                              "grok",
                                              "ip_location",
                                              "join",
                                              "json",
                                              "kv",
                                              "lowercase",
                                              "network_direction",
                                              "registered_domain",
                                              "rename",
                                              "reroute",
                                              "set",
                                              "sort",
                                              "split",
                                              "terminate",
                                              "trim",
                                              "uppercase",
                                              "uri_parts",
                                              "urldecode",
                                              "user_agent"};
  return std::ranges::find(kProcessors, processor) != std::end(kProcessors);
}

// "" if it replaces no value.
std::string overwritten_by(const base::Json& processor) {
  const std::string_view type = processor.name();
  std::string field;
  if (type == "set" && processor["override"].source() != "false") field = processor["field"].text();
  if (type == "fingerprint") field = processor["target_field"].text("fingerprint");
  if (type == "rename" && processor["override"].is_true()) field = processor["target_field"].text();
  for (const std::string_view prefix : {"_source.", "ctx."})
    if (field.starts_with(prefix)) field.erase(0, prefix.size());
  // These describe an event, and hold nothing of its content.
  const bool is_description = field == "@timestamp" || field == "ecs.version" ||
                              (field.starts_with("event.") && field != "event.original");
  return is_description ? "" : field;
}

// Whether grok or dissect replaces its field with a part of it, and keeps not all the rest.
bool cuts_its_field(const base::Json& processor) {
  const bool is_grok = processor.name() == "grok";
  if (!is_grok && processor.name() != "dissect") return false;
  std::vector<std::string> patterns = processor["patterns"].texts();
  patterns.push_back(processor["pattern"].text());
  const std::string own = (is_grok ? ":" : "%{") + processor["field"].text() + '}';
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    if (pattern.find(own) == std::string_view::npos) return false;
    for (const std::string_view skip : {"%{}", "%{?", ".*", ".+", "\\S", "\\w", "\\d", "[^"})
      if (pattern.find(skip) != std::string_view::npos) return true;
    for (std::size_t at = 0; is_grok && (at = pattern.find("%{", at)) != std::string_view::npos;) {
      const std::string_view capture = pattern.substr(at, pattern.find('}', at) - at);
      if (capture.find(':') == std::string_view::npos && capture != "%{SPACE") return true;
      at += capture.size();
    }
    return false;
  });
}

struct EsPipelineEffects {
  OverwrittenFields overwritten;
  std::vector<std::pair<std::string, std::string>> renames;  // From and to, in order.

  // Also under the names that the field had before.
  void overwrite(std::string field) {
    overwritten.push_back(field);
    for (const auto& [from, to] : std::views::reverse(renames)) {
      if (field == to || field.starts_with(to + '.'))
        overwritten.push_back(field.replace(0, to.size(), from));
      else if (to.starts_with(field + '.'))
        overwritten.push_back(from);
    }
  }
};

Result<> read_es_processors(std::string_view name, const std::vector<base::Json>& list,
                            EsPipelineEffects& effects) {
  constexpr std::size_t kEffectsMax = 1000;
  for (const base::Json& item : list) {
    if (!item.is_object()) return es_pipeline_error(name, "has a processor that is not an object");
    for (const base::Json& processor : item.members()) {
      const std::string field = overwritten_by(processor);
      // What is moved to `_ingest` is not stored, and a template can name any field.
      const bool hides =
          processor["target_field"].text().starts_with("_ingest") && processor.name() == "rename";
      const bool is_unknown_field =
          field.starts_with("_ingest._value") || field.find("{{") != field.npos;
      if (!only_adds_fields(processor.name()) || hides || is_unknown_field ||
          cuts_its_field(processor) || processor["remove_if_successful"].is_true())
        return es_pipeline_error(
            name, fmt::format("has a [{}] processor, which may remove or redact data",
                              processor.name().substr(0, kEsPipelineNameBytesMax)));
      if (!field.empty()) effects.overwrite(field);
      if (processor.name() == "rename")
        effects.renames.emplace_back(processor["field"].text(), processor["target_field"].text());
      if (effects.overwritten.size() + effects.renames.size() > kEffectsMax)
        return es_pipeline_error(name, "sets or renames too many fields to be checked");
      std::vector<base::Json> inner = processor["on_failure"].items();
      if (processor.name() == "foreach") inner.push_back(processor["processor"]);
      TRY(read_es_processors(name, inner, effects));
    }
  }
  return {};
}

// Nullopt if there is no such pipeline.
Result<std::optional<OverwrittenFields>> find_es_pipeline(const Api& api, std::string_view name) {
  OverwrittenFields fields;
  if (name.empty() || name == "_none" || is_beats_module(name)) return std::optional(fields);
  const auto find = [&] { return api.metadata->state()->records.find(kEsPipelineKind, name); };
  // Another node may have just taken the definition.
  if (find() == nullptr && api.catch_up && !api.catch_up())
    return Error{ErrorCode::kUnavailable, "this node cannot read the cluster's pipelines"};
  const metadata::RecordPtr record = find();
  if (record == nullptr) return std::optional<OverwrittenFields>();
  try {
    protozero::pbf_reader in(record->body);
    while (in.next(kOverwrittenField, protozero::pbf_wire_type::length_delimited))
      fields.push_back(in.get_string());
  } catch (const protozero::exception&) {
    return std::optional<OverwrittenFields>();
  }
  return std::optional(std::move(fields));
}

// In nested objects or under a name with dots.
bool has_es_field(const base::Json& object, std::string_view path) {
  return std::ranges::any_of(object.members(), [path](const base::Json& member) {
    const std::string_view name = member.name();
    if (name.starts_with(path)) return name.size() == path.size() || name[path.size()] == '.';
    return path.starts_with(name) && path[name.size()] == '.' &&
           has_es_field(member, path.substr(name.size() + 1));
  });
}

Result<> check_settings_in(const Api& api, const base::Json& object) {
  for (const base::Json& member : object.members()) {
    const std::string_view key = member.name();
    if (key == "mappings" || key == "_meta") continue;
    TRY(check_settings_in(api, member));
    if (!key.ends_with("default_pipeline") && !key.ends_with("final_pipeline")) continue;
    const std::string name = member.text();
    const std::optional<OverwrittenFields> fields = TRY(find_es_pipeline(api, name));
    if (!fields) return undefined_es_pipeline(name);
    // Settings are not kept, so their documents cannot be checked later.
    if (!fields->empty())
      return es_pipeline_error(name, fmt::format("may overwrite [{}]", fields->front()));
  }
  return {};
}

}  // namespace

Result<> define_es_pipeline(const Api& api, const Request& request, std::string_view name,
                            std::string_view body) {
  if (is_beats_module(name)) return {};
  if (name.size() > kEsPipelineNameBytesMax) return es_pipeline_error(name, "has too long a name");
  const Result<base::Json> pipeline = base::Json::parse(body, kEsSetupJson);
  if (!pipeline || !pipeline->is_object()) return es_pipeline_error(name, "is not a JSON object");
  if (api.catch_up) api.catch_up();
  const metadata::RecordPtr known = api.metadata->state()->records.find(kEsPipelineKind, name);
  metadata::Record record{.kind = std::string(kEsPipelineKind), .name = std::string(name)};
  EsPipelineEffects effects;
  for (const base::Json& member : pipeline->members()) {
    if (member.name() != "processors" && member.name() != "on_failure") continue;
    if (!member.is_array()) return es_pipeline_error(name, "has no list of processors");
    const Result<> harmless = read_es_processors(name, member.items(), effects);
    // Senders now expect more of this name than the earlier definition did.
    if (!harmless && known != nullptr)
      TRY(metadata::change_records(
          *api.metadata, {{.action = metadata::RecordChange::Action::kDelete, .record = record}}));
    TRY(harmless);
  }
  for (const std::string& field : effects.overwritten)
    protozero::pbf_writer(record.body).add_string(kOverwrittenField, field);
  // Every shipper of a fleet sends the same definition when it starts.
  if (known != nullptr && known->body == record.body) return {};
  if (known != nullptr)
    TRY(check_may_remove(request, auth::Permission::kIngest,
                         fmt::format("changing the fields that pipeline [{}] sets", name)));
  TRY(metadata::change_records(*api.metadata, {{.record = std::move(record)}}));
  return {};
}

Result<bool> is_es_pipeline_defined(const Api& api, std::string_view name) {
  return TRY(find_es_pipeline(api, name)).has_value();
}

Result<> check_es_settings(const Api& api, std::string_view body) {
  if (body.find("_pipeline") == std::string_view::npos) return {};
  const Result<base::Json> settings = base::Json::parse(body, kEsSetupJson);
  if (!settings)
    return Error{ErrorCode::kInvalidArgument, "the body is " + settings.error().message};
  return check_settings_in(api, *settings);
}

Result<> check_es_pipelines(const Api& api, std::span<ingest::BulkItem> items) {
  std::map<std::string_view, std::optional<OverwrittenFields>> pipelines;
  constexpr std::size_t kUndefinedMax = 8;  // Each takes a round trip to the metadata leader.
  std::size_t undefined_names = 0;
  std::size_t undefined_items = 0;
  for (ingest::BulkItem& item : items) {
    if (item.pipeline.empty()) continue;
    const auto [found, is_new] = pipelines.try_emplace(item.pipeline);
    if (is_new) found->second = TRY(find_es_pipeline(api, item.pipeline));
    if (!found->second) {
      item.refusal = undefined_es_pipeline(item.pipeline).message;
      if (++undefined_items == items.size() || (is_new && ++undefined_names > kUndefinedMax))
        return undefined_es_pipeline(item.pipeline);
    } else if (!found->second->empty()) {
      const base::Json document(item.document);
      const auto field = std::ranges::find_if(*found->second, [&](const std::string& path) {
        return document.is_missing() || has_es_field(document, path);
      });
      if (field != found->second->end())
        item.refusal =
            es_pipeline_error(item.pipeline, fmt::format("would overwrite [{}]", *field)).message;
    }
  }
  return {};
}

}  // namespace lynxdb::server
