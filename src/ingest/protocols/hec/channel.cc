#include "ingest/protocols/hec/channel.h"

#include "data/event/json_writer.h"
#include "ingest/protocols/json_values.h"
#include "platform/base/hash.h"
#include "platform/base/hex.h"
#include "platform/base/numbers.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::hec {
namespace {

// id := 1  serial:32  checksum:20. Nodes of other versions check it: it must not change.
constexpr unsigned kChecksumBits = 20;
constexpr std::uint64_t kMark = std::uint64_t{1} << (32 + kChecksumBits);

Error no_question() {
  return {ErrorCode::kParse, "the body is not a list of ids", R"(send {"acks":[ID, ...]})"};
}

}  // namespace

std::optional<std::string> channel_named(std::string_view text) {
  constexpr std::string_view kForm = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  if (text.starts_with('{') && text.ends_with('}')) text = text.substr(1, text.size() - 2);
  if (text.size() != kForm.size()) return std::nullopt;
  for (std::size_t i = 0; i < kForm.size(); ++i)
    if (kForm[i] == '-' ? text[i] != '-' : !base::is_hex_digit(text[i])) return std::nullopt;
  return base::lower_case(text);
}

std::uint64_t Acks::id_of(std::string_view channel, std::uint32_t serial) const {
  const std::uint64_t whose =
      std::uint64_t{base::fnv32a(installation_)} << 32U | base::fnv32a(channel);
  const std::uint64_t checksum = base::mix64(base::mix64(whose) ^ serial) >> (64 - kChecksumBits);
  return kMark | std::uint64_t{serial} << kChecksumBits | checksum;
}

std::uint64_t Acks::give(std::string_view channel) { return id_of(channel, next_serial_++); }

bool Acks::was_given(std::string_view channel, std::uint64_t id) const {
  return id == id_of(channel, static_cast<std::uint32_t>(id >> kChecksumBits));
}

Result<std::string> Acks::answer(std::string_view channel, std::string_view question) const {
  const auto [list] = input::pick(JsonValues(question).next(), {"acks"});
  if (!list.starts_with('[')) return no_question();
  std::string json;
  event::JsonWriter out(json);
  out.begin_object().name("acks").begin_object();
  JsonValues ids(list);
  for (std::string_view digits = ids.next(); !digits.empty(); digits = ids.next()) {
    std::uint64_t id = 0;
    if (!base::read_number(digits, id)) return no_question();
    out.member(digits, was_given(channel, id));
  }
  out.end_object().end_object();
  return json;
}

}  // namespace lynxdb::protocols::hec
