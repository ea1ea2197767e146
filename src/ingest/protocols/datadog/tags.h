// Datadog's tags, `env:prod,team:a,team:b,canary`, as fields.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::protocols::datadog {

// Borrows the texts that it is given.
class Tags {
 public:
  // Any bytes. Takes up to 16 bytes of memory for each, so the caller limits their number.
  void add(std::string_view list);
  void add(const Tags& others);
  Tags distinct() const;  // Without repeats.

  // The first value of that name, or "".
  std::string_view find(std::string_view name) const;
  // Appends members of a JSON object. A name with several values makes a list, and so do the tags
  // without a name, as `tags`. `host` and `source` are labels, and left out.
  void append_fields(std::string& members) const;
  // Appends the values of the tag `name` that differ from `kept`, if any, as the member `copy`.
  void append_others(std::string_view name, std::string_view kept, std::string_view copy,
                     std::string& members) const;

 private:
  struct Tag {
    std::string_view name;
    std::string_view value;
    auto operator<=>(const Tag&) const = default;
  };

  static void append_field(std::string_view name, std::span<const Tag> values,
                           std::string& members);

  std::vector<Tag> tags_;
};

}  // namespace lynxdb::protocols::datadog
