// POST /upload, for systemd-journal-upload. That client gives up at the first refusal and then
// sends its whole backlog again, so a part that cannot be stored now waits.
#include <algorithm>
#include <memory>
#include <utility>
#include <variant>

#include "ingest/core/documents.h"
#include "ingest/core/observer.h"
#include "ingest/protocols/journal/entries.h"
#include "platform/base/generated_id.h"
#include "server/auth/gate.h"
#include "server/doors/door_words.h"
#include "server/doors/http_door.h"
#include "server/http/upload.h"
#include "server/ingest/ingest_request.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kJournalType = "application/vnd.fdo.journal";

Response journal_text(int status, std::string text) {
  return {
      .status = status, .content_type = std::string(kPlainText), .body = std::move(text) + '\n'};
}

// The client writes the body to its log.
Response journal_refusal(const Request&, const ApiError& error) {
  if (error.code != "AUTH_REQUIRED") return journal_text(error.status, one_line(error));
  return journal_text(error.status, error.message + "; use URL=http://lynxdb:KEY@HOST:PORT");
}

std::optional<ApiError> check_journal_type(const Request& request) {
  if (request.headers.get("Content-Type").empty() || has_media_type(request, kJournalType))
    return std::nullopt;
  return ApiError{.status = 415,
                  .code = "UNSUPPORTED_MEDIA_TYPE",
                  .message = "the Content-Type must be " + std::string(kJournalType)};
}

class JournalUpload final : public Upload, public std::enable_shared_from_this<JournalUpload> {
 public:
  JournalUpload(Api& api, const Request& request)
      : ingester_(api.ingest),
        authority_(api.gate.authority()),
        client_(request.client),
        wrong_type_(check_journal_type(request)),
        is_still_let_in_(api.gate.watch(request)),
        origin_(origin_of(request)),
        entries_(api.ingest.limits().line_bytes_max) {
    if (origin_.source.empty()) origin_.source = "journal";
    // Unless it is named, a time beyond the retention gives way to that of receipt, and a backlog
    // of months would be today's.
    const ingest::IngestLimits limits = ingester_.limits();
    for (const std::string& name : limits.time_fields) origin_.time_fields.push_back(name);
    origin_.time_fields.emplace_back("__REALTIME_TIMESTAMP");
  }

  void take(std::string piece, bool is_last) override {
    piece_ = std::move(piece);
    is_last_ = is_last;
  }

  void work(Done done) override {
    if (authority_.is_catching_up())
      return done({.next = Step::Next::kAgain,
                   .refusal = api_error({ErrorCode::kUnavailable, "this node is catching up"})});
    if (const auto why = objection()) return done({.next = Step::Next::kRefusal, .refusal = *why});
    const auto refusal =
        ingester_.submit(client_, [self = shared_from_this(), done] { self->store(done); });
    if (refusal) done(step_for(*refusal));
  }

  std::optional<ApiError> objection() override {
    if (wrong_type_ || is_still_let_in_()) return wrong_type_;
    return ApiError{
        .status = 401, .code = "INVALID_TOKEN", .message = "the upload's key is no longer valid"};
  }

  std::size_t held_bytes() const override { return entries_.held_bytes(); }

 private:
  static Step step_for(const ingest::Refusal& refusal) {
    return {.next = ingest::is_for_now(refusal.reason) ? Step::Next::kAgain : Step::Next::kRefusal,
            .refusal = door_error(refusal)};
  }

  Result<> read_piece() {
    const std::string piece = *std::exchange(piece_, std::nullopt);
    ingester_.counters().bytes += piece.size();
    part_ = TRY(entries_.take(piece, is_last_));
    // Our own tries must not store an entry twice either.
    const bool lacks_cursors =
        std::ranges::any_of(part_, [](const ingest::Document& entry) { return entry.id.empty(); });
    part_id_ = lacks_cursors ? ids_.next() : nullptr;
    origin_.batch_id = lacks_cursors ? *part_id_ : "";
    return {};
  }

