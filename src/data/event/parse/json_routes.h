// JSON lines whose members come and go. Twenty optional fields make a million layouts, but only a
// few literals can follow each value: these are learned from layouts, and a line is read by going
// from value to value on whichever fits.
//
// A literal stood between the same two members, nested the same way, in a valid object. So every
// route from the beginning to an end is a valid object, too, as with a layout (json_layout.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "data/event/parse/json_layout.h"

namespace lynxdb::event {

// Belongs to one thread. Its memory is bounded: when it is full, it forgets everything.
class JsonRoutes {
 public:
  explicit JsonRoutes(std::size_t fields_max) : fields_max_(fields_max) {}

  struct Value {
    JsonSlice slice;
    std::uint32_t member = 0;
  };
  struct Match {
    const char* line_end = nullptr;  // Behind the LF.
    std::span<const Value> values;   // Of different names; valid until the next call.
  };

  // Preconditions as JsonLayout::match.
  std::optional<Match> match(const char* line);

  // False when members have got other numbers.
  bool learn(const JsonLayout& layout);

  std::size_t members() const { return members_.size(); }
  const std::string& name(std::uint32_t member) const { return members_[member].name; }

 private:
  static constexpr std::uint32_t kNone = 0xffffffffU;

  // A literal, and the value behind it.
  struct Step {
    JsonLayout::Literal literal;
    std::uint32_t member = kNone;  // kNone: the literal ends the line.
    std::uint32_t next = kNone;    // The first step behind that member.
    std::uint32_t other = kNone;   // What may stand here instead.
    bool may_be_envelope = false;
  };
  struct Member {
    std::string name;
    JsonLayout::Nesting nesting;
    std::uint32_t first = kNone;  // Of the steps behind it.
  };

  void forget();
  bool number_members(const JsonLayout& layout, std::vector<std::uint32_t>& numbers);
  void add_step(std::uint32_t& first, const JsonLayout& layout, std::size_t literal,
                std::uint32_t member);
  template <bool Avx2>
  LYNXDB_INLINE const char* match_inlined(const char* line);
  const char* match_avx2(const char* line);

  const std::size_t fields_max_;
  std::vector<Step> steps_;
  std::uint32_t first_ = kNone;
  std::string bytes_;  // Of all literals, each padded to whole blocks.
  std::vector<Member> members_;
  std::unordered_map<std::string, std::uint32_t> numbers_;
  std::vector<std::uint64_t> last_lines_;  // That had each member.
  std::uint64_t lines_ = 0;
  std::vector<Value> values_;  // Room for all members, and one more.
  std::size_t count_ = 0;      // Of the last match.
};

}  // namespace lynxdb::event
