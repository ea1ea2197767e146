#include "platform/s3/xml.h"

#include <absl/strings/str_replace.h>
#include <pugixml.hpp>

#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "platform/base/numbers.h"
#include "platform/s3/iso_time.h"
#include "platform/s3/uri.h"

namespace lynxdb::s3 {
namespace {

// Elements, text and CDATA; no comments, no DTD, no processing instructions are kept.
constexpr unsigned kParseOptions =
    pugi::parse_cdata | pugi::parse_escapes | pugi::parse_eol | pugi::parse_ws_pcdata_single;

// The root element `name`, or none.
pugi::xml_node root_of(pugi::xml_document& document, std::string_view xml, const char* name) {
  const auto parsed =
      document.load_buffer(xml.data(), xml.size(), kParseOptions, pugi::encoding_utf8);
  return parsed ? document.child(name) : pugi::xml_node();
}

Error not_a(const char* name) {
  return Error{ErrorCode::kParse, fmt::format("the response is not a <{}>", name)};
}

// For people: of one line, and not longer than a line or two.
std::string clean(std::string_view text) {
  constexpr std::size_t kShownBytesMax = 200;
  std::string result(text.substr(0, kShownBytesMax));
  std::replace_if(
      result.begin(), result.end(),
      [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, ' ');
  return result;
}

ServiceError service_error(const pugi::xml_node& error) {
  return ServiceError{clean(error.child_value("Code")), clean(error.child_value("Message")),
                      clean(error.child_value("Region")), clean(error.child_value("RequestId"))};
}

Result<io::ObjectInfo> object_of(const pugi::xml_node& contents, bool encoded) {
  std::string key = contents.child_value("Key");
  if (encoded) {
    // Some services write blanks as plus signs, as forms do; a real plus is %2B everywhere.
    std::ranges::replace(key, '+', ' ');
    key = TRY(percent_decode(key));
  }
  const auto size = base::to_number<std::uint64_t>(contents.child_value("Size"));
  const auto modified = parse_iso_time(contents.child_value("LastModified"));
  if (key.empty() || !size || !modified)
    return Error{ErrorCode::kParse, "an object without key, size or time in <ListBucketResult>"};
  return io::ObjectInfo{std::move(key), *size, *modified};
}

std::string escaped(const std::string& text) {
  return absl::StrReplaceAll(text,
                             {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}});
}

// Google Cloud Storage writes a rule as an action and conditions, which must all hold.
void add_gcs_rule(const pugi::xml_node& rule, std::string_view prefix, LifecycleRules& rules) {
  const pugi::xml_node condition = rule.child("Condition");
  bool covers_prefix = !condition.child("MatchesPrefix");
  for (const pugi::xml_node& match : condition.children("MatchesPrefix")) {
    if (!match.child("Prefix")) covers_prefix |= prefix.starts_with(match.child_value());
    for (const pugi::xml_node& one : match.children("Prefix"))
      covers_prefix |= prefix.starts_with(one.child_value());
  }
  if (!covers_prefix || condition.child("MatchesSuffix")) return;
  const pugi::xml_node action = rule.child("Action");
  rules.ends_lost_uploads |= !action.child("AbortIncompleteMultipartUpload").empty();
  // A deleted segment has no newer version.
  rules.expires_old_versions |= action.child("Delete") &&
                                !condition.child("NumberOfNewerVersions") &&
                                !condition.child("IsLive").text().as_bool();
}

bool reaches_live_objects(std::string_view rule_prefix, std::string_view store_prefix) {
  for (const char* folder : {"segments/", "manifests/"}) {
    const std::string live = std::string(store_prefix) + folder;
    if (live.starts_with(rule_prefix) || rule_prefix.starts_with(live)) return true;
  }
  return false;
}

// Empty if the element has neither an age nor a date.
std::string lifecycle_time(const pugi::xml_node& element, const char* age, const char* date) {
  if (const pugi::xml_text days = element.child(age).text())
    return fmt::format(" after {} day{}", days.get(), days.as_int() == 1 ? "" : "s");
  const std::string_view day = element.child_value(date);
  return day.empty() ? "" : fmt::format(" by date ({})", day.substr(0, day.find('T')));
}

// What the rule does to live objects, or "".
std::string harm_of_s3_rule(const pugi::xml_node& rule, std::string_view prefix) {
  pugi::xml_node filter = rule;
  for (const char* inner : {"Filter", "And"})
    if (filter.child(inner).first_child()) filter = filter.child(inner);
  // Our objects have no tags, and come in all sizes.
  if (std::string_view(rule.child_value("Status")) != "Enabled" ||
      filter.child("Tag").child("Key").text() ||
      !reaches_live_objects(filter.child_value("Prefix"), prefix))
    return "";
  if (const auto when = lifecycle_time(rule.child("Expiration"), "Days", "Date"); !when.empty())
    return "deletes live objects" + when;
  for (const pugi::xml_node& transition : rule.children("Transition")) {
    // Objects of the other classes can be read without restoring them first.
    const std::string_view target = transition.child_value("StorageClass");
    if (target == "GLACIER" || target == "DEEP_ARCHIVE")
      return fmt::format("moves live objects to {}{}", target,
                         lifecycle_time(transition, "Days", "Date"));
  }
  return "";
}

// Whether the condition is absent, or `accepts` one of its values.
bool gcs_condition_allows(const pugi::xml_node& condition, const char* name,
                          const std::function<bool(std::string_view)>& accepts) {
  for (const pugi::xml_node& match : condition.children(name))
    for (const pugi::xml_node& value : match.children())
      if (accepts(value.text().get())) return true;
  return !condition.child(name);
}

std::string harm_of_gcs_rule(const pugi::xml_node& rule, std::string_view prefix) {
  const pugi::xml_node condition = rule.child("Condition");
  if (!rule.child("Action").child("Delete") || !condition.child("IsLive").text().as_bool(true) ||
      condition.child("NumberOfNewerVersions").text().as_int() > 0)
    return "";
  for (const char* never_met : {"DaysSinceNoncurrentTime", "NoncurrentTimeBefore",
                                "DaysSinceCustomTime", "CustomTimeBefore"})
    if (condition.child(never_met)) return "";
  const auto is_our_prefix = [&](std::string_view text) {
    return reaches_live_objects(text, prefix);
  };
  const auto is_our_suffix = [](std::string_view text) {
    return text.ends_with("lsg") || text.ends_with("lxt") || text.ends_with("lxv");
  };
  if (!gcs_condition_allows(condition, "MatchesPrefix", is_our_prefix) ||
      !gcs_condition_allows(condition, "MatchesSuffix", is_our_suffix))
    return "";
  return "deletes live objects" + lifecycle_time(condition, "Age", "CreatedBefore");
}

std::vector<std::string> harmful_rules(const pugi::xml_node& root, std::string_view prefix) {
  std::vector<std::string> found;
  std::size_t number = 0;
  for (const pugi::xml_node& rule : root.children("Rule")) {
    ++number;
    const std::string harm =
        rule.child("Action") ? harm_of_gcs_rule(rule, prefix) : harm_of_s3_rule(rule, prefix);
    if (harm.empty()) continue;
    const std::string_view id = rule.child_value("ID");
    found.push_back(id.empty() ? fmt::format("rule {} {}", number, harm)
                               : fmt::format("rule '{}' {}", id, harm));
  }
  return found;
}

}  // namespace

ServiceError parse_service_error(std::string_view xml) {
  pugi::xml_document document;
  return service_error(root_of(document, xml, "Error"));
}

ServiceError parse_sts_error(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "ErrorResponse");
  return root ? service_error(root.child("Error")) : parse_service_error(xml);  // Ceph's form.
}

