#include "services/messages/fixed_frame.h"

#include "platform/base/bytes.h"

namespace lynxdb::messages {

std::string FixedFrame::encode() const {
  std::string out(1, static_cast<char>(flag));
  base::put_string(text, out);
  base::put_string(id, out);
  base::put_varint(first, out);
  base::put_varint(second, out);
  return out;
}

Result<FixedFrame> FixedFrame::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  FixedFrame frame{in.fixed<std::uint8_t>() == 1, std::string(in.string()),
                   std::string(in.string()), in.varint(), in.varint()};
  if (in.failed() || in.remaining() > 0)
    return Error{ErrorCode::kCorruption, "malformed request from another node"};
  return frame;
}

}  // namespace lynxdb::messages
