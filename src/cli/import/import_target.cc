#include "cli/import/import_target.h"

#include <fmt/format.h>

#include <utility>

#include "cli/import/store_answers.h"
#include "platform/client/address.h"
#include "platform/client/gzip.h"
#include "platform/retention/period.h"
#include "platform/retention/rules.h"

namespace lynxdb::cli {
namespace {

// Why events were rejected from a push or bulk request that was otherwise stored; else empty.
std::string rejection_in(const client::Response& response, bool is_push) {
  // Loki's protocol reports rejected entries with 400, in plain text.
  if (is_push && response.status == 400 && response.header("x-lynxdb-error").empty() &&
      response.header("content-type").starts_with("text/plain"))
    return response.body.substr(0, response.body.find('\n'));
  const auto items = answers::elements(answers::at(response.body, {"items"}));
  if (!response.ok() || items.empty()) return {};
  return fmt::format("the server rejected documents ({}): {}", items.size(),
                     answers::text(answers::at(items.front(), {"index", "error", "reason"})));
}

}  // namespace

ImportTarget::ImportTarget(Options options)
    : options_(std::move(options)), client_(options_.client) {}

Result<client::Response> ImportTarget::send(client::Request request) {
  request.total_max = std::chrono::minutes(5);
  Result<client::Response> response = client_.send(request);
  if (!response.has_value() || !response->ok()) client_.pass_on();
  return response;
}

Result<std::chrono::seconds> ImportTarget::retention() {
  const Result<std::string> status = answers::body_of(send({.path = "/api/v1/status"}));
  if (status.has_value()) {
    const auto rules = answers::text(answers::at(*status, {"data", "retention", "configured"}));
    if (!rules.empty()) return TRY(retention::parse_rules(rules)).period_of(options_.index);
  } else if (status.error().code != ErrorCode::kForbidden) {
    return status.error();
  }
  const std::string list = TRY(answers::body_of(send({.path = "/api/v1/indexes"})));
  for (const std::string_view index : answers::elements(answers::at(list, {"data", "indexes"})))
    if (answers::text(answers::at(index, {"name"})) == options_.index)
      return retention::parse_period(answers::text(answers::at(index, {"retention"})));
  options_.warn("this key cannot see the retention of a new index; make sure it covers the range");
  return std::chrono::seconds(0);
}

Result<std::uint64_t> ImportTarget::count(const std::string& filter, Period period) {
  const std::string query =
      fmt::format("FROM {} {} | stats count", answers::quote(options_.index), filter);
  const std::string request = fmt::format(
      R"({{"q":{},"from":"{}","to":"{}","dialect":"lynxdb","partial_results":false}})",
      answers::quote(query), answers::iso_time(period.from_ns), answers::iso_time(period.to_ns));
  const std::string rows =
      TRY(answers::body_of(send({.method = "POST",
                                 .path = "/api/v1/query/stream",
                                 .headers = {{"Content-Type", "application/json"}},
                                 .body = request})));
  if (const auto why = answers::at(rows, {"__error", "message"}); !why.empty())
    return Error{ErrorCode::kUnavailable, "cannot count the events: " + answers::text(why)};
  return static_cast<std::uint64_t>(TRY(answers::natural(answers::at(rows, {"count"}))));
}

Result<std::uint64_t> ImportTarget::count_imported(Period period) {
  return count("| where _sourcetype=" + answers::quote(options_.sourcetype), period);
}

Result<std::uint64_t> ImportTarget::count_all(Period period) { return count("", period); }

std::optional<FollowDelivery::Failure> ImportTarget::attempt(const LogStore& store,
                                                             const follow::Batch& batch) {
  std::string body;
  client::Request request = store.ingest_request(batch.text, body);
  request.headers.insert(request.headers.end(), batch.labels.begin(), batch.labels.end());
  request.headers.emplace_back("X-LynxDB-Batch-Id", batch.id);
  if (!client::is_loopback(client_.server())) {
    request.body = body = client::gzip(body);
    request.headers.emplace_back("Content-Encoding", "gzip");
  }
  const bool is_push = request.path.starts_with("/loki/");
  const Result<client::Response> response = send(std::move(request));
  if (!response.has_value()) return FollowDelivery::Failure{.reason = response.error().message};
  const std::string rejection = rejection_in(*response, is_push);
  if (!rejection.empty() && ++warnings_ <= 10) options_.warn(rejection);
  if (response->ok() || !rejection.empty()) return std::nullopt;
  std::string reason = client::read_server_error(*response).message;
  if (response->status == 413) reason += "; raise ingest.max_body_size or the proxy's limit";
  return FollowDelivery::Failure{
      .reason = std::move(reason),
      .retry_after = client::parse_retry_after(response->header("retry-after")),
      .status = response->status};
}

}  // namespace lynxdb::cli
