// lynxdb formats: what files are taken for, each with its first event.
#include <array>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "cli/remote/server_failure.h"
#include "platform/base/clock.h"
#include "query/files/members.h"
#include "query/files/shaped_stream.h"

namespace lynxdb::cli {
namespace {

void declare_formats_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--sourcetype", "NAME", arguments.sourcetype,
              "input format (json, syslog, clf, raw) or a label for the events");
  declare_encoding_flag(flags, arguments);
}

std::string_view packing_of(query::Compression compression) {
  constexpr std::array kPackings = {"", "gzip, ", "zstd, ", "bzip2, ", "xz, ", "lzma, "};
  return kPackings.at(static_cast<std::size_t>(compression));
}

// The first lines of `input`, about as much as was looked at to tell what it is.
Result<std::string> first_lines(query::ByteStream& input) {
  std::string lines;
  std::string piece(input::kBeginningBytes, '\0');
  while (lines.size() < input::kBeginningBytes) {
    const std::size_t n = TRY(input.read(piece));
    if (n == 0) return lines;
    lines.append(piece, 0, n);
  }
  const std::size_t whole = lines.rfind('\n');
  if (whole != std::string::npos) lines.resize(whole + 1);
  return lines;
}

std::string value_in(const event::EventBatch& batch, std::string_view name, std::size_t row) {
  return event::text(batch.cell(name, row));
}

std::string sourcetypes_in(const event::EventBatch& batch) {
  std::map<std::string, std::size_t> counts;
  for (std::size_t row = 0; row < batch.rows(); ++row)
    ++counts[value_in(batch, "_sourcetype", row)];
  std::string text;
  for (const auto& [name, count] : counts) {
    if (!text.empty()) text += ", ";
    text += name + " (" + std::to_string(count) + ")";
  }
  return text;
}

Result<std::string> description(query::Member& file, event::ParserOptions parser,
                                const input::Encoding& encoding) {
  constexpr std::size_t kExampleBytesMax = 300;
  std::string text = file.name + "\n  form         " + std::string(packing_of(file.compression));
  std::string trouble;
  query::ShapeOptions options{.kinds = query::kinds_of(parser.format),
                              .name = file.name,
                              .tell = [&trouble](std::string what) { trouble = std::move(what); },
                              .encoding = encoding};
  std::unique_ptr<query::ByteStream> input = file.take_bytes();
  query::Beginning beginning = TRY(query::read_beginning(*input, options));
  text += input::description(beginning.shape) + "\n";
  input = query::convert_lines(std::move(beginning), std::move(input), std::move(options));
  const auto lines = std::make_shared<std::string>(TRY(first_lines(*input)));
  const std::size_t size = lines->size();
  lines->append(event::EventParser::kPaddingBytes, '\0');
  bool met_invalid = false;
  const query::TextChunk chunk = query::in_utf8(
      {.owner = lines, .lines = std::string_view(*lines).substr(0, size)}, &met_invalid);
  if (met_invalid && trouble.empty()) trouble = input::invalid_bytes_hint({});
  const event::InputTraits traits =
      event::TimeProbe(parser).traits_of(chunk.lines, file.written_ns, file.name);
  const event::ParsedChunk parsed =
      event::EventParser(std::move(parser)).parse(chunk.lines, chunk.owner, {.traits = &traits});
  if (!trouble.empty()) text += "  trouble      " + trouble + "\n";
  if (parsed.batch.rows() == 0) return text += "  events       none\n";
  text += "  sourcetypes  " + sourcetypes_in(parsed.batch) + "\n  _time        " +
          (traits.first_time_ns ? value_in(parsed.batch, "_time", 0)
                                : "none found: using the file's modification time") +
          "\n";
  std::string example = value_in(parsed.batch, "_raw", 0);
  if (example.size() > kExampleBytesMax)
    example.replace(kExampleBytesMax, std::string::npos, "...");
  return text += "  example      " + example + "\n";
}

int run_formats_command(const Session& given) {
  if (given.arguments.positionals.empty())
    return wrong_arguments(given, kFormatsCommand, "specify files, or - for standard input");
  Session session = given;
  session.arguments.files = session.arguments.positionals;
  const PipeInput input =
      TRY(or_failure(session, resolve_input(session, base::real_clock().wall_ns())));
  int code = kExitOk;
  const query::Cancellation never;
  const auto members = query::Members::of(input.listing, never);
  while (true) {
    Result<std::optional<query::Member>> member = members->next();
    if (member.has_value() && !*member) break;
    const Result<std::string> text =
        member.has_value() ? description(**member, input.parser, input.encoding) : member.error();
    if (!text.has_value())
      code = report_failure(session.console, text.error());
    else if (!print_data(session.console, *text))
      return kExitFailure;
  }
  report_skipped(session, members->skipped());
  return code;
}

}  // namespace

const Command kFormatsCommand = {.name = "formats",
                                 .arguments = "FILE...",
                                 .summary = "show the detected format and first event of each file",
                                 .declare_flags = declare_formats_flags,
                                 .run = run_formats_command};

}  // namespace lynxdb::cli
