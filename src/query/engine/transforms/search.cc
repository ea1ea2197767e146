#include "query/engine/transforms/search.h"

#include <algorithm>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/term_literals.h"
#include "query/engine/transforms/transforms.h"
#include "query/engine/transforms/written_forms.h"

namespace lynxdb::query {
namespace {

// More literals than these make a scan hardly more selective, but cost a search each.
constexpr std::size_t kLiteralsMax = 4;
// Shorter parts of words are nearly everywhere.
constexpr std::size_t kPartBytesMin = 3;

bool is_text(spl2::SearchKind kind) {
  return kind == spl2::SearchKind::kText || kind == spl2::SearchKind::kTerm ||
         kind == spl2::SearchKind::kCase;
}

void add_literals(const std::string& piece, std::vector<std::string>& out) {
  const std::string_view part = longest_plain_part(piece);
  if (part.size() == piece.size() || part.size() >= kPartBytesMin) out.emplace_back(part);
  if (part.size() == piece.size() || piece.find('\n') != std::string::npos) return;
  std::string forms;
  for (const std::string& form : written_forms(piece)) forms += (forms.empty() ? "" : "\n") + form;
  out.push_back(std::move(forms));
}

// Nesting is bounded by the parser.
void collect_literals(const spl2::SearchExpr& expr, std::vector<std::string>& out) {
  if (expr.kind == spl2::SearchKind::kAnd) {
    for (const spl2::SearchPtr& arg : expr.args) collect_literals(*arg, out);
    return;
  }
  if (!is_text(expr.kind)) return;
  const spl2::SearchPattern& term = expr.values.front();
  if (needs_decoding(term)) {
    out.append_range(prefilter_literals(term, expr.kind));
    return;
  }
  for (const std::string& piece : term.pieces)
    if (!piece.empty()) add_literals(piece, out);
}

}  // namespace

std::vector<std::string> required_literals(const spl2::SearchExpr& expr) {
  std::vector<std::string> literals;
  collect_literals(expr, literals);
  std::sort(literals.begin(), literals.end(), [](const auto& a, const auto& b) {
    return a.size() != b.size() ? a.size() > b.size() : a < b;
  });
  literals.erase(std::unique(literals.begin(), literals.end()), literals.end());
  if (literals.size() > kLiteralsMax) literals.resize(kLiteralsMax);
  return literals;
}

Result<TransformPtr> make_search(const spl2::SearchExpr& expr, std::int64_t now_ns) {
  return make_transform([matcher = make_matcher(expr, now_ns)](event::EventBatch batch) {
    RowMask mask(batch.rows(), true);
    matcher->filter(batch, mask);
    if (mask.count() == batch.rows()) return batch;
    return batch.take(mask.selected());
  });
}

}  // namespace lynxdb::query
