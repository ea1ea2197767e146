#include "ingest/protocols/hec/answer.h"

#include <fmt/format.h>

#include <string_view>

#include "data/event/json_writer.h"

namespace lynxdb::protocols::hec {
namespace {

struct Wording {
  Code code;
  int status;
  std::string_view text;
};

constexpr Wording kWordings[] = {
    {Code::kSuccess, 200, "Success"},
    {Code::kTokenRequired, 401, "Token is required"},
    {Code::kInvalidAuthorization, 401, "Invalid authorization"},
    {Code::kInvalidToken, 403, "Invalid token"},
    {Code::kNoData, 400, "No data"},
    {Code::kInvalidFormat, 400, "Invalid data format"},
    {Code::kIncorrectIndex, 400, "Incorrect index"},
    {Code::kBusy, 503, "Server is busy"},
    {Code::kChannelMissing, 400, "Data channel is missing"},
    {Code::kInvalidChannel, 400, "Invalid data channel"},
    {Code::kEventRequired, 400, "Event field is required"},
    {Code::kEventBlank, 400, "Event field cannot be blank"},
    {Code::kInvalidFields, 400, "Error in handling indexed fields"},
    {Code::kTokenInAddress, 400, "Query string authorization is not enabled"},
    {Code::kHealthy, 200, "HEC is healthy"},
};

Wording wording_of(Code code) {
  for (const Wording& wording : kWordings)
    if (wording.code == code) return wording;
  return {Code::kUnhealthy, 503, "HEC is unhealthy, queues are full"};
}

Answer with_refused(std::uint64_t count, std::uint64_t stored, std::size_t first,
                    ingest::Reason reason, std::string_view why) {
  return {
      .code = reason == ingest::Reason::kIndexLimit ? Code::kIncorrectIndex : Code::kInvalidFormat,
      .detail = fmt::format("events not stored: {}; the first is number {}: {}{}", count, first,
                            why, stored > 0 ? "; all others are stored" : ""),
      .event_number = first};
}

}  // namespace

int status_of(Code code) { return wording_of(code).status; }

std::string reason_of(const Answer& answer) {
  return answer.detail.empty() ? std::string(wording_of(answer.code).text) : answer.detail;
}

std::string json_of(const Answer& answer) {
  std::string json;
  event::JsonWriter out(json);
  out.begin_object().member("text", wording_of(answer.code).text);
  out.member("code", static_cast<int>(answer.code));
  if (answer.event_number) out.member("invalid-event-number", *answer.event_number);
  if (answer.ack_id) out.member("ackId", *answer.ack_id);
  if (!answer.detail.empty()) out.member("detail", answer.detail);
  out.end_object();
  return json;
}

Answer answer_to(const ingest::RecordsOutcome& outcome,
                 const std::optional<Answer>& first_invalid) {
  if (!outcome.first_refused) return {};
  const ingest::RefusedRecord& first = *outcome.first_refused;
  Answer answer =
      with_refused(outcome.refused, outcome.stored, first.number, first.reason, first.message);
  if (first_invalid && first_invalid->event_number == first.number)
    answer.code = first_invalid->code;
  return answer;
}

Answer answer_to(const ingest::LinesOutcome& outcome) {
  if (outcome.stored + outcome.refused == 0) return {.code = Code::kNoData};
  if (outcome.refused_lines.empty()) return {};
  const ingest::RefusedLine& first = outcome.refused_lines.front();
  return with_refused(outcome.refused, outcome.stored, first.line, first.reason, first.message);
}

}  // namespace lynxdb::protocols::hec
