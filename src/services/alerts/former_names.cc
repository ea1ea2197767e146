#include "services/alerts/former_names.h"

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

namespace lynxdb::alerts {
namespace {

constexpr protozero::pbf_tag_type kFormerNamesField = 1;
constexpr protozero::pbf_tag_type kFormerNameField = 1;
constexpr protozero::pbf_tag_type kFormerUntilField = 2;

FormerName read_former_name(protozero::pbf_reader in) {
  using protozero::pbf_wire_type;
  using protozero::tag_and_type;
  FormerName former;
  while (in.next()) {
    if (in.tag_and_type() == tag_and_type(kFormerNameField, pbf_wire_type::length_delimited))
      former.name = in.get_string();
    else if (in.tag_and_type() == tag_and_type(kFormerUntilField, pbf_wire_type::fixed64))
      former.until_ns = in.get_sfixed64();
    else
      in.skip();
  }
  return former;
}

}  // namespace

std::string encode_former_names(const std::vector<FormerName>& names) {
  std::string bytes;
  protozero::pbf_writer out(bytes);
  for (const FormerName& former : names) {
    protozero::pbf_writer entry(out, kFormerNamesField);
    entry.add_string(kFormerNameField, former.name);
    entry.add_sfixed64(kFormerUntilField, former.until_ns);
  }
  return bytes;
}

std::vector<FormerName> decode_former_names(std::string_view bytes) {
  std::vector<FormerName> names;
  try {
    protozero::pbf_reader in(bytes.data(), bytes.size());
    while (in.next(kFormerNamesField, protozero::pbf_wire_type::length_delimited))
      names.push_back(read_former_name(in.get_message()));
  } catch (const protozero::exception&) {
    names.clear();
  }
  return names;
}

}  // namespace lynxdb::alerts
