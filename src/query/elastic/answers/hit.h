// What a hit shows of its event: `_source`, `fields` and `highlight`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/elastic/answers/document.h"
#include "query/elastic/answers/log_rows.h"
#include "query/elastic/json.h"
#include "query/elastic/query/clauses.h"
#include "query/expression/patterns/regex.h"

namespace lynxdb::elastic {

class HitShape {
 public:
  // From the body of a search, after its query was read. Errors: kInvalidArgument.
  static Result<HitShape> read(const Json& body, Clauses& clauses);

  // The members of a hit but `sort`, from a row of a query that ends with document_commands().
  void write(event::JsonWriter& out, const event::EventBatch& batch, std::size_t row,
             const FieldNames& as_text) const;
  bool is_for_logs_panel() const { return pre_tag_ == kGrafanaHighlightTag; }

 private:
  struct WantedField {
    std::string pattern;
    bool is_event_time = false;
    std::optional<DateFormat> format{};
  };
  struct Highlight {
    std::string field;
    query::RegexPtr regex;
  };

  Result<> read_source(const Json& source);
  Result<> read_fields(const Json& fields, const Clauses& clauses);
  Result<> read_highlight(const Json& highlight, Clauses& clauses);
  void write_source(event::JsonWriter& out, const Document& document,
                    const FieldNames& as_text) const;
  void write_fields(event::JsonWriter& out, const Document& document,
                    const event::EventBatch& batch, std::size_t row) const;
  void write_highlight(event::JsonWriter& out, const Document& document) const;
  // Empty: nothing was found in it.
  std::string marked(std::string_view field, std::string_view text) const;

  bool has_source_ = true;
  std::vector<std::string> includes_;
  std::vector<std::string> excludes_;
  std::vector<WantedField> fields_;  // A later one wins.
  std::vector<Highlight> highlights_;
  std::string pre_tag_ = "<em>";
  std::string post_tag_ = "</em>";
};

}  // namespace lynxdb::elastic
