#include "storage/segment/row_group_windows.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/text_windows.h"

namespace lynxdb::segment {
namespace {

TextEffect effect_of_type(const base::MatchAutomaton& automaton, BodyType type) {
  switch (type) {
    case BodyType::kBools:
      return effect_of_bytes(automaton, "truefals");
    case BodyType::kInts:
      return effect_of_bytes(automaton, "0123456789-");
    case BodyType::kFloats:
      return effect_of_bytes(automaton, "0123456789.+-e");
    default:
      return effect_of_alphabet(automaton, kAnyAlphabet);
  }
}

class WindowedColumn;

// What the columns of one search share.
struct WindowedGroup {
  std::span<const NamedChunk> chunks;
  const MatchSieve sieve;
  const event::Column::Owner& owner;
  const std::vector<std::uint32_t>* wanted;  // Null: all rows.
  std::optional<std::size_t> rows{};         // That are stored.
  std::map<std::string, std::unique_ptr<WindowedColumn>> columns{};

  std::size_t wanted_rows() const { return wanted != nullptr ? wanted->size() : *rows; }
  // Opens it and all that it needs, each once.
  Result<WindowedColumn*> open(const std::string& name, std::size_t depth);
};

// One column, which answers each question once.
class WindowedColumn final : private WindowSiblings {
 public:
  WindowedColumn(WindowedGroup& group, std::string name, StoredTexts stored,
                 std::vector<WindowedColumn*> needs)
      : group_(group),
        name_(std::move(name)),
        stored_(std::move(stored)),
        needs_(std::move(needs)) {
    for (const WindowedColumn* need : needs_) nesting_ = std::max(nesting_, need->nesting_ + 1);
    if (!stored_.texts || stored_.texts->has_optional_parts()) return;
    std::optional<TextWindows::Numbers> positions;
    if (group.wanted != nullptr) {
      selection_ = stored_.nulls->select(*group.wanted);
      positions = std::move(selection_.positions);
    }
    WindowSiblings& siblings = *this;
    finder_.emplace(*stored_.texts, group.sieve, siblings, std::move(positions));
  }

  // The longest chain of references from here.
  std::size_t nesting() const { return nesting_; }
  bool refers_to_others() const { return stored_.texts && !needs_.empty(); }
  bool has_templates() const { return finder_ && stored_.texts->has_templates(); }

  bool has_many_templates(std::size_t rows_per_template) const {
    constexpr std::size_t kManyTemplates = 256;
    return layout() != nullptr &&
           layout()->templates.size() >= std::max(kManyTemplates, *group_.rows / rows_per_template);
  }

  // Whether its effect or its windows take a walk over many templates, or whole texts.
  bool has_much_text() const {
    constexpr std::size_t kRowsPerTemplate = 32;  // A search of so many costs as much as one walk.
    return layout() != nullptr &&
           (has_many_templates(kRowsPerTemplate) || layout()->has_optional_parts ||
            std::ranges::count(layout()->specs, SlotKind::kSameJson, &SlotSpec::kind) > 0);
  }

  // Windows or whole texts of the rows that may hold `literal`, and empty ones elsewhere. Null if
  // these rows are many.
  Result<event::ColumnPtr> texts_holding(const std::string& literal) const {
    constexpr std::size_t kRowsPerBuilt = 6;
    const std::size_t all_rows = *group_.rows;
    const std::vector<std::uint8_t> hits =
        TRY(literal_hits(group_.chunks, name_, {&literal, 1}, 0, all_rows, group_.owner));
    std::vector<std::uint32_t> rows;
    for (std::uint32_t row = 0; row < hits.size(); ++row) {
      if (hits[row] == 0) continue;
      if (rows.size() == all_rows / kRowsPerBuilt) return event::ColumnPtr();
      rows.push_back(row);
    }
    CodedTexts coded{.entries = {""}, .codes = std::vector<std::uint32_t>(all_rows), .owners = {}};
    if (rows.empty()) return column_of(std::move(coded));
    event::ColumnPtr built =
        TRY(decode_windows(group_.chunks, name_, group_.sieve.automaton(), group_.owner, &rows));
    if (built == nullptr) built = TRY(decode(rows));
    coded.owners.emplace_back(built);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      coded.codes[rows[i]] = static_cast<std::uint32_t>(coded.entries.size());
      coded.entries.push_back(built->is_null(i) ? "" : built->view(i).as_string());
    }
    return column_of(std::move(coded));
  }

  // Once: it gives its windows away.
  Result<event::ColumnPtr> take_windows() {
    TRY(own_windows());
    const event::ColumnPtr column = column_of(*std::move(windows_));
    // Where hardly any repeat, codes only make work for those who read them.
    return column->dictionary()->size() > column->size() / 8 * 7 ? event::flatten(column) : column;
  }

 private:
  const TemplateLayout* layout() const {
    if (!stored_.texts) return nullptr;
    return (stored_.texts->has_dictionary() ? stored_.texts->entries() : *stored_.texts)
        .template_layout();
  }

  // Of all stored rows when none are named.
  Result<event::ColumnPtr> decode(std::span<const std::uint32_t> rows) const {
    const std::span names(&name_, 1);
    const event::EventBatch batch =
        TRY(rows.empty() ? decode_row_group(group_.chunks, names, group_.owner)
                         : decode_row_group(group_.chunks, names, group_.owner, rows));
    return *batch.find(name_);
  }

