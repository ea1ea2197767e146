#include "services/alerts/former_names.h"

#include "services/alerts/codec.h"

namespace lynxdb::alerts {
namespace {

constexpr std::uint64_t kFormerNamesVersion = 1;

}  // namespace

static void fields(auto& io, RecordOf<FormerName> auto& former) {
  io(former.name, former.until_ns);
}

std::string encode_former_names(const std::vector<FormerName>& names) {
  FieldWriter writer;
  writer(kFormerNamesVersion, names);
  return writer.out;
}

std::vector<FormerName> decode_former_names(std::string_view bytes) {
  FieldReader reader{base::ByteReader(bytes)};
  std::uint64_t version = 0;
  std::vector<FormerName> names;
  reader(version, names);
  if (reader.in.failed() || version != kFormerNamesVersion) return {};
  return names;
}

}  // namespace lynxdb::alerts
