#include "ingest/protocols/otlp/answers.h"

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include "data/event/json_writer.h"
#include "data/event/parse/json_reader.h"

namespace lynxdb::protocols::otlp {
namespace {

constexpr int kInvalidArgument = 3;
constexpr int kPermissionDenied = 7;
constexpr int kResourceExhausted = 8;
constexpr int kUnavailable = 14;
constexpr int kUnauthenticated = 16;

// A google.protobuf.Any that holds a google.rpc.RetryInfo.
std::string retry_info(std::chrono::seconds delay) {
  std::string duration;
  protozero::pbf_writer(duration).add_int64(1, delay.count());
  std::string info;
  protozero::pbf_writer(info).add_message(1, duration);
  std::string any;
  protozero::pbf_writer writer(any);
  writer.add_string(1, "type.googleapis.com/google.rpc.RetryInfo");
  writer.add_bytes(2, info);
  return any;
}

std::string why_refused(const ingest::RecordsOutcome& outcome) {
  if (!outcome.first_refused) return {};
  return event::with_valid_utf8("log record " + std::to_string(outcome.first_refused->number + 1) +
                                ": " + outcome.first_refused->message);
}

}  // namespace

std::string export_response(const ingest::RecordsOutcome& outcome, Encoding encoding) {
  if (outcome.refused == 0) return encoding == Encoding::kJson ? "{}" : "";
  std::string out;
  if (encoding == Encoding::kJson) {
    event::JsonWriter json(out);
    json.begin_object().name("partialSuccess").begin_object();
    json.member("rejectedLogRecords", std::to_string(outcome.refused));
    json.member("errorMessage", why_refused(outcome)).end_object().end_object();
    return out;
  }
  std::string partial;
  protozero::pbf_writer writer(partial);
  writer.add_uint64(1, outcome.refused);
  writer.add_string(2, why_refused(outcome));
  protozero::pbf_writer(out).add_message(1, partial);
  return out;
}

int http_status(int status) {
  if (status >= 500 || status == 408) return 503;
  return status == 422 ? 400 : status;
}

int grpc_code(int status) {
  switch (http_status(status)) {
    case 401:
      return kUnauthenticated;
    case 403:
      return kPermissionDenied;
    case 413:
      return kResourceExhausted;
    case 429:
    case 503:
      return kUnavailable;
    default:
      return kInvalidArgument;
  }
}

std::string rpc_status(int status, std::string_view message, std::chrono::seconds retry_after,
                       Encoding encoding) {
  const int code = grpc_code(status);
  std::string out;
  if (encoding == Encoding::kJson) {
    event::JsonWriter json(out);
    json.begin_object().member("code", code).member("message", message).end_object();
    return out;
  }
  protozero::pbf_writer writer(out);
  writer.add_int32(1, code);
  writer.add_string(2, event::with_valid_utf8(message));
  if (code == kUnavailable) writer.add_message(3, retry_info(retry_after));
  return out;
}

std::string message_of_rpc_status(std::string_view protobuf) {
  try {
    protozero::pbf_reader reader(protobuf.data(), protobuf.size());
    return reader.next(2, protozero::pbf_wire_type::length_delimited) ? reader.get_string() : "";
  } catch (const protozero::exception&) {
    return {};
  }
}

}  // namespace lynxdb::protocols::otlp
