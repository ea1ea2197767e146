#include "services/alerting/receiver_report.h"

#include <algorithm>
#include <map>

#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"

namespace lynxdb::notify {

static void layout(auto& io, base::MaybeConst<ReceiverStatus> auto& one) {
  io(one.name, one.type, one.error, one.queued, one.delivered, one.failed, one.failed_attempts,
     one.last_success_ns, one.last_failure_ns);
}

}  // namespace lynxdb::notify

namespace lynxdb::alerting {
namespace {

void add_receiver_counts(notify::ReceiverStatus& total, const notify::ReceiverStatus& one) {
  total.name = one.name;
  total.type = one.type;
  total.queued += one.queued;
  total.delivered += one.delivered;
  total.failed += one.failed;
  total.failed_attempts += one.failed_attempts;
  total.last_success_ns = std::max(total.last_success_ns, one.last_success_ns);
  total.last_failure_ns = std::max(total.last_failure_ns, one.last_failure_ns);
}

// "" if they agree.
std::string receiver_disagreement(const std::vector<ReceiverReport>& reports) {
  std::map<std::string, std::string> nodes;  // By fingerprint.
  for (const ReceiverReport& report : reports) {
    if (report.fingerprint.empty()) continue;
    std::string& names = nodes[report.fingerprint];
    names += (names.empty() ? "" : ", ") + report.node;
  }
  if (nodes.size() < 2) return "";
  std::string groups;
  for (const auto& [fingerprint, names] : nodes)
    groups += (groups.empty() ? "[" : " and [") + names + "]";
  return "alerts.receivers differs between the nodes " + groups +
         ": give every query node the same receivers and reload it";
}

}  // namespace

std::string ReceiverReport::encode() const {
  std::string bytes;
  base::FieldWriter{bytes}(node, fingerprint, heartbeat_error, receivers);
  return bytes;
}

Result<ReceiverReport> ReceiverReport::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  ReceiverReport report;
  base::FieldReader{in}(report.node, report.fingerprint, report.heartbeat_error, report.receivers);
  if (in.failed()) return Error{ErrorCode::kCorruption, "malformed receiver report"};
  return report;
}

ReceiverOverview summarize_receivers(const std::vector<ReceiverReport>& reports) {
  std::map<std::string, notify::ReceiverStatus> totals;
  for (const ReceiverReport& report : reports)
    for (const auto& one : report.receivers) add_receiver_counts(totals[one.name], one);
  ReceiverOverview overview;
  for (const ReceiverReport& report : reports) {
    const std::string place = reports.size() > 1 ? " on " + report.node : "";
    for (const notify::ReceiverStatus& one : report.receivers) {
      notify::ReceiverStatus& total = totals[one.name];
      // An error without an attempt is one of that node's configuration.
      const bool is_outdated = one.last_failure_ns != 0 &&
                               one.last_failure_ns < total.last_success_ns &&
                               one.last_success_ns < total.last_success_ns;
      if (one.error.empty() || is_outdated) continue;
      total.error = one.error;
      overview.problems.push_back("receiver " + one.name + " is failing" + place + ": " +
                                  one.error);
    }
    if (!report.heartbeat_error.empty())
      overview.problems.push_back("alerts.heartbeat_url is failing" + place + ": " +
                                  report.heartbeat_error);
  }
  if (std::string problem = receiver_disagreement(reports); !problem.empty())
    overview.problems.push_back(std::move(problem));
  for (auto& [name, total] : totals) overview.receivers.push_back(std::move(total));
  return overview;
}

}  // namespace lynxdb::alerting
