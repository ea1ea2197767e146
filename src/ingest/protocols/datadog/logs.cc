#include "ingest/protocols/datadog/logs.h"

#include <algorithm>

#include "data/event/json_writer.h"
#include "data/event/parse/copied_names.h"
#include "ingest/protocols/datadog/levels.h"
#include "ingest/protocols/datadog/tags.h"
#include "ingest/protocols/json_values.h"
#include "ingest/protocols/taken_names.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::datadog {
namespace {

bool has_members(std::string_view object) { return object.find('"') != std::string_view::npos; }

using input::append_text_member;

// One log, taken apart.
struct Log {
  std::optional<std::string_view> message;
  std::optional<std::int64_t> time_ns;
  std::string_view status, hostname, host, service, ddsource, ddtags;
  std::string attributes;  // Members of a JSON object.
};

class LogReader {
 public:
  LogReader(const Shared& shared, ingest::Records& records) : shared_(shared), records_(records) {
    // Once: what adds nothing to the records would cost time for each log, and meet no limit.
    shared_tags_.add(shared.ddtags);
    shared_tags_ = shared_tags_.distinct();
    read_tags("");
  }

  void read(std::string_view object) {
    Log log;
    input::for_each_member(object, [&](std::string_view name, std::string_view value) {
      read_member(name, value, log);
    });
    // `hostname` is the agent's, and `host` beside it the application's.
    if (log.hostname.empty()) log.hostname = log.host;
    if (log.host != log.hostname) append_text_member("host", log.host, log.attributes);
    // Its attributes are all that it says.
    if (!log.message) {
      log.message = arena_.copy("{" + log.attributes + "}");
      log.attributes.clear();
    }
    add(log);
  }

  void add(const Log& log) {
    if (log.ddtags.size() > records_.line_bytes_max()) return records_.refuse_long();
    if (log.ddtags != ddtags_) read_tags(log.ddtags);
    const auto first_of = [&](std::string_view own, std::string_view shared, std::string_view tag) {
      return !own.empty() ? own : !shared.empty() ? shared : tags_.find(tag);
    };
    const std::string_view service = first_of(log.service, shared_.service, "service");
    const std::string_view ddsource = first_of(log.ddsource, shared_.ddsource, "source");
    const std::string_view host = first_of(log.hostname, shared_.hostname, "host");
    // Of two fields with one name the later one counts.
    fields_ = tag_fields_;
    append_text_member("service", service, fields_);
    append_text_member("ddsource", ddsource, fields_);
    // The agent's status only tells stdout from stderr. As `severity` it gives way to the `level`
    // of the message, and leaves the `status` of an access log alone.
    if (!log.status.empty())
      append_text_member(severity_hides_level(*log.message) ? "ddstatus" : "severity", log.status,
                         fields_);
    if (!log.attributes.empty()) fields_.append(fields_.empty() ? "" : ",").append(log.attributes);
    std::string displaced;
    const auto own = base::trim(std::string_view(fields_).substr(tag_fields_.size()), ",");
    of_tags_.copy_overridden(own, event::kOverriddenTags, {records_.line_bytes_max()}, displaced);
    // Named after their fields, so that what hides or removes those finds them.
    tags_.append_others("host", host, "ddtags.host", displaced);
    tags_.append_others("source", ddsource, "ddtags.ddsource", displaced);
    ingest::Record record{.time_ns = log.time_ns ? log.time_ns : shared_.time_ns,
                          .message = *log.message,
                          .host = host,
                          .source = service.empty() ? ddsource : service,
                          .copied_fields = displaced};
    rename_taken(fields_, "attributes.",
                 {.host = !record.host.empty(),
                  .source = !record.source.empty(),
                  .time = record.time_ns.has_value()});
    record.fields = fields_;
    if (shared_.times != nullptr) shared_.times->add(record.time_ns);
    records_.add(record);
  }

