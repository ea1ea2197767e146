#include "services/queries/activity_messages.h"

#include <algorithm>

#include "platform/base/text.h"

namespace lynxdb::queries {

std::string ActivityLines::encode() const {
  std::string lines;
  for (const std::string& item : items) lines.append(item).push_back('\n');
  return lines;
}

Result<ActivityLines> ActivityLines::decode(std::string_view bytes) {
  ActivityLines lines;
  while (!bytes.empty()) lines.items.emplace_back(base::take_until(bytes, '\n'));
  return lines;
}

std::string GetActivity::encode() const {
  return messages::FixedFrame{viewer.sees_all, viewer.key_id, id, offset, limit}.encode();
}

Result<GetActivity> GetActivity::decode(std::string_view bytes) {
  const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
  return GetActivity{{frame.flag, frame.text}, frame.id, frame.first, frame.second};
}

std::string CancelActivity::encode() const {
  return messages::FixedFrame{viewer.sees_all, viewer.key_id, id}.encode();
}

Result<CancelActivity> CancelActivity::decode(std::string_view bytes) {
  const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
  return CancelActivity{{frame.flag, frame.text}, frame.id};
}

}  // namespace lynxdb::queries
