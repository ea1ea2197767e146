#include "services/metering/usage_messages.h"

#include "services/messages/fixed_frame.h"

namespace lynxdb::metering {

std::string GetUsage::encode() const {
  return messages::FixedFrame{.first = static_cast<std::uint64_t>(from_s),
                              .second = static_cast<std::uint64_t>(to_s)}
      .encode();
}

Result<GetUsage> GetUsage::decode(std::string_view bytes) {
  const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
  return GetUsage{static_cast<std::int64_t>(frame.first), static_cast<std::int64_t>(frame.second)};
}

std::string QuotaNews::encode() const {
  return messages::FixedFrame{.text = report.encode()}.encode();
}

Result<QuotaNews> QuotaNews::decode(std::string_view bytes) {
  const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
  return QuotaNews{TRY(usage::QuotaReport::decode(frame.text))};
}

}  // namespace lynxdb::metering
