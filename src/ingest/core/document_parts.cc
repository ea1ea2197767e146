#include "ingest/core/document_parts.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "ingest/core/parts.h"
#include "ingest/core/records.h"
#include "platform/base/check.h"

namespace lynxdb::ingest {
namespace {

class DocumentParts : public std::enable_shared_from_this<DocumentParts> {
 public:
  DocumentParts(Ingester& ingester, DocumentsDone done)
      : ingester_(ingester), done_(std::move(done)) {}

  void start(const Documents& request) {
    Documents first = request;
    // Ordinary logs stay one atomic batch at any size: they have several bytes for each cell.
    if (!request.name_their_index)
      first.cells_max = std::clamp(request.content.size() / 2, kBatchCellsMax, 8 * kBatchCellsMax);
    first.on_early_end = [&] { keep(request); };
    // A forbidden source must refuse the request before any part is stored.
    if (request.origin.check_write && !request.name_their_index)
      first.origin.check_write = [&, is_first = true](std::string_view index,
                                                      std::string_view source) mutable {
        const Result<> rest = std::exchange(is_first, false) ? check_sources(index) : Result<>();
        return rest ? request.origin.check_write(index, source) : rest;
      };
    store(first);
  }

 private:
  void store(const Documents& part) {
    store_documents(ingester_, part, std::bind_front(&DocumentParts::go_on, shared_from_this()));
  }

  // The caller's documents are gone once the first part is under way.
  void keep(const Documents& request) {
    origin_ = request.origin;
    name_their_index_ = request.name_their_index;
    may_fail_in_part_ = request.may_fail_in_part;
    lacks_documents_ = request.lacks_documents;
    // Later parts are logged with a checksum of this, so it must stay as each protocol had it.
    digest_ = name_their_index_ ? batch_id_of("", request.content)
                                : std::to_string(content_crc(origin_, request.content));
    documents_.assign(request.documents.begin(), request.documents.end());
    for (Document& one : documents_)
      for (std::string_view* text :
           {&one.json, &one.source, &one.id, &one.index, &one.fallback_host, &one.marks,
            &one.overrides, &one.key, &one.line})
        *text = texts_.copy(*text);
  }

  Result<> check_sources(std::string_view index) const {
    for (const Document& document : documents_)
      if (!document.source.empty()) TRY(origin_.check_write(index, document.source));
    return {};
  }

  void go_on(const DocumentsOutcome& part) {
    if (documents_.empty()) return done_(part);
    outcome_.refusal = part.refusal;
    outcome_.has_other_cuts = part.has_other_cuts;
    for (const DocumentOutcome& document : part.documents) {
      outcome_.documents.emplace_back(document).id = ids_->copy(document.id);
      has_stored_ |= document.state == DocumentOutcome::State::kStored ||
                     (name_their_index_ && document.state == DocumentOutcome::State::kKnown);
    }
    LYNXDB_CHECK(outcome_.documents.size() <= documents_.size());
    const std::size_t left = documents_.size() - outcome_.documents.size();
    if (outcome_.refusal || left == 0) return finish();
    // The parser copies what it is offered, so it gets little more than it will take.
    const std::size_t offered = std::min(2 * part.documents.size(), left);
    ingester_.run_soon([self = shared_from_this(), offered] { self->store_next(offered); });
  }

  void store_next(std::size_t offered) {
    Origin origin = origin_;
    origin.batch_id = part_id(origin_.batch_id, ++parts_);
    store({.documents = std::span(documents_).subspan(outcome_.documents.size(), offered),
           .content = digest_,
           .origin = std::move(origin),
           .name_their_index = name_their_index_,
           .on_early_end = [] {},
           .continues = has_stored_,
           .may_fail_in_part = may_fail_in_part_,
           .lacks_documents = lacks_documents_,
           .has_other_cuts = outcome_.has_other_cuts});
  }

  void finish() {
    if (outcome_.refusal && has_stored_)
      outcome_.refusal->error.message += " (earlier parts of this large request are stored)";
    outcome_.documents.resize(documents_.size(), {.state = DocumentOutcome::State::kFailed});
    outcome_.ids = event::Column::strings({}, {ids_});
    done_(outcome_);
  }

  Ingester& ingester_;
  const DocumentsDone done_;
  // The rest is used only when there are several parts.
  Origin origin_;
  bool name_their_index_ = false;
  bool may_fail_in_part_ = false;
  bool lacks_documents_ = false;
  std::string digest_;
  event::Arena texts_;
  std::vector<Document> documents_;
  std::size_t parts_ = 0;
  bool has_stored_ = false;
  const std::shared_ptr<event::Arena> ids_ = std::make_shared<event::Arena>();
  DocumentsOutcome outcome_;
};

}  // namespace

void store_document_parts(Ingester& ingester, const Documents& request, DocumentsDone done) {
  std::make_shared<DocumentParts>(ingester, std::move(done))->start(request);
}

}  // namespace lynxdb::ingest
