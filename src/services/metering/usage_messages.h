// What nodes tell each other about usage and quotas (docs/formats/usage.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/usage/history.h"
#include "ingest/usage/quotas.h"
#include "services/messages/messenger.h"

namespace lynxdb::metering {

// For the intervals that begin in [from_s, to_s).
struct GetUsage {
  static constexpr std::uint8_t kType = 21;
  struct Reply {
    std::vector<usage::Row> rows;

    std::string encode() const { return usage::encode_rows(rows); }
    static Result<Reply> decode(std::string_view bytes) {
      return Reply{TRY(usage::decode_rows(bytes))};
    }
  };

  std::int64_t from_s = 0;
  std::int64_t to_s = 0;

  std::string encode() const;
  static Result<GetUsage> decode(std::string_view bytes);
};

struct QuotaNews {
  static constexpr std::uint8_t kType = 22;
  using Reply = messages::Ack;

  usage::QuotaReport report;

  std::string encode() const;
  static Result<QuotaNews> decode(std::string_view bytes);
};

}  // namespace lynxdb::metering