Result<ObjectList> parse_object_list(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "ListBucketResult");
  if (!root) return not_a("ListBucketResult");
  const bool encoded = std::string_view(root.child_value("EncodingType")) == "url";
  ObjectList page;
  page.more = std::string_view(root.child_value("IsTruncated")) == "true";
  page.next_token = root.child_value("NextContinuationToken");
  for (const pugi::xml_node& contents : root.children("Contents")) {
    page.objects.push_back(TRY(object_of(contents, encoded)));
    page.etags.emplace_back(unquoted_etag(contents.child_value("ETag")));
  }
  return page;
}

Result<std::string> parse_upload_id(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "InitiateMultipartUploadResult");
  std::string id = root.child_value("UploadId");
  if (id.empty()) return not_a("InitiateMultipartUploadResult");
  return id;
}

Result<std::optional<std::string>> parse_completed_upload(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "CompleteMultipartUploadResult");
  if (root) return std::optional<std::string>(unquoted_etag(root.child_value("ETag")));
  if (document.child("Error")) return std::optional<std::string>();
  return not_a("CompleteMultipartUploadResult");
}

Result<std::vector<KeyError>> parse_delete_result(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "DeleteResult");
  if (!root) return not_a("DeleteResult");
  std::vector<KeyError> errors;
  for (const pugi::xml_node& error : root.children("Error")) {
    errors.push_back({error.child_value("Key"), clean(error.child_value("Code")),
                      clean(error.child_value("Message"))});
  }
  return errors;
}

