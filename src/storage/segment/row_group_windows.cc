#include "storage/segment/row_group_windows.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/limits.h"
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
      return effect_of_anything(automaton);
  }
}

class WindowedColumn;

// What the columns of one search share.
struct WindowedGroup {
  std::span<const NamedChunk> chunks;
  const base::MatchAutomaton& automaton;
  const event::Column::Owner& owner;
  std::optional<std::size_t> rows{};
  std::map<std::string, std::unique_ptr<WindowedColumn>> columns{};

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
    WindowSiblings& siblings = *this;
    if (stored_.texts) finder_.emplace(*stored_.texts, group.automaton, siblings);
  }

  // The longest chain of references from here.
  std::size_t nesting() const { return nesting_; }
  bool has_templates() const { return stored_.texts && stored_.texts->has_templates(); }

  // Once: it gives its windows away.
  Result<event::ColumnPtr> take_windows() {
    TRY(own_windows());
    const event::ColumnPtr column = column_of(*std::move(windows_));
    // Where hardly any repeat, codes only make work for those who read them.
    return column->dictionary()->size() > column->size() / 8 * 7 ? event::flatten(column) : column;
  }

 private:
  event::ColumnPtr column_of(CodedTexts coded) const {
    return event::Column::dictionary(
        std::move(coded.codes),
        event::Column::strings(std::move(coded.entries), std::move(coded.owners)),
        stored_.nulls->bitmap());
  }

  Result<const CodedTexts*> own_windows() {
    if (!finder_) return nullptr;
    if (windows_) return &*windows_;
    std::vector<std::uint32_t> rows;
    if (stored_.nulls->any()) rows = stored_.nulls->present_rows();
    CodedTexts coded = TRY(finder_->windows(rows));
    if (coded.entries.empty()) coded.entries.emplace_back("");
    if (stored_.nulls->any()) {
      std::vector<std::uint32_t> of_rows(*group_.rows);
      for (std::size_t i = 0; i < rows.size(); ++i) of_rows[rows[i]] = coded.codes[i];
      coded.codes = std::move(of_rows);
    }
    return &windows_.emplace(std::move(coded));
  }

  Result<TextEffect> effect(std::size_t sibling) override {
    WindowedColumn& other = *needs_[sibling];
    if (!other.finder_) return effect_of_type(group_.automaton, other.stored_.type);
    if (!other.effect_) other.effect_ = TRY(other.finder_->effect());
    return *other.effect_;
  }

  Result<const CodedTexts*> windows(std::size_t sibling) override {
    return needs_[sibling]->own_windows();
  }

  Result<event::ColumnPtr> column(std::size_t sibling,
                                  std::span<const std::uint32_t> rows) override {
    WindowedColumn& other = *needs_[sibling];
    // Texts without templates are their own windows, and were decoded for their effect.
    if (other.finder_ && !other.has_templates()) {
      const event::ColumnPtr all = other.column_of(*TRY(other.own_windows()));
      return rows.empty() ? all : event::take(all, rows);
    }
    const std::span names(&other.name_, 1);
    const event::EventBatch batch =
        TRY(rows.empty() ? decode_row_group(group_.chunks, names, group_.owner)
                         : decode_row_group(group_.chunks, names, group_.owner, rows));
    return *batch.find(other.name_);
  }

  WindowedGroup& group_;
  const std::string name_;
  const StoredTexts stored_;
  const std::vector<WindowedColumn*> needs_;
  std::size_t nesting_ = 0;
  std::optional<TextWindows> finder_;  // Of strings.
  std::optional<TextEffect> effect_;
  std::optional<CodedTexts> windows_;  // Of each row.
};

Result<WindowedColumn*> WindowedGroup::open(const std::string& name, std::size_t depth) {
  constexpr std::size_t kNestingMax = 64;
  if (const auto known = columns.find(name); known != columns.end()) return known->second.get();
  const auto chunk = std::ranges::find(chunks, name, &NamedChunk::name);
  if (chunk == chunks.end()) return corrupt("the column " + name + " is not there");
  if (depth > kNestingMax) return corrupt("columns refer to each other in a circle");
  const ChunkReader reader = TRY(open_chunk(*chunk, owner));
  if (rows.value_or(reader.rows()) != reader.rows())
    return corrupt("the chunks of a row group have different numbers of rows");
  rows = reader.rows();
  std::vector<WindowedColumn*> needs;
  for (const std::string& needed : TRY(reader.needs()))
    needs.push_back(TRY(open(needed, depth + 1)));
  auto column =
      std::make_unique<WindowedColumn>(*this, name, TRY(reader.stored_texts()), std::move(needs));
  if (column->nesting() > kNestingMax) return corrupt("too long a chain of references");
  return columns.emplace(name, std::move(column)).first->second.get();
}

}  // namespace

Result<event::ColumnPtr> decode_windows(std::span<const NamedChunk> chunks, const std::string& name,
                                        const base::MatchAutomaton& automaton,
                                        const event::Column::Owner& owner) {
  if (std::ranges::find(chunks, name, &NamedChunk::name) == chunks.end()) return event::ColumnPtr();
  WindowedGroup group{chunks, automaton, owner};
  Result<WindowedColumn*> column = group.open(name, 0);
  if (!column) return std::move(column).error().in(name);
  if (!(*column)->has_templates()) return event::ColumnPtr();
  Result<event::ColumnPtr> windows = (*column)->take_windows();
  if (!windows) return std::move(windows).error().in(name);
  return windows;
}

}  // namespace lynxdb::segment
