#include "ingest/protocols/fluent/entries.h"

#include <algorithm>
#include <array>
#include <string>

#include "ingest/protocols/fluent/msgpack.h"
#include "ingest/protocols/fluent/otlp_entries.h"
#include "ingest/protocols/fluent/source_names.h"
#include "ingest/protocols/taken_names.h"

namespace lynxdb::protocols::fluent {
namespace {

// The first that a record has is its text.
constexpr std::array<std::string_view, 4> kTextKeys = {"log", "message", "msg", "MESSAGE"};

// What the members of a record say beyond fields; borrowed from it.
struct Roles {
  std::size_t text_rank = kTextKeys.size();
  std::string_view text;
  std::string_view source;
  std::string_view partial_id;
  bool is_last_piece = false;
  bool has_tag = false;
  bool has_kubernetes = false;
  bool may_have_taken_name = false;

  bool has_text() const { return text_rank < kTextKeys.size(); }
  // In Kubernetes the line is in `log`. Other text is a member of a JSON line that was merged into
  // the record, and is a field wherever else that line is sent.
  bool is_merged() const {
    return has_kubernetes && has_text() && text_rank > 0 && !text.starts_with('{');
  }
};

// Docker says in `source` what its files call `stream`.
bool is_stream(std::string_view name, std::string_view text) {
  return name == "source" && (text == "stdout" || text == "stderr");
}

Roles roles_of(std::string_view members) {
  Roles roles;
  while (!members.empty()) {
    const std::string_view name = take_text(members);
    std::string_view value = take_value(members).value_or("");
    const Token token = take_token(value).value_or(Token{});
    if (name == "tag") roles.has_tag = true;
    if (name == "kubernetes") roles.has_kubernetes = true;
    if (name.starts_with('_') || name == "host" ||
        (name == "source" && !is_stream(name, token.bytes)))
      roles.may_have_taken_name = true;
    if (name == "partial_last") roles.is_last_piece = token.bytes == "true" || token.number == 1;
    if (token.kind != Token::Kind::kBytes) continue;
    const auto rank =
        static_cast<std::size_t>(std::ranges::find(kTextKeys, name) - kTextKeys.begin());
    if (rank < roles.text_rank) {
      roles.text_rank = rank;
      roles.text = token.bytes;
    }
    if (name == "partial_id") roles.partial_id = token.bytes;
    if ((name == "source" || name == "_source") && !is_stream(name, token.bytes))
      roles.source = token.bytes;
  }
  return roles;
}

void write_fields(std::string_view members, const Roles& roles, bool is_piece,
                  event::JsonWriter& out) {
  while (!members.empty()) {
    std::string_view key = take_value(members).value_or("");
    const std::string_view value = take_value(members).value_or("");
    std::string_view peeked = value;
    const std::string_view text = take_token(peeked).value_or(Token{}).bytes;
    const Token name = take_token(key).value_or(Token{});
    if (name.bytes == kTextKeys.at(roles.text_rank)) continue;
    if (is_piece && name.bytes.starts_with("partial_")) continue;
    if (name.kind == Token::Kind::kUnsigned)
      out.name(std::to_string(name.number));
    else
      out.name(is_stream(name.bytes, text) ? "stream" : name.bytes);
    write_json(value, out);
  }
}

// Fluent Bit writes [time, metadata] in place of the time.
Token take_time(std::string_view& entry, std::string_view& metadata) {
  std::string_view header = take_value(entry).value_or("");
  const Token token = take_token(header).value_or(Token{});
  if (token.kind != Token::Kind::kArray) return token;
  std::string_view time = take_value(header).value_or("");
  metadata = take_value(header).value_or("");
  return take_token(time).value_or(Token{});
}

void write_metadata(std::string_view map, event::JsonWriter& out) {
  if (take_token(map).value_or(Token{}).kind != Token::Kind::kMap) return;
  while (!map.empty()) {
    const std::string_view name = take_text(map);
    const std::string_view value = take_value(map).value_or("");
    if (name != "otlp") write_json(value, out.name("metadata." + std::string(name)));
  }
}

// Fluent Bit marks where groups of OpenTelemetry's records begin and end by the times -1 and -2.
bool is_group_mark(const Token& time) {
  return time.kind == Token::Kind::kExtension &&
         (time.bytes.starts_with("\xff\xff\xff\xff") || time.bytes.starts_with("\xff\xff\xff\xfe"));
}

class EntryReader {
 public:
  EntryReader(std::string_view tag, const Sender& sender, ingest::Records& records)
      : tag_(tag),
        container_(container_of_kubernetes_tag(tag)),
        sender_(sender),
        records_(records),
        otlp_(records) {}