Result<Credentials> parse_assumed_role(std::string_view xml) {
  constexpr const char* kRoot = "AssumeRoleResponse";
  pugi::xml_document document;
  pugi::xml_node result = root_of(document, xml, kRoot).child("AssumeRoleResult");
  if (!result)
    result = root_of(document, xml, "AssumeRoleWithWebIdentityResponse")
                 .child("AssumeRoleWithWebIdentityResult");
  const pugi::xml_node found = result.child("Credentials");
  Credentials credentials;
  credentials.access_key_id = found.child_value("AccessKeyId");
  credentials.secret_access_key = found.child_value("SecretAccessKey");
  credentials.session_token = found.child_value("SessionToken");
  credentials.expires_ns = parse_iso_time(found.child_value("Expiration"));
  if (credentials.access_key_id.empty() || credentials.secret_access_key.empty() ||
      credentials.session_token.empty() || !credentials.expires_ns) {
    return not_a(kRoot);
  }
  return credentials;
}

Result<bool> parse_versioning(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "VersioningConfiguration");
  if (!root) return not_a("VersioningConfiguration");
  const std::string_view status = root.child_value("Status");
  return status == "Enabled" || status == "Suspended";
}

Result<LifecycleRules> parse_lifecycle(std::string_view xml, std::string_view prefix) {
  pugi::xml_document document;
  const pugi::xml_node root = root_of(document, xml, "LifecycleConfiguration");
  if (!root) return not_a("LifecycleConfiguration");
  LifecycleRules rules{.harmful = harmful_rules(root, prefix)};
  for (const pugi::xml_node& rule : root.children("Rule")) {
    if (rule.child("Action")) add_gcs_rule(rule, prefix, rules);
    const pugi::xml_node filter = rule.child("Filter");
    // Of old rules it stands beside them. Filters by tag or size leave objects out.
    const std::string_view begin =
        filter ? filter.child_value("Prefix") : rule.child_value("Prefix");
    const bool is_for_all = !filter.first_child() || filter.child("Prefix");
    if (std::string_view(rule.child_value("Status")) != "Enabled" || !is_for_all ||
        !prefix.starts_with(begin))
      continue;
    // NewerNoncurrentVersions spares the latest old versions, and a segment has only one.
    const pugi::xml_node expiration = rule.child("NoncurrentVersionExpiration");
    rules.expires_old_versions |=
        !expiration.empty() && expiration.child("NewerNoncurrentVersions").text().as_int() == 0;
    rules.ends_lost_uploads |= !rule.child("AbortIncompleteMultipartUpload").empty();
  }
  return rules;
}

std::string delete_request(std::span<const std::string> keys) {
  std::string xml = "<Delete><Quiet>true</Quiet>";
  for (const std::string& key : keys) xml += "<Object><Key>" + escaped(key) + "</Key></Object>";
  return xml + "</Delete>";
}

std::string complete_request(std::span<const std::string> etags) {
  std::string xml = "<CompleteMultipartUpload>";
  for (std::size_t i = 0; i < etags.size(); ++i) {
    xml += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>\"{}\"</ETag></Part>", i + 1,
                       escaped(etags[i]));
  }
  return xml + "</CompleteMultipartUpload>";
}

std::string_view unquoted_etag(std::string_view etag) {
  if (etag.size() < 2 || !etag.starts_with('"') || !etag.ends_with('"')) return etag;
  return etag.substr(1, etag.size() - 2);
}

}  // namespace lynxdb::s3