 private:
  void read_tags(std::string_view ddtags) {
    ddtags_ = ddtags;
    tags_ = {};
    tags_.add(ddtags);
    tags_.add(shared_tags_);
    tag_fields_.clear();
    tags_.append_fields(tag_fields_);
    of_tags_.assign(tag_fields_);
  }

  void read_member(std::string_view name, std::string_view value, Log& log) {
    const bool is_text = value.starts_with('"');
    if (name == "message") return read_message(value, log);
    if (name == "timestamp") {
      log.time_ns = time_in(json_text(value, arena_));
      if (log.time_ns) return;
    }
    if (name == "host" && is_text) {
      log.host = json_text(value, arena_);
      return;
    }
    std::string_view* const known = !is_text                               ? nullptr
                                    : name == "hostname" || name == "host" ? &log.hostname
                                    : name == "service"                    ? &log.service
                                    : name == "ddsource"                   ? &log.ddsource
                                    : name == "ddtags"                     ? &log.ddtags
                                                                           : nullptr;
    if (known != nullptr)
      *known = json_text(value, arena_);
    else if (name == "status" && is_level(json_text(value, arena_)))
      log.status = json_text(value, arena_);
    else
      append_member(name, value, log.attributes);
  }

  // The extension for AWS Lambda sends an object that has the message in it.
  void read_message(std::string_view value, Log& log) {
    std::string_view inner;
    input::for_each_member(value, [&](std::string_view name, std::string_view member) {
      if (name == "message" && member.starts_with('"')) inner = member;
    });
    if (value != "null") log.message = json_text(inner.empty() ? value : inner, arena_);
    if (inner.empty()) return;
    input::for_each_member(value, [&](std::string_view name, std::string_view member) {
      if (name != "message") read_member(name, member, log);
    });
  }

  const Shared& shared_;
  ingest::Records& records_;
  Tags shared_tags_;
  // Of the last log: the next one mostly has the same.
  std::string_view ddtags_;
  Tags tags_;
  std::string tag_fields_;
  SharedMembers of_tags_;
  event::Arena arena_;  // Texts without their escapes: about as much as the body.
  std::string fields_;
};

}  // namespace

Result<> read_logs(std::string_view body, const Shared& shared, ingest::Records& records) {
  constexpr auto kRemedy = R"(send [{"message":"..."}, ...], or lines as text/plain)";
  LogReader reader(shared, records);
  JsonValues values(body);
  for (std::size_t number = 0; !records.is_too_large(); ++number) {
    const std::string_view object = values.next();
    if (object.empty()) break;
    if (!object.starts_with('{'))
      return Error{ErrorCode::kParse, "log " + std::to_string(number) + " is not a JSON object",
                   kRemedy};
    if (has_members(object)) reader.read(object);
  }
  if (values.is_broken()) return Error{ErrorCode::kParse, values.fault(), kRemedy};
  return {};
}

void read_text_logs(std::string_view body, const Shared& shared, ingest::Records& records) {
  LogReader reader(shared, records);
  while (!body.empty() && !records.is_too_large()) {
    Log log;
    log.message = base::take_until(body, '\n');
    if (log.message->find_first_not_of(" \t\r") != std::string_view::npos) reader.add(log);
  }
}

std::string accepted_json(const ingest::RecordsOutcome& outcome) {
  std::string json;
  event::JsonWriter out(json);
  out.begin_object();
  if (outcome.first_refused)
    out.member("not_stored", outcome.refused).member("detail", outcome.first_refused->message);
  out.end_object();
  return json;
}

std::string error_json(int status, std::string_view title, std::string_view detail) {
  std::string json;
  event::JsonWriter out(json);
  out.begin_object().name("errors").begin_array().begin_object();
  out.member("status", std::to_string(status)).member("title", title).member("detail", detail);
  out.end_object().end_array().end_object();
  return json;
}

}  // namespace lynxdb::protocols::datadog
