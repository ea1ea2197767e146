// The input is a template and, after a NUL byte, a line. Nothing crashes, the output is bounded,
// and it depends only on what the template says that it reads.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/check.h"
#include "query/logql/templates/template.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb::logql;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const auto compiled = Template::compile(input.substr(0, input.find('\0')));
  if (!compiled) return 0;
  const Template& text = **compiled;
  const std::string_view line = input.substr(input.find('\0') + 1);  // npos + 1 is 0.
  Labels labels = {{"a", line}, {"n", "42"}, {"j", R"({"a": [1, null, {"b": "c"}]})"}};
  std::string out;
  const bool is_rendered = text.render({labels, line, 1, 2}, out).has_value();
  LYNXDB_CHECK(out.size() <= (is_rendered ? std::size_t{1} << 20U : 0));

  const WantedLabels& read = text.labels_read();
  std::erase_if(labels, [&](const Label& label) { return read && !read->contains(label.name); });
  const TemplateInput least{labels, text.reads_line() ? line : "", 1, text.reads_clock() ? 2 : -1};
  std::string again;
  LYNXDB_CHECK(text.render(least, again).has_value() == is_rendered && again == out);
  return 0;
}
