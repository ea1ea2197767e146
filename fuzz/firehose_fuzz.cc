// Any bytes as a Firehose request, a record or the common attributes: what is read can be stored.
#include <absl/strings/escaping.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "ingest/protocols/firehose/request.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  namespace firehose = protocols::firehose;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  // A fuzzer would never get past gzip's checksum, so this only removes the magic number.
  firehose::RequestOptions options{.gunzip = [](std::string_view packed, std::size_t) {
    return Result<std::string>(std::string(packed.substr(3)));
  }};
  const std::string wrapped =
      R"({"records":[{"data":")" + absl::Base64Escape({text.data(), size}) + "\"}]}";
  ingest::Records records({});
  (void)firehose::looks_like_request(text);
  (void)firehose::request_id_of(text);
  (void)firehose::read_request(text, options, records);
  LYNXDB_CHECK(firehose::read_request(wrapped, options, records).has_value());
  options.common_attributes = text;
  (void)firehose::read_request(R"({"records":[{"data":"YQ=="}]})", options, records);
  std::size_t number = 0;
  for (const ingest::Document& document : records.documents())
    // The parser refuses JSON that is over 1024 levels deep.
    if (!records.is_refused(number++))
      LYNXDB_CHECK(!ingest::parse_documents({&document, 1}, {}).rows.empty() || size > 2000);
  return 0;
}
