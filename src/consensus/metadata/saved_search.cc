#include "consensus/metadata/saved_search.h"

#include <array>
#include <utility>

#include "platform/base/field_codec.h"
#include "platform/base/yaml_text.h"
#include "search_attributes.pb.h"

namespace lynxdb::metadata {

std::string search_document(const SavedSearch& search) {
  const std::array<std::pair<std::string_view, std::string_view>, 6> members = {
      {{kSavedSearchKind, search.name},
       {"query", search.query},
       {"from", search.from},
       {"to", search.to},
       {"display", search.view},
       {"dialect", search.dialect}}};
  std::string text;
  for (const auto& [key, value] : members)
    if (!value.empty()) text += base::yaml_member("", key, value);
  return text;
}

std::string encode_search_attributes(const SavedSearch& search) {
  stored::SearchAttributes attributes;
  attributes.set_id(search.id);
  attributes.set_created_ns(search.created_ns);
  attributes.set_updated_ns(search.updated_ns);
  return attributes.SerializeAsString();
}

Result<SavedSearch> decode_search_attributes(std::string_view bytes) {
  stored::SearchAttributes attributes;
  if (!attributes.ParseFromString(std::string(bytes)) || attributes.id().empty())
    return Error{ErrorCode::kCorruption, "its id is missing or damaged"};
  return SavedSearch{.id = attributes.id(),
                     .created_ns = attributes.created_ns(),
                     .updated_ns = attributes.updated_ns()};
}

void put_saved_search(const SavedSearch& search, std::string& out) {
  // The record has no room for new members, and neither an id nor a dialect contains a space.
  std::string id = search.id;
  if (!search.dialect.empty() || !search.ownership.empty()) id += " " + search.dialect;
  if (!search.ownership.empty()) id += " " + search.ownership;
  base::FieldWriter write{out};
  write(id, search.audience, search.name, search.query, search.from, search.to, search.view);
  write.fixed(search.created_ns, search.updated_ns);
}

SavedSearch read_saved_search(base::ByteReader& in) {
  SavedSearch search;
  base::FieldReader read{in};
  read(search.id, search.audience, search.name, search.query, search.from, search.to, search.view);
  read.fixed(search.created_ns, search.updated_ns);
  if (const std::size_t space = search.id.find(' '); space < search.id.size() - 1) {
    search.dialect = search.id.substr(space + 1);
    search.id.resize(space);
  }
  if (const std::size_t space = search.dialect.find(' '); space < search.dialect.size() - 1) {
    search.ownership = search.dialect.substr(space + 1);
    search.dialect.resize(space);
  }
  return search;
}

}  // namespace lynxdb::metadata