  // `entry`: a time and a record.
  Result<> add(std::string_view entry) {
    std::string_view metadata;
    const Token time = take_time(entry, metadata);
    const std::string_view map = take_value(entry).value_or("");
    if (is_group_mark(time)) {
      otlp_.set_group(map);
      return {};
    }
    std::string_view members = map;
    if (take_token(members).value_or(Token{}).kind != Token::Kind::kMap) {
      refuse("is not a map");
      return {};
    }
    const Roles roles = roles_of(members);
    ingest::Record record{.time_ns = time_ns_of(time), .fallback_host = sender_.fallback_host};
    if (record.time_ns == 0) record.time_ns.reset();
    if (sender_.times != nullptr) sender_.times->add(record.time_ns);
    const bool is_piece =
        sender_.partial_lines != nullptr && roles.has_text() && !roles.partial_id.empty();
    write(map, members, roles, is_piece);
    record.message = roles.has_text() ? roles.text : document_;
    record.fields = fields_;
    complete(record, roles, metadata);
    record.source = TRY(allowed_source(preferred_source(record.source, roles, map)));
    if (is_piece) {
      sender_.partial_lines->add(roles.partial_id, roles.is_last_piece, record, records_);
      return {};
    }
    record.message = record.message.substr(0, record.message.find_last_not_of("\r\n") + 1);
    records_.add(record);
    return {};
  }

  void refuse(std::string_view why) {
    records_.refuse("a record with the tag " + std::string(tag_.substr(0, 64)) + " " +
                    std::string(why));
  }

 private:
  void complete(ingest::Record& record, const Roles& roles, std::string_view metadata) {
    more_fields_.clear();
    event::JsonWriter more(more_fields_);
    if (roles.is_merged()) more.member(kTextKeys.at(roles.text_rank), roles.text);
    if (!roles.has_text() && !roles.source.empty()) more.member("record.source", roles.source);
    write_metadata(metadata, more);
    if (roles.may_have_taken_name)
      rename_taken(fields_, "record.", {.source = true, .time = record.time_ns.has_value()});
    input::append_members(more_fields_, fields_);
    record.fields = fields_;
    const std::string_view otlp = member_of(metadata, "otlp");
    if (!otlp.empty() || otlp_.is_in_group()) record = otlp_.complete(record, otlp);
  }

  std::string_view preferred_source(std::string_view service, const Roles& roles,
                                    std::string_view map) const {
    if (!records_.has_container_sources()) return roles.source;
    if (!service.empty()) return service;
    return container_.empty() ? container_of_docker_record(tag_, map) : container_;
  }

  // A key that is bound to tags must not lose a whole chunk over one record.
  Result<std::string_view> allowed_source(std::string_view preferred) const {
    if (!preferred.empty() && (!sender_.check_source || sender_.check_source(preferred)))
      return preferred;
    const std::string_view tag = tag_.empty() ? "fluent" : tag_;
    if (sender_.check_source) TRY(sender_.check_source(tag));
    return tag;
  }

  // A record without a text is a document, as a line of JSON is.
  void write(std::string_view map, std::string_view members, const Roles& roles, bool is_piece) {
    fields_.clear();
    event::JsonWriter fields(fields_);
    if (!roles.has_tag) fields.member("tag", tag_);
    if (roles.has_text()) return write_fields(members, roles, is_piece, fields);
    document_.clear();
    event::JsonWriter document(document_);
    write_json(map, document);
  }

  const std::string_view tag_;
  const std::string_view container_;
  const Sender& sender_;
  ingest::Records& records_;
  OtlpEntries otlp_;
  std::string fields_;
  std::string more_fields_;
  std::string document_;
};

}  // namespace

Result<> add_entries(const Message& message, const Sender& sender, ingest::Records& records) {
  EntryReader reader(message.tag, sender, records);
  if (message.is_single) return reader.add(message.entries);
  for (std::string_view rest = message.entries; !rest.empty();) {
    std::optional<std::string_view> entry = take_value(rest);
    const std::optional<Token> head = entry ? take_token(*entry) : std::nullopt;
    // Packed bytes that are no entries would be read as countless small numbers.
    if (!head || head->kind != Token::Kind::kArray) {
      reader.refuse("is truncated or malformed, and so is the rest of its message");
      break;
    }
    TRY(reader.add(*entry));
    if (records.is_too_large())
      return Error{ErrorCode::kOverloaded, "the events of a message use too much memory",
                   "send smaller chunks, or raise ingest.max_body_size"};
  }
  return {};
}

}  // namespace lynxdb::protocols::fluent
