#include "server/lookups/query_writer.h"

#include <string>
#include <utility>

#include "server/ingest/ingest_request.h"
#include "services/tables/query_writer.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kConfirmWriteAdvice = "send the header X-Allow-Writes: true";

class ConsentingWriter final : public lookups::Writer {
 public:
  ConsentingWriter(std::shared_ptr<lookups::Writer> writer, const Request& request)
      : writer_(std::move(writer)),
        is_post_(request.method == Method::kPost),
        is_from_browser_(request.headers.find("Origin").has_value()),
        consent_(request.headers.get("X-Allow-Writes")) {}

  Result<> check(const spl2::Command& command) override {
    const std::string what = tables::write_description(command);
    if (!is_post_ || (!consent_.empty() && consent_ != "true"))
      return Error{ErrorCode::kInvalidArgument,
                   what + ", so it runs only with lynxdb query or POST /api/v1/query", "",
                   command.span};
    TRY(writer_->check(command));
    // A link can put any query in the page.
    if (is_from_browser_ && consent_.empty())
      return Error{ErrorCode::kConflict, what, std::string(kConfirmWriteAdvice)};
    return {};
  }

  Result<> write_table(const spl2::OutputLookupCommand& command, const lookups::WrittenRows& rows,
                       query::Execution& execution) override {
    return writer_->write_table(command, rows, execution);
  }

  Result<> collect(const spl2::CollectCommand& command, const lookups::WrittenRows& rows,
                   query::Execution& execution) override {
    return writer_->collect(command, rows, execution);
  }

 private:
  const std::shared_ptr<lookups::Writer> writer_;
  const bool is_post_;
  const bool is_from_browser_;
  const std::string consent_;
};

}  // namespace

std::shared_ptr<lookups::Writer> make_query_writer(Api& api, const Request& request) {
  return std::make_shared<ConsentingWriter>(
      tables::make_writer(api.lookups, api.ingest, {request.caller, request.client, request.id},
                          origin_of(request).batch_id),
      request);
}

bool is_unconfirmed_write(const Error& error) {
  return error.code == ErrorCode::kConflict && error.suggestion == kConfirmWriteAdvice;
}

}  // namespace lynxdb::server
