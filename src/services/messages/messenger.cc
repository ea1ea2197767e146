#include "services/messages/messenger.h"

#include "platform/base/check.h"

namespace lynxdb::messages {

void Messenger::add(std::uint8_t type, BytesHandler handler) {
  const bool is_new_type = handlers_.emplace(type, std::move(handler)).second;
  LYNXDB_CHECK(is_new_type);
}

Result<std::string> Messenger::receive(std::string_view bytes) const {
  const auto found =
      bytes.empty() ? handlers_.end() : handlers_.find(static_cast<std::uint8_t>(bytes.front()));
  if (found == handlers_.end())
    return Error{ErrorCode::kCorruption, "unknown request from another node",
                 "check that all nodes run the same version"};
  return found->second(bytes.substr(1));
}

}  // namespace lynxdb::messages
