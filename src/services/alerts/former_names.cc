#include "services/alerts/former_names.h"

#include "former_names.pb.h"

namespace lynxdb::alerts {

std::string encode_former_names(const std::vector<FormerName>& names) {
  stored::FormerNames all;
  for (const FormerName& former : names) {
    stored::FormerNames::Name& entry = *all.add_names();
    entry.set_name(former.name);
    entry.set_until_ns(former.until_ns);
  }
  return all.SerializeAsString();
}

std::vector<FormerName> decode_former_names(std::string_view bytes) {
  std::vector<FormerName> names;
  if (stored::FormerNames all; all.ParseFromString(std::string(bytes)))
    for (const auto& entry : all.names()) names.push_back({entry.name(), entry.until_ns()});
  return names;
}

}  // namespace lynxdb::alerts
