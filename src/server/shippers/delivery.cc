#include "server/shippers/delivery.h"

#include <algorithm>
#include <utility>

#include "data/event/json_object.h"
#include "platform/base/text.h"
#include "server/doors/firehose.h"
#include "server/http/errors.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

shippers::Identity sender_of(const Request& request, std::string_view protocol) {
  return shippers::identify(
      request.is_grpc ? "otlp-grpc" : protocol, request.client, request.headers.get("User-Agent"),
      request.caller == nullptr ? nullptr : request.caller->presented_key().get());
}

// For protocols that word an error themselves: the texts of a JSON body, or else the body.
ApiError error_in_body(const Response& response) {
  std::string message;
  if (const auto members = event::read_json_object(response.body, event::RepeatedMember::kLastWins))
    for (const event::JsonMember& member : *members)
      if (member.value.type() == event::Type::kString)
        message.append(message.empty() ? "" : ": ").append(member.value.as_string());
  return {.status = response.status, .message = message.empty() ? response.body : message};
}

std::string_view remedy_for(const Request& request, const ApiError& error) {
  if (error.status != 401) return error.suggestion;
  if (request.headers.get("Authorization").find("${") != std::string_view::npos)
    return "the shipper sent an unexpanded ${VARIABLE} as its key; enable variable expansion, or "
           "configure the key itself";
  return "";  // The response's advice is for people at a terminal.
}

shippers::Cause cause_of_response(const ApiError& error) {
  if (error.code == "TLS_FAILED") return shippers::Cause::kTls;
  if (error.code == "RATE_LIMITED") return shippers::Cause::kRateLimited;
  switch (error.status) {
    case 401:
      return shippers::Cause::kAuthentication;
    case 403:
      return shippers::Cause::kForbidden;
    case 404:
    case 405:
      return shippers::Cause::kUnknownPath;
    case 408:
      return shippers::Cause::kInterrupted;
    case 413:
      return shippers::Cause::kTooLarge;
    case 415:
      return shippers::Cause::kUnsupported;
    case 429:
      return shippers::Cause::kOverloaded;
    default:
      return error.status >= 500 ? shippers::Cause::kUnavailable : shippers::Cause::kMalformed;
  }
}

shippers::Failure whole_request(const Request& request, const ApiError& error) {
  return {.cause = cause_of_response(error),
          .message = error.message,
          .remedy = remedy_for(request, error),
          .is_whole_request = true};
}

// Some services take their credentials in the path, so long segments are left out.
std::string without_secrets(std::string_view path) {
  constexpr std::size_t kSegmentBytesMax = 16;
  std::string shown;
  while (!path.empty()) {
    const std::string_view segment = path.substr(0, path.find('/', 1));
    shown += segment.size() > kSegmentBytesMax ? "/***" : segment;
    path.remove_prefix(segment.size());
  }
  return shown;
}

bool mishandles_rejections(std::string_view protocol, const Request& request) {
  constexpr std::pair<std::string_view, std::string_view> kSenders[] = {
      // These repeat the whole request. Go's client is Docker's driver.
      {"elasticsearch", kFluentBit},
      {"http", kFluentBit},
      {"datadog", kFluentBit},
      {"splunk-hec", "Go-http-client"},
      {"splunk-hec", "syslog-ng"},
      {"splunk-hec", "Amazon Kinesis"},
      {"firehose", ""},
      {"journald", ""},
      // It splits a batch into requests, and drops the unsent ones after an error.
      {"splunk-hec", "OpenTelemetry Collector"}};
  return std::ranges::any_of(kSenders, [&](const auto& sender) {
    return protocol == sender.first && is_from(request, sender.second);
  });
}

void begin_delivery(const std::shared_ptr<shippers::Registry>& registry, Request& head,
                    const Route* route) {
  if (route != nullptr) {
    const std::string_view protocol = protocol_of(*route);
    if (!protocol.empty())
      head.delivery = std::make_shared<Delivery>(registry, sender_of(head, protocol), head);
  } else if (head.method == Method::kPost || head.method == Method::kPut) {
    const std::string message =
        "no route for " + head.method_text + " " + without_secrets(head.path);
    registry->add_failure(
        sender_of(head, "http"),
        {.cause = shippers::Cause::kUnknownPath, .message = message, .is_whole_request = true});
  }
}

}  // namespace

Delivery::Delivery(std::shared_ptr<shippers::Registry> registry, shippers::Identity shipper,
                   const Request& head)
    : registry_(std::move(registry)),
      shipper_(std::move(shipper)),
      hides_rejections_(mishandles_rejections(shipper_.protocol, head)),
      index_(head.headers.find("X-Index").value_or(head.query.get("index"))) {}