  void store(const Done& done) {
    if (piece_)
      if (const Result<> read = read_piece(); !read)
        return done({.next = Step::Next::kRefusal, .refusal = api_error(read.error())});
    ingest::DocumentsDone stored = [self = shared_from_this(),
                                    done](const ingest::DocumentsOutcome& outcome) {
      done(outcome.refusal ? step_for(*outcome.refusal) : self->after(outcome));
    };
    ingest::observe(origin_.observer, stored);
    ingest::store_documents(ingester_, {.documents = part_, .content = {}, .origin = origin_},
                            std::move(stored));
  }

  // An entry that can never be stored fails no upload: it would block all that follow it.
  Step after(const ingest::DocumentsOutcome& outcome) {
    part_ = {};
    entries_.let_go();
    for (const ingest::DocumentOutcome& entry : outcome.documents) {
      if (entry.state != ingest::DocumentOutcome::State::kRefused) continue;
      if (refused_++ == 0) first_refusal_ = entry.message;
    }
    if (!is_last_) return {};
    if (entries_.is_cut())
      return {.next = Step::Next::kRefusal,
              .refusal = {.status = 417,
                          .code = "PARSE_ERROR",
                          .message = "the body ends inside an entry; those before it are stored"}};
    std::string text = "OK.";
    if (refused_ > 0)
      text += " Not stored: " + std::to_string(refused_) + "; the first: " + first_refusal_;
    return {.next = Step::Next::kAnswer, .answer = journal_text(202, std::move(text))};
  }

  ingest::Ingester& ingester_;
  const auth::Authority& authority_;
  const std::string client_;
  const std::optional<ApiError> wrong_type_;
  const std::function<bool()> is_still_let_in_;
  ingest::Origin origin_;
  base::IdGenerator ids_;
  base::IdGenerator::Lease part_id_;
  protocols::journal::Entries entries_;
  std::optional<std::string> piece_;  // Until it is read.
  bool is_last_ = false;
  std::vector<ingest::Document> part_;  // Until it is stored.
  std::uint64_t refused_ = 0;
  std::string first_refusal_;
};

// Of a body that is there as a whole. Nothing waits: who compresses is not the v252 client.
void upload_from(const ExchangePtr& exchange, const std::shared_ptr<Upload>& upload,
                 const ingest::Body& body, std::size_t begin) {
  constexpr std::size_t kPartBytes = 1U << 20U;
  const std::size_t end = std::min(begin + kPartBytes, body.size);
  upload->take(std::string(body.view().substr(begin, end - begin)), end == body.size);
  upload->work([=](Upload::Step step) {
    if (step.next == Upload::Step::Next::kPiece) return upload_from(exchange, upload, body, end);
    exchange->respond(step.next == Upload::Step::Next::kAnswer
                          ? std::move(step.answer)
                          : refusal_response(journal_refusal, exchange->request(), step.refusal));
  });
}

void take_packed_journal(Api& api, const ExchangePtr& exchange) {
  const auto refuse = [exchange](const ApiError& error) {
    exchange->respond(refusal_response(journal_refusal, exchange->request(), error));
  };
  const auto upload = std::make_shared<JournalUpload>(api, exchange->request());
  if (const std::optional<ApiError> objection = upload->objection()) return refuse(*objection);
  ingest::Ingester& ingester = api.ingest;
  const auto refusal = ingester.submit(exchange->request().client, [=, &ingester] {
    ingest::IngestCounters uncounted;  // The upload counts its pieces.
    const auto body = unpacked(*exchange, ingester.limits().body_bytes_max, uncounted);
    if (const auto* error = std::get_if<ApiError>(&body)) return refuse(*error);
    upload_from(exchange, upload, std::get<ingest::Body>(body), 0);
  });
  if (refusal) refuse(door_error(*refusal));
}

}  // namespace

void add_journal_route(Router& router, Api& api) {
  router.add(
      {.method = Method::kPost,
       .pattern = "/upload",
       .needs = auth::Permission::kIngest,
       .handler = [&api](const ExchangePtr& exchange) { take_packed_journal(api, exchange); },
       .body_bytes_max = api.ingest.limits().body_bytes_max,
       .vague = true,  // To other methods it is the name of an Elasticsearch index.
       .body_setting = kBodySetting,
       .refusal = journal_refusal,
       .upload = [&api](const Request& head) -> std::shared_ptr<Upload> {
         return std::make_shared<JournalUpload>(api, head);
       }});
}

}  // namespace lynxdb::server
