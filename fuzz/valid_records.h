// What every door promises of its records, whatever it was sent.
#pragma once

#include "data/event/parse/json_reader.h"
#include "ingest/core/records.h"
#include "platform/base/check.h"

inline void check_valid_records(const lynxdb::ingest::Records& records) {
  std::size_t number = 0;
  for (const lynxdb::ingest::Document& document : records.documents()) {
    if (records.is_refused(number++)) continue;
    lynxdb::event::JsonReader reader(document.json);
    LYNXDB_CHECK(reader.skip_value() && reader.at_end());
  }
}
