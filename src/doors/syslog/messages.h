// A syslog message as a record. Its header is read by the parser that reads files, so both give the
// same fields.
#pragma once

#include <string>
#include <string_view>

#include "ingest/records.h"

namespace lynxdb::doors::syslog {

// Of one sender. Belongs to one thread.
class Messages {
 public:
  // `peer`: its address.
  explicit Messages(std::string_view peer);

  // One frame or datagram, which may hold line breaks. Nothing is added for a blank one.
  void add(std::string_view text, bool is_cut, ingest::Records& records) const;

 private:
  std::string peer_;
  std::string fields_;
};

}  // namespace lynxdb::doors::syslog
