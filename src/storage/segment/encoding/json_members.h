// One template for lines of JSON that have many optional members or booleans. These would give
// nearly every line a template of its own, although the other columns hold all that it says.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/template_draft.h"
#include "storage/segment/encoding/template_parser.h"

namespace lynxdb::segment {

// Borrows the texts and what the siblings show. Belongs to one thread.
class MemberTemplate {
 public:
  // Nullopt unless a sample of the texts is of that kind. Needs the siblings' names.
  static std::optional<MemberTemplate> learn(std::span<const std::string_view> texts,
                                             const Siblings& siblings);

  // A text with all members, and its pieces. Both live as long as this, if it is not moved.
  std::string_view example() const { return example_; }
  std::span<const Piece> pieces() const { return pieces_; }

  // Whether the template gives `text`, the value of `row`. Then values() are those it needs.
  bool match(std::string_view text, std::size_t row);
  std::span<const DraftValue> values() const { return values_; }

  struct Member {
    std::string_view prefix;  // From the end of the member before, up to the value or its quote.
    SlotSpec spec{};          // A reference, or text if no column has the value.
    bool is_optional = false;

    bool is_quoted() const { return prefix.back() == '"'; }
  };

 private:
  MemberTemplate(std::vector<Member> members, std::string_view tail, const Siblings& siblings);
  void add_piece(const SlotSpec& spec, std::string_view context);
  std::size_t take_reference(const Member& member, std::string_view text, std::size_t at,
                             std::size_t row);
  std::size_t take_stored(const Member& member, std::string_view text, std::size_t at);

  std::vector<Member> members_;
  std::string_view tail_;
  Siblings siblings_;
  std::string example_;
  std::vector<Piece> pieces_;
  std::vector<DraftValue> values_;
  std::string scratch_;
};

}  // namespace lynxdb::segment