Delivery::~Delivery() {
  if (has_outcome_) return;
  registry_->add_failure(shipper_,
                         {.cause = shippers::Cause::kInterrupted,
                          .message = "the request ended before its body was read completely",
                          .is_whole_request = true});
}

// Only the first event's labels are sampled: looking at every row would slow down ingest.
void Delivery::on_parsed(const event::EventBatch& batch) {
  on_processed(batch);
  const base::MutexLock lock(mutex_);
  pending_events_ += batch.rows();
}

void Delivery::on_processed(const event::EventBatch& batch) {
  const base::MutexLock lock(mutex_);
  index_ = batch.cell(event::kIndex, 0).string_or("");
  if (index_.empty()) index_ = "main";
  source_ = batch.cell(event::kSource, 0).string_or("");
}

void Delivery::on_accepted(std::uint64_t events) {
  const base::MutexLock lock(mutex_);
  has_outcome_ = true;
  is_refused_ = false;
  pending_events_ = 0;
  registry_->add_accepted(shipper_, events, index_, source_);
}

void Delivery::on_events_refused(ingest::Reason reason, std::uint64_t events,
                                 std::string_view example, std::string_view index) {
  const base::MutexLock lock(mutex_);
  has_outcome_ = has_refused_events_ = true;
  registry_->add_failure(shipper_, {.cause = shippers::cause_of(reason),
                                    .message = example,
                                    .events = events,
                                    .is_unreported = hides_rejections_,
                                    .index = index.empty() ? index_ : index});
  if (hides_rejections_)
    registry_->warn(shipper_, "rejected " + std::to_string(events) +
                                  (events == 1 ? " event: " : " events: ") + std::string(example));
}

void Delivery::on_request_refused(const ingest::Refusal& refusal) {
  const base::MutexLock lock(mutex_);
  const std::uint64_t events = std::exchange(pending_events_, 0);
  has_outcome_ = true;
  if (std::exchange(is_refused_, true)) return;  // The server's own retry of an upload.
  registry_->add_failure(shipper_, {.cause = shippers::cause_of(refusal.reason),
                                    .message = refusal.error.message,
                                    .remedy = refusal.error.suggestion,
                                    .events = events,
                                    .is_whole_request = true,
                                    .is_unreported = hides_rejections_ &&
                                                     refusal.reason == ingest::Reason::kIndexLimit,
                                    .index = index_});
}

void Delivery::on_response(const Request& request, const Response& response) {
  const base::MutexLock lock(mutex_);
  has_outcome_ = true;
  if (is_refused_ || (response.status < 400 && response.error == nullptr)) return;
  // A 409 says that the document is already stored.
  if (response.status == 409) return;
  if (has_refused_events_ && (response.status == 400 || response.status == 413)) return;
  const ApiError error = response.error != nullptr ? *response.error : error_in_body(response);
  is_refused_ = true;
  registry_->add_failure(shipper_, whole_request(request, error));
}

void Delivery::warn_of_ignored_pipeline() {
  registry_->add_warning(shipper_,
                         "Elasticsearch ingest pipelines are accepted but not run, so they add no "
                         "fields; define a LynxDB pipeline with lynxdb apply");
}

bool is_from(const Request& request, std::string_view agent) {
  return base::equal_ignoring_case(request.headers.get("User-Agent").substr(0, agent.size()),
                                   agent);
}

bool hides_rejections(const Request& request) {
  return request.delivery != nullptr && request.delivery->hides_rejections();
}

std::string_view protocol_of(const Route& route) {
  constexpr std::pair<std::string_view, std::string_view> kByPathPart[] = {
      {"/v1/logs", "otlp-http"}, {"/loki/", "loki"},      {"/services/collector", "splunk-hec"},
      {"/hec", "splunk-hec"},    {"/upload", "journald"}, {"/api/v2/logs", "datadog"},
      {"/v1/input", "datadog"},  {"/validate", "datadog"}};
  if (route.pattern == kFirehosePath) return "firehose";
  const bool is_ingest = route.needs == auth::Permission::kIngest;
  if (route.refusal == nullptr) return is_ingest ? "http" : "";
  // With a bad key, Elasticsearch clients never get past their opening requests.
  if (!is_ingest && route.needs != auth::Permission::kAnyKey) return "";
  for (const auto& [part, protocol] : kByPathPart)
    if (route.pattern.find(part) != std::string::npos) return protocol;
  return "elasticsearch";
}

Front::Tracker track_deliveries(const std::shared_ptr<shippers::Registry>& registry) {
  return {.begin = [registry](Request& head,
                              const Route* route) { begin_delivery(registry, head, route); },
          .end = [](const Request& request,
                    const Response& response) { request.delivery->on_response(request, response); },
          .refuse =
              [registry](const Request& request, const ApiError& error) {
                registry->add_failure(sender_of(request, "http"), whole_request(request, error));
              }};
}

}  // namespace lynxdb::server
