// The values of the only column, one a line and without quotes: what a shell script wants.
#include <algorithm>
#include <string>

#include "query/output/terminal_text.h"
#include "query/output/utf8.h"
#include "query/output/writer.h"

namespace lynxdb::output {
namespace {

class ValueWriter final : public Writer {
 public:
  ValueWriter(const WriterOptions& options, OutputBuffer& out) : options_(options), out_(out) {}

  Result<> write(const event::EventBatch& batch) override {
    const event::ColumnPtr* column = TRY(only_column(batch));
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      if (column == nullptr)
        out_.append('\n');
      else
        append_lines((*column)->view(row));
      TRY(out_.flush_if_full());
    }
    return {};
  }

 private:
  // Null when all its rows are without a field. Errors: kInvalidArgument (several columns).
  Result<const event::ColumnPtr*> only_column(const event::EventBatch& batch) {
    if (options_.columns && options_.columns->size() > 1) return several(*options_.columns);
    std::vector<std::string> names;
    const event::ColumnPtr* only = nullptr;
    for (const std::size_t i : event::print_order(batch)) {
      const event::Field& field = batch.fields()[i];
      if (!field.named && field.column->null_count() == batch.rows()) continue;
      names.push_back(field.name);
      only = &field.column;
    }
    if (!name_.empty() && std::ranges::find(names, name_) == names.end() && !names.empty())
      names.insert(names.begin(), name_);
    if (names.size() > 1) return several(names);
    if (!names.empty()) name_ = names.front();
    return only;
  }

  static Error several(const std::vector<std::string>& names) {
    constexpr std::size_t kShown = 5;
    std::string list;
    for (std::size_t i = 0; i < std::min(names.size(), kShown); ++i)
      append_visible_text((i == 0 ? "" : ", ") + names[i], "", list);
    if (names.size() > kShown) list += ", ...";
    return {ErrorCode::kInvalidArgument,
            "the format value is for one column, but there are " + std::to_string(names.size()) +
                ": " + list,
            "end the query with the one that you want: | fields NAME"};
  }

  void append_lines(event::ValueView value) {
    if (value.type() == event::Type::kList) {
      for (std::size_t i = 0; i < value.list_size(); ++i) append_lines(value.list_at(i));
      return;
    }
    text_.clear();
    if (!value.is_null()) event::append_text(value, text_);
    shown_.clear();
    if (options_.terminal) append_visible_text(text_, "\n\t", shown_);
    out_.append(options_.terminal ? shown_ : as_valid_utf8(text_, shown_));
    out_.append('\n');
  }

  const WriterOptions options_;
  OutputBuffer& out_;
  std::string name_;
  std::string text_;
  std::string shown_;
};

}  // namespace

std::unique_ptr<Writer> make_value_writer(const WriterOptions& options, OutputBuffer& out) {
  return std::make_unique<ValueWriter>(options, out);
}

}  // namespace lynxdb::output
