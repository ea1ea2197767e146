// Syslog lines (docs/guide/ingest.md, "Syslog"):
//
//   <PRI>1 TIME HOST APP PROCID MSGID SD MSG       RFC 5424
//   <PRI>Mon DD hh:mm:ss HOST TAG[PID]: MSG        RFC 3164; TIME may also be ISO 8601
//   <PRI>N: HOST: TIME: %TAG: MSG                  Cisco's routers and switches; HOST may lack
//   Mon DD hh:mm:ss HOST TAG[PID]: MSG             without PRI, as files hold it; TIME may be ISO
//                                                  8601 with a zone
#pragma once

#include <optional>
#include <string_view>

#include "data/event/parse/batch_assembler.h"
#include "data/event/parse/wrapper.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// Adds the header's fields to the row that was begun. MSG is the event that the header wraps.
// Nullopt (and no fields) when the line is of another format.
class SyslogReader {
 public:
  SyslogReader(BatchAssembler& assembler, const TimestampDefaults& defaults)
      : assembler_(assembler), defaults_(defaults) {}

  std::optional<Wrapper> add_with_pri(std::string_view line);
  std::optional<Wrapper> add_without_pri(std::string_view line);
  // `<PRI>MSG` or `<PRI>TAG: MSG`, as libraries send it: for lines that add_with_pri() refused.
  std::optional<Wrapper> add_bare_pri(std::string_view line);

  // What add_with_pri() would take for the time of the line.
  static std::optional<std::int64_t> time_of(std::string_view line,
                                             const TimestampDefaults& defaults);

  // Borrowed from the line.
  struct Header {
    std::optional<std::int64_t> priority;
    std::optional<std::int64_t> time_ns;  // Absent: `-`.
    std::string_view host;
    std::string_view app_name;
    std::string_view procid;
    std::string_view msgid;
    std::string_view structured_data;
    std::string_view message;
  };
  // With a PRI or without.
  static std::optional<Header> header_of(std::string_view line, const TimestampDefaults& defaults);

 private:
  static bool scan_with_pri(std::string_view text, const TimestampDefaults& defaults,
                            Header& header);
  static bool scan_rfc5424(std::string_view text, const TimestampDefaults& defaults,
                           Header& header);
  static bool scan_rfc3164(std::string_view text, bool has_pri, const TimestampDefaults& defaults,
                           Header& header);
  static bool scan_cisco(std::string_view text, const TimestampDefaults& defaults, Header& header);
  Wrapper add(const Header& header);
  void set_header(const Header& header);
  void set_structured_data(std::string_view data);

  BatchAssembler& assembler_;
  const TimestampDefaults& defaults_;
};

}  // namespace lynxdb::event
