// The form in which messages are queued and encoded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "services/notify/message.h"

namespace lynxdb::notify {

// All text becomes valid UTF-8 of bounded length, and defaults are filled in. Labels that differed
// still differ. Links that are not HTTP URLs are dropped.
Message normalized(Message message, std::int64_t now_ns);

// Roughly the memory that it takes.
std::size_t size_bytes(const Message& message);

// The same for an alert when it fires and when it resolves. The label `_fingerprint` overrides it,
// for alerts whose other labels were redacted in between.
std::string identity(const Message& message, const Alert& alert);

// The value of a label or an annotation, or "".
std::string_view value_of(const Labels& labels, const std::string& name);

}  // namespace lynxdb::notify
