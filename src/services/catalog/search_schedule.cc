#include "services/catalog/search_schedule.h"

#include <set>

#include "platform/base/yaml_text.h"
#include "services/catalog/cron.h"

namespace lynxdb::catalog {
namespace {

constexpr std::size_t kScheduleBytesMax = 256;
constexpr std::size_t kScheduleReceiversMax = 10;

}  // namespace

Result<Schedule> read_schedule(const Node& document) {
  Schedule schedule;
  for (const Node& node : document.children) {
    if (node.type == Node::Type::kNull) continue;
    if (node.key == "schedule") schedule.cron = TRY(node.scalar());
    if (node.key == "tz") schedule.zone = TRY(node.scalar());
    if (node.key != "notify") continue;
    for (const Node& name : node.type == Node::Type::kList ? node.children : std::vector{node})
      schedule.notify.push_back(TRY(name.scalar()));
  }
  return schedule;
}

Result<> check_schedule(const Schedule& schedule) {
  if (schedule.cron.empty() && schedule.zone.empty() && schedule.notify.empty()) return {};
  if (schedule.cron.empty())
    return Error{ErrorCode::kInvalidArgument, "tz and notify need a schedule",
                 "add one, such as '0 8 * * MON'"};
  if (schedule.cron.size() > kScheduleBytesMax)
    return Error{ErrorCode::kInvalidArgument, "the schedule is longer than 256 bytes"};
  const std::set names(schedule.notify.begin(), schedule.notify.end());
  if (names.size() < schedule.notify.size() || names.size() > kScheduleReceiversMax)
    return Error{ErrorCode::kInvalidArgument, "notify takes up to 10 different receivers"};
  TRY(Cron::parse(schedule.cron, schedule.zone));
  return {};
}

Schedule schedule_of(const std::string& document) {
  if (!document.contains("schedule")) return {};  // Most searches need not be parsed.
  const Result<Node> parsed = parse_document(document, 1, metadata::kRecordBodyBytesMax);
  if (!parsed) return {};
  const Result<Schedule> schedule = read_schedule(*parsed);
  return schedule ? *schedule : Schedule();
}

std::string schedule_lines(const Schedule& schedule) {
  if (schedule.cron.empty()) return "";
  std::string text = base::yaml_member("", "schedule", schedule.cron);
  if (!schedule.zone.empty()) text += base::yaml_member("", "tz", schedule.zone);
  if (!schedule.notify.empty()) text += "notify:\n";
  for (const std::string& name : schedule.notify) text += "  - " + base::yaml_scalar(name) + "\n";
  return text;
}

}  // namespace lynxdb::catalog
