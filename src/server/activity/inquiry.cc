#include "server/activity/inquiry.h"

#include "platform/base/bytes.h"

namespace lynxdb::server {

std::string encode(const Inquiry& inquiry) {
  std::string out = {static_cast<char>(inquiry.verb), static_cast<char>(inquiry.sees_all)};
  base::put_string(inquiry.owner, out);
  base::put_string(inquiry.id, out);
  base::put_varint(inquiry.offset, out);
  base::put_varint(inquiry.limit, out);
  return out;
}

Result<Inquiry> decode_inquiry(std::string_view bytes) {
  base::ByteReader in(bytes);
  Inquiry inquiry{static_cast<Inquiry::Verb>(in.fixed<std::uint8_t>()),
                  in.fixed<std::uint8_t>() == 1,
                  std::string(in.string()),
                  std::string(in.string()),
                  in.varint(),
                  in.varint()};
  const bool is_data_control =
      inquiry.verb >= Inquiry::Verb::kPipelines && inquiry.verb <= Inquiry::Verb::kKeyQueries;
  if (is_data_control && !in.failed() && in.remaining() == 0) return inquiry;
  if (in.failed() || in.remaining() > 0 || inquiry.verb < Inquiry::Verb::kListRunning ||
      (inquiry.verb > Inquiry::Verb::kDeletes && inquiry.verb != Inquiry::Verb::kAlerts &&
       inquiry.verb != Inquiry::Verb::kReceivers))
    return Error{ErrorCode::kCorruption, "malformed request from another node"};
  return inquiry;
}

}  // namespace lynxdb::server
