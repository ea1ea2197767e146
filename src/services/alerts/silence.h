// A silence mutes the messages of matching alerts. Their rules keep running.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "services/alerts/rule.h"

namespace lynxdb::alerts {

inline constexpr std::string_view kSilenceKind = "_alert_silence";

struct Silence {
  std::string id{};
  std::string audience{};  // Empty: it applies to the rules of all audiences.
  std::string rule{};      // * stands for any text.
  std::string group{};     // Empty: any.
  Labels labels{};
  std::int64_t starts_ns = 0;
  std::int64_t ends_ns = 0;
  std::string comment{};
  std::string created_by{};
  std::string reads{};  // Of its rules when it was made. Stored in its record's ownership.

  bool covers(std::string_view rule_audience, const Rule& candidate) const;
  bool matches(const Labels& alert_labels) const;
};

std::string encode_silence(const Silence& silence);
// Any bytes. Errors: kCorruption.
Result<Silence> decode_silence(std::string_view bytes);

}  // namespace lynxdb::alerts
