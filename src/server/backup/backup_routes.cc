// /snapshots, /segments and /restore (docs/guide/api-backup.md).
#include <fmt/format.h>

#include <limits>
#include <utility>

#include "platform/base/numbers.h"
#include "server/backup/backup_api.h"
#include "server/backup/fault_json.h"
#include "server/query/internal_query.h"
#include "services/host/backup_source.h"
#include "storage/backup/restore.h"
#include "storage/backup/snapshots.h"

namespace lynxdb::server {
namespace {

using backup::LiveStore;

Result<std::string> snapshot_id_of(const Request& request) {
  std::string id(request.path_parameters.get("id"));
  if (!id.empty() && id.size() <= 64 &&
      id.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos)
    return id;
  return Error{ErrorCode::kInvalidArgument, "invalid snapshot id",
               "use up to 64 lowercase letters, digits and hyphens"};
}

Result<std::uint64_t> number_in_path(const Request& request, std::string_view name) {
  const std::string_view text = request.path_parameters.get(name);
  std::uint64_t number = 0;
  if (base::read_number(text, number)) return number;
  return Error{ErrorCode::kInvalidArgument, fmt::format("the {} must be a number", name)};
}

Result<std::uint64_t> number_or_zero(const Request& request, std::string_view name) {
  return count_parameter(request, name, 0, std::numeric_limits<std::int64_t>::max(), 0);
}

Response binary_response(std::string bytes) {
  return Response{.content_type = "application/octet-stream", .body = std::move(bytes)};
}

std::string segment_audit_text(const metadata::SegmentEntry& segment) {
  std::string text = fmt::format("segment {} ({} events of index {}, ", segment.object_key,
                                 segment.rows, segment.index);
  event::append_timestamp(segment.time_min_ns, text);
  event::append_timestamp(segment.time_max_ns, text.append(" to "));
  return text + ")";
}

}  // namespace

Result<Response> BackupApi::create_snapshot(const Request& request, const LiveStore& /*store*/) {
  const std::string id = TRY(snapshot_id_of(request));
  return binary_response(backup::encode_manifest(TRY(services::begin_snapshot(parts_, id))));
}

Result<Response> BackupApi::renew_snapshot(const Request& request, const LiveStore& /*store*/) {
  const std::string id = TRY(snapshot_id_of(request));
  TRY(services::extend_snapshot(parts_, id));
  return data_response("{}");
}

Result<Response> BackupApi::release_snapshot(const Request& request, const LiveStore& store) {
  const std::string id = TRY(snapshot_id_of(request));
  const auto backup_ns = static_cast<std::int64_t>(TRY(number_or_zero(request, "backup_ns")));
  TRY(backup::release_pin(store.metadata, id, std::min(backup_ns, parts_.clock.wall_ns())));
  return data_response("{}");
}

Result<Response> BackupApi::read_object(const Request& request, const LiveStore& /*store*/) {
  const std::string id = TRY(snapshot_id_of(request));
  const std::string_view key = request.query.get("key");
  const io::ByteRange range{.offset = TRY(number_or_zero(request, "offset")),
                            .size = TRY(count_parameter(request, "size", 0, backup::kChunkBytes))};
  if (!backup::is_data_key(key) || range.size == 0)
    return Error{ErrorCode::kInvalidArgument, "key and size must name part of a snapshot's object"};
  return binary_response(TRY(services::read_snapshot_object(parts_, id, key, range)));
}

Result<Response> BackupApi::finish_restore(const Request& request, const LiveStore& store) {
  TRY(store.catch_up());
  if (!backup::is_expiry_paused(*store.metadata.state()))
    return data_response(R"({"was_paused":false})");
  TRY(backup::resume_expiry(store.metadata));
  audit(request, "finished the restore and resumed expiry");
  return data_response(R"({"was_paused":true})");
}

Result<Response> BackupApi::verify(const Request& request, const LiveStore& store) {
  backup::VerifyRequest wanted{.index = std::string(request.query.get("index"))};
  wanted.after = TRY(number_or_zero(request, "after"));
  wanted.quick = TRY(flag_parameter(request, "quick"));
  const backup::VerifyPage page = TRY(backup::verify_segments(store, wanted));
  event::JsonObject out;
  out.member("segments", page.segments).member("bytes", page.size_bytes);
  out.member("remaining_segments", page.remaining_segments);
  out.member("remaining_bytes", page.remaining_bytes).member("last_id", page.last_id);
  if (!page.completeness) out.member("incomplete", page.completeness.error().message);
  out.name("problems").begin_array();
  for (const backup::SegmentFault& found : page.faults) {
    write_segment_fault(out.begin_object(), found);
    out.member("id", found.segment->id.value()).member("bytes", found.segment->size_bytes);
    out.member("recoverable_events", found.recoverable_events);
    out.member("crc32c", found.segment->crc32c).end_object();
  }
  out.end_array();
  return data_response(out.finish());
}

Result<Response> BackupApi::put_part(const Request& request, const LiveStore& store) {
  const metadata::SegmentId id(TRY(number_in_path(request, "id")));
  const std::uint64_t part = TRY(number_in_path(request, "part"));
  TRY(backup::put_repair_part(store, id, part, request.body_view()));
  return data_response("{}");
}

Result<Response> BackupApi::repair(const Request& request, const LiveStore& store) {
  const metadata::SegmentId id(TRY(number_in_path(request, "id")));
  const metadata::SegmentPtr segment = TRY(backup::repair_segment(store, id));
  audit(request, "repaired " + segment_audit_text(*segment));
  return data_response("{}");
}

Result<Response> BackupApi::drop(const Request& request, const LiveStore& store) {
  const metadata::SegmentId id(TRY(number_in_path(request, "id")));
  if (!TRY(flag_parameter(request, "accept_loss")))
    return Error{ErrorCode::kInvalidArgument, "dropping a segment loses its events",
                 "repair it from a backup, or add accept_loss=true"};
  const metadata::SegmentPtr segment = TRY(backup::drop_damaged_segment(store, id));
  audit(request, "accepted the loss of " + segment_audit_text(*segment));
  return data_response(fmt::format(R"({{"lost_events":{}}})", segment->rows));
}

void BackupApi::add_routes(Router& router) {
  const auto add = [&](Method method, const std::string& path, Action action,
                       std::vector<std::string_view> parameters) {
    const bool only_reads = path.starts_with("/snapshots/") || action == &BackupApi::verify;
    router.add({.method = method,
                .pattern = "/api/v1" + path,
                .needs = only_reads ? auth::Permission::kBackup : auth::Permission::kRepair,
                .handler = [this, action](const ExchangePtr& e) { submit(action, e); },
                .body_bytes_max = action == &BackupApi::put_part ? backup::kChunkBytes : 0,
                .cancellable = action == &BackupApi::verify,
                .parameters = std::move(parameters),
                .is_harmless = only_reads});
  };
  add(Method::kPut, "/snapshots/{id}", &BackupApi::create_snapshot, {});
  add(Method::kPost, "/snapshots/{id}/renew", &BackupApi::renew_snapshot, {});
  add(Method::kDelete, "/snapshots/{id}", &BackupApi::release_snapshot, {"backup_ns"});
  add(Method::kGet, "/snapshots/{id}/object", &BackupApi::read_object, {"key", "offset", "size"});
  add(Method::kPost, "/restore/finish", &BackupApi::finish_restore, {});
  add(Method::kPost, "/segments/verify", &BackupApi::verify, {"after", "index", "quick"});
  add(Method::kPut, "/segments/{id}/parts/{part}", &BackupApi::put_part, {});
  add(Method::kPost, "/segments/{id}/repair", &BackupApi::repair, {});
  add(Method::kDelete, "/segments/{id}", &BackupApi::drop, {"accept_loss"});
}

}  // namespace lynxdb::server
