#include "platform/client/row_stream.h"

#include <fmt/format.h>

#include <utility>

#include "platform/base/json.h"

namespace lynxdb::client {
namespace {

constexpr std::string_view kMeta = R"({"__meta":)";
constexpr std::string_view kError = R"({"__error":)";

std::string partial_of(const base::Json& meta) {
  if (!meta["partial"].is_true()) return {};
  std::string text = "the result is missing events that are unreachable";
  std::string_view separator = ": ";
  for (const base::Json& part : meta["missing"].items()) {
    if (!part["reason"].is_string() || !part["partitions"].is_array()) continue;
    const std::string reason = part["reason"].text();
    const std::size_t partitions = part["partitions"].items().size();
    text += separator;
    separator = "; ";
    text += partitions == 0 ? reason
                            : fmt::format("the newest of {} partition{} ({})", partitions,
                                          partitions == 1 ? "" : "s", reason);
  }
  return text;
}

}  // namespace

Result<> RowStream::add(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    if (end == std::string_view::npos) {
      if (bytes.size() > line_bytes_max_ - rest_.size())
        return Error{ErrorCode::kOutOfBudget, "the server sent a row of more than " +
                                                  std::to_string(line_bytes_max_) + " bytes"};
      rest_.append(bytes);
      return {};
    }
    if (rest_.empty()) {
      TRY(take_line(bytes.substr(0, end)));
    } else {
      rest_.append(bytes.substr(0, end));
      TRY(take_line(rest_));
      rest_.clear();
    }
    bytes.remove_prefix(end + 1);
  }
  return {};
}

Result<> RowStream::take_line(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (line.empty()) return {};
  if (held_) TRY(on_row_(*std::exchange(held_, std::nullopt)));
  if (line.starts_with(kMeta) || line.starts_with(kError)) {
    held_ = std::string(line);
    return {};
  }
  return on_row_(line);
}

Result<StreamEnd> RowStream::end() {
  if (!rest_.empty()) TRY(take_line(std::exchange(rest_, {})));
  const Error cut{ErrorCode::kIo, "the server's response was cut off: rows are missing"};
  const base::Json last(held_.value_or(""));
  StreamEnd end;
  if (const base::Json meta = last["__meta"]; meta.is_object()) {
    end.total = meta["total"].count();
    if (meta["scanned_withheld"].is_missing()) end.scanned = meta["scanned"].count();
    end.hints = meta["hints"].texts();
    end.partial = partial_of(meta);
  } else if (!last["__error"].is_missing()) {
    failure_ = read_error_object(last["__error"].source(), 0);
  } else {
    return cut;
  }
  return end;
}

}  // namespace lynxdb::client