  event::ColumnPtr column_of(CodedTexts coded) const {
    coded.owners.push_back(group_.owner);
    return event::Column::dictionary(
        std::move(coded.codes),
        event::Column::strings(std::move(coded.entries), std::move(coded.owners)),
        group_.wanted != nullptr ? selection_.nulls : stored_.nulls->bitmap());
  }

  Result<const CodedTexts*> own_windows() {
    if (!finder_) return nullptr;
    if (windows_) return &*windows_;
    std::vector<std::uint32_t> rows;
    if (stored_.nulls->any())
      rows = group_.wanted != nullptr ? selection_.targets : stored_.nulls->present_rows();
    CodedTexts coded = TRY(finder_->windows(rows));
    if (coded.entries.empty()) coded.entries.emplace_back("");
    if (stored_.nulls->any()) {
      std::vector<std::uint32_t> of_rows(group_.wanted_rows());
      for (std::size_t i = 0; i < rows.size(); ++i) of_rows[rows[i]] = coded.codes[i];
      coded.codes = std::move(of_rows);
    }
    return &windows_.emplace(std::move(coded));
  }

  Result<TextEffect> effect(std::size_t sibling) override {
    WindowedColumn& other = *needs_[sibling];
    if (!other.finder_) return effect_of_type(group_.sieve.automaton(), other.stored_.type);
    if (!other.effect_) other.effect_ = TRY(other.finder_->effect());
    return *other.effect_;
  }

  Result<const CodedTexts*> windows(std::size_t sibling) override {
    return needs_[sibling]->own_windows();
  }

  Result<event::ColumnPtr> column(std::size_t sibling,
                                  std::span<const std::uint32_t> rows) override {
    WindowedColumn& other = *needs_[sibling];
    if (group_.wanted != nullptr) {
      if (rows.empty()) return other.decode(*group_.wanted);
      std::vector<std::uint32_t> stored_rows;
      for (const std::uint32_t row : rows) stored_rows.push_back((*group_.wanted)[row]);
      return other.decode(stored_rows);
    }
    // Texts without templates are their own windows, and were mostly decoded for their effect.
    if (!other.finder_ || other.has_templates()) return other.decode(rows);
    const event::ColumnPtr all = other.column_of(*TRY(other.own_windows()));
    return rows.empty() ? all : event::take(all, rows);
  }

  WindowedGroup& group_;
  const std::string name_;
  const StoredTexts stored_;
  const std::vector<WindowedColumn*> needs_;
  std::size_t nesting_ = 0;
  NullRows::Selection selection_;      // Of the wanted rows.
  std::optional<TextWindows> finder_;  // Of strings.
  std::optional<TextEffect> effect_;
  std::optional<CodedTexts> windows_;  // Of each row.
};

Result<WindowedColumn*> WindowedGroup::open(const std::string& name, std::size_t depth) {
  constexpr std::size_t kNestingMax = 64;
  if (const auto known = columns.find(name); known != columns.end()) return known->second.get();
  if (depth > kNestingMax) return corrupt("columns refer to each other in a circle");
  const ChunkReader reader = TRY(open_chunk(chunks, name, owner, rows));
  if (wanted != nullptr && wanted->back() >= *rows)
    return corrupt("a column has fewer rows than its group");
  std::vector<WindowedColumn*> needs;
  for (const std::string& needed : TRY(reader.needs()))
    needs.push_back(TRY(open(needed, depth + 1)));
  auto column =
      std::make_unique<WindowedColumn>(*this, name, TRY(reader.stored_texts()), std::move(needs));
  if (column->nesting() > kNestingMax) return corrupt("too long a chain of references");
  return columns.emplace(name, std::move(column)).first->second.get();
}

Result<event::ColumnPtr> windows_of(WindowedColumn& column, const WindowedGroup& group) {
  constexpr std::size_t kLiteralBytesMin = 3;
  // A search for the literal costs a fraction of the windows of much text, and mostly leaves
  // little.
  const auto has_much_text = [](const auto& entry) { return entry.second->has_much_text(); };
  if (group.wanted == nullptr && column.refers_to_others() &&
      group.sieve.literal().size() >= kLiteralBytesMin &&
      std::ranges::any_of(group.columns, has_much_text)) {
    event::ColumnPtr few = TRY(column.texts_holding(std::string(group.sieve.literal())));
    if (few != nullptr) return few;
  }
  // Without a literal, each byte of each template is walked, which costs as much as building and
  // matching so many rows.
  constexpr std::size_t kRowsPerWalked = 12;
  if (group.wanted == nullptr && group.sieve.literal().size() < kLiteralBytesMin &&
      column.has_many_templates(kRowsPerWalked))
    return event::ColumnPtr();
  return column.has_templates() ? column.take_windows() : event::ColumnPtr();
}

}  // namespace

Result<event::ColumnPtr> decode_windows(std::span<const NamedChunk> chunks, const std::string& name,
                                        const base::MatchAutomaton& automaton,
                                        const event::Column::Owner& owner,
                                        const std::vector<std::uint32_t>* rows) {
  if (std::ranges::find(chunks, name, &NamedChunk::name) == chunks.end() ||
      (rows != nullptr && rows->empty()))
    return event::ColumnPtr();
  WindowedGroup group{chunks, MatchSieve(automaton), owner, rows};
  Result<WindowedColumn*> column = group.open(name, 0);
  if (!column) return std::move(column).error().in(name);
  Result<event::ColumnPtr> windows = windows_of(**column, group);
  if (!windows) return std::move(windows).error().in(name);
  return windows;
}

}  // namespace lynxdb::segment
