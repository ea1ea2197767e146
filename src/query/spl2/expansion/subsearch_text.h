// Rows as search text: the result of `format` and `return`, and the condition of a subsearch.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "query/spl2/ast.h"

namespace lynxdb::spl2 {

inline constexpr std::size_t kSubsearchRowsMax = 10'000;
inline constexpr std::size_t kSubsearchBytesMax = std::size_t{8} << 20U;

struct SubsearchCell {
  std::string name;             // Empty: the values are search text themselves.
  std::vector<Literal> values;  // At least one, and no nulls. Times are epoch seconds.
};
using SubsearchRow = std::vector<SubsearchCell>;  // Never empty.
using SubsearchRows = std::vector<SubsearchRow>;

// Whether its text means "any row, with all of its cells".
bool is_plain_format(const FormatCommand& format);
std::string formatted_text(const SubsearchRows& rows, const FormatCommand& format);

// A search with the meaning of the plain format, whose cost per event grows only with the
// logarithm of the number of rows. Like all texts here, it is in Splunk's dialect.
std::string condition_text_of(const SubsearchRows& rows);
// `field OP value`; for = and !=, any or none of the values.
std::string comparison_text_of(const std::string& field, Op op, const std::vector<Literal>& values);

}  // namespace lynxdb::spl2
