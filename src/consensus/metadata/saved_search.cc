#include "consensus/metadata/saved_search.h"

namespace lynxdb::metadata {

void put_saved_search(const SavedSearch& search, std::string& out) {
  // The record has no room for new members, and neither an id nor a dialect contains a space.
  std::string id = search.id;
  if (!search.dialect.empty() || !search.ownership.empty()) id += " " + search.dialect;
  if (!search.ownership.empty()) id += " " + search.ownership;
  base::put_string(id, out);
  for (const std::string* text :
       {&search.audience, &search.name, &search.query, &search.from, &search.to, &search.view})
    base::put_string(*text, out);
  base::put_fixed(search.created_ns, out);
  base::put_fixed(search.updated_ns, out);
}

SavedSearch read_saved_search(base::ByteReader& in) {
  SavedSearch search;
  for (std::string* text : {&search.id, &search.audience, &search.name, &search.query, &search.from,
                            &search.to, &search.view})
    *text = in.string();
  if (const std::size_t space = search.id.find(' '); space < search.id.size() - 1) {
    search.dialect = search.id.substr(space + 1);
    search.id.resize(space);
  }
  if (const std::size_t space = search.dialect.find(' '); space < search.dialect.size() - 1) {
    search.ownership = search.dialect.substr(space + 1);
    search.dialect.resize(space);
  }
  search.created_ns = in.fixed<std::int64_t>();
  search.updated_ns = in.fixed<std::int64_t>();
  return search;
}

}  // namespace lynxdb::metadata
