#include "data/input/event_xml.h"

#include <pugixml.hpp>

#include <algorithm>
#include <array>

#include "data/input/record_fields.h"
#include "data/input/row_writer.h"
#include "data/input/table_record.h"

namespace lynxdb::input {
namespace {

constexpr std::string_view kEvent = "<Event";
constexpr std::string_view kEventEnd = "</Event>";
constexpr std::string_view kXmlSpaces = " \t\r\n";

// What stands around events and says nothing of them.
constexpr std::array<std::string_view, 4> kFrames = {"<Events", "</Events", "<?", "<!--"};

bool begins_event(std::string_view text) {
  return text.starts_with(kEvent) && text.size() > kEvent.size() &&
         std::string_view(" \t\r\n>").find(text[kEvent.size()]) != kNone;
}

// Attributes whose names do not say what they name.
std::string_view name_of(std::string_view element, std::string_view attribute) {
  if (element == "Provider" && attribute == "Name") return "Provider";
  if (element == "Provider" && attribute == "Guid") return "ProviderGuid";
  return attribute == "SystemTime" ? element : attribute;
}

class Fields {
 public:
  void add(std::string_view name, std::string_view value) {
    if (!name.empty() && !value.empty()) append_plain_value(value, fields_.add(name));
  }
  // What the event's program calls like something of the system has the name of its part before it.
  void end_system() { system_fields_ = fields_.size(); }
  void add_own(std::string_view part, std::string_view name, std::string_view value) {
    if (fields_.place_of(name) >= system_fields_) return add(name, value);
    add(std::string(part) + '.' + std::string(name), value);
  }
  void give(std::string& out) { fields_.give(out); }

 private:
  RecordFields fields_;
  std::size_t system_fields_ = 0;
};

void add_system(const pugi::xml_node& system, Fields& fields) {
  for (const pugi::xml_node& element : system.children()) {
    fields.add(element.name(), element.child_value());
    for (const pugi::xml_attribute& attribute : element.attributes())
      fields.add(name_of(element.name(), attribute.name()), attribute.value());
  }
  fields.end_system();
}

bool has_elements(const pugi::xml_node& node) {
  return std::ranges::any_of(node.children(), [](const pugi::xml_node& child) {
    return child.type() == pugi::node_element;
  });
}

// `<Data Name='user'>amy</Data>`, `<Data>amy</Data>`, and in UserData `<user>amy</user>` at any
// depth.
void add_data(const pugi::xml_node& part, Fields& fields) {
  pugi::xml_node node = part.first_child();
  while (node) {
    if (node.type() == pugi::node_element && !has_elements(node)) {
      const pugi::xml_attribute name = node.attribute("Name");
      fields.add_own(part.name(), name ? name.value() : node.name(), node.child_value());
    }
    if (node.first_child()) {
      node = node.first_child();
      continue;
    }
    while (node != part && !node.next_sibling()) node = node.parent();
    node = node == part ? pugi::xml_node() : node.next_sibling();
  }
}

// In words of the reader's language: the message, and what the numbers of the system mean.
void add_rendered(const pugi::xml_node& rendered, Fields& fields) {
  for (const pugi::xml_node& element : rendered.children()) {
    const std::string_view name = element.name();
    if (name == "Message") {
      fields.add(name, element.child_value());
    } else if (name == "Keywords") {
      for (const pugi::xml_node& keyword : element.children())
        fields.add("KeywordsDisplayNames", keyword.child_value());
    } else {
      fields.add(std::string(name) + "DisplayName", element.child_value());
    }
  }
}

bool append_event(std::string_view xml, std::string& out) {
  pugi::xml_document document;
  constexpr unsigned kOptions = pugi::parse_cdata | pugi::parse_escapes | pugi::parse_eol;
  if (!document.load_buffer(xml.data(), xml.size(), kOptions, pugi::encoding_utf8)) return false;
  Fields fields;
  const pugi::xml_node event = document.child("Event");
  add_system(event.child("System"), fields);
  for (const pugi::xml_node& part : event.children()) {
    const std::string_view name = part.name();
    if (name == "System") continue;
    if (name == "RenderingInfo")
      add_rendered(part, fields);
    else
      add_data(part, fields);
  }
  fields.give(out);
  return true;
}

}  // namespace

bool EventXml::begins(std::string_view text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(kXmlSpaces), text.size()));
    if (begins_event(text)) return true;
    if (text.starts_with("<Events")) return true;
    if (!text.starts_with("<?xml")) return false;
    text.remove_prefix(std::min(text.find('>'), text.size() - 1) + 1);
  }
}

std::size_t EventXml::take_records(std::string_view text, bool is_end, std::string& out) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t bytes = take_next(text.substr(at), is_end, out);
    if (bytes == kNone) break;
    at += bytes;
  }
  return at;
}

std::size_t EventXml::take_next(std::string_view text, bool is_end, std::string& out) {
  const std::size_t spaces = std::min(text.find_first_not_of(kXmlSpaces), text.size());
  if (spaces > 0) return spaces;
  const bool may_wait = !is_end && text.size() <= kRecordBytesMax;
  if (may_wait && text.size() <= kEvent.size()) return kNone;
  if (!begins_event(text)) return take_other(text, is_end, out);
  const std::size_t end = text.find(kEventEnd);
  if (end == kNone && may_wait) return kNone;
  if (end == kNone) {  // Nor does an event behind it end.
    keep_as_text(text, out);
    return text.size();
  }
  const std::string_view event = text.substr(0, end + kEventEnd.size());
  if (!append_event(event, out)) keep_as_text(event, out);
  return event.size();
}

// A frame, or a line of text.
std::size_t EventXml::take_other(std::string_view text, bool is_end, std::string& out) {
  const bool is_frame =
      std::ranges::any_of(kFrames, [&](std::string_view frame) { return text.starts_with(frame); });
  std::size_t end = text.find(is_frame ? '>' : '\n');
  if (end == kNone && !is_end && text.size() <= kRecordBytesMax) return kNone;
  end = std::min(end, text.size() - 1) + 1;
  if (!is_frame) keep_as_text(text.substr(0, end), out);
  return end;
}

void EventXml::keep_as_text(std::string_view text, std::string& out) {
  if (trouble_.places++ == 0) {
    constexpr std::size_t kShownBytes = 60;
    trouble_.first = "not an XML event, kept as text: " +
                     std::string(text.substr(0, std::min(text.find('\n'), kShownBytes)));
  }
  out += text;
  if (!text.ends_with('\n')) out += '\n';
}

}  // namespace lynxdb::input
