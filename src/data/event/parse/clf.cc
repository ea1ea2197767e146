#include "data/event/parse/clf.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "data/event/parse/key_value.h"
#include "data/event/parse/text.h"
#include "platform/base/ascii.h"
#include "platform/base/text_search.h"

namespace lynxdb::event {
namespace {

struct Quoted {
  std::string_view text;  // Null data(): not there.
  bool has_escapes = false;
};

struct ClfLine {
  std::string_view virtual_host;
  std::string_view client_ip;
  std::string_view ident;
  std::string_view user;
  std::int64_t time_ns = 0;
  std::string_view numeric_time;  // If its month is a number, which may be the day.
  std::string_view behind_time;
  bool may_lack_ident = false;
  Quoted request;
  std::string_view status;
  std::string_view bytes;
  Quoted referer;
  Quoted user_agent;
  std::string_view rest;
  std::string_view frontend;  // Of HAProxy.
  std::string_view backend;
  std::string_view server;
};

// Takes a line apart from left to right.
class Scanner {
 public:
  explicit Scanner(std::string_view text) : rest_(text) {}

  std::string_view rest() const { return rest_; }
  bool at_end() const { return rest_.empty(); }

  bool take(char c) {
    if (rest_.empty() || rest_.front() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void skip(std::size_t bytes) { rest_.remove_prefix(bytes); }
  void skip_spaces() {
    while (take(' ')) {
    }
  }

  // Up to the next space; empty when there is none.
  std::string_view word() {
    const std::size_t space = rest_.find(' ');
    const std::string_view out = rest_.substr(0, space);
    rest_.remove_prefix(out.size());
    return out;
  }

  bool quoted(Quoted& out) {
    if (rest_.empty() || rest_.front() != '"') return false;
    std::size_t i = base::find_json_special(rest_, 1);
    while (i < rest_.size()) {
      if (rest_[i] == '"') {
        out.text = rest_.substr(1, i - 1);
        rest_.remove_prefix(i + 1);
        return true;
      }
      // A backslash takes the next byte with it; control characters are text like any other.
      const bool is_escape = rest_[i] == '\\';
      out.has_escapes = out.has_escapes || is_escape;
      i = base::find_json_special(rest_, std::min(i + (is_escape ? 2 : 1), rest_.size()));
    }
    return false;
  }

 private:
  std::string_view rest_;
};

bool is_number_or_dash(std::string_view text) {
  if (text == "-") return true;
  return !text.empty() && text.size() <= 18 &&
         std::ranges::all_of(text, [](char c) { return base::is_digit(c); });
}

// `text` stands behind a bracket.
std::optional<FoundTimestamp> time_at(std::string_view text, const TimestampDefaults& defaults) {
  if (text.size() < 20 || !base::is_digit(text[0])) return std::nullopt;
  const bool is_iso = text[4] == '-';
  return is_iso ? iso_timestamp_at(text, defaults) : clf_timestamp_at(text, defaults);
}

// `21/07/2026:07:02:42 +0000] "`. An ambiguous date is counted only once the line fits.
std::optional<FoundTimestamp> numeric_time_at(std::string_view text, TimestampDefaults defaults,
                                              ClfLine& line) {
  constexpr std::size_t kTimeBytesMax = 48;
  const std::size_t close = text.substr(0, kTimeBytesMax).find(']');
  if (close == std::string_view::npos || text.find('"', close) == std::string_view::npos)
    return std::nullopt;
  defaults.undecided_dates = defaults.unknown_zones = nullptr;
  defaults.clock_before_ns = 0;
  const std::optional<FoundTimestamp> time = find_timestamp(text.substr(0, close), defaults);
  if (!time || time->begin != 0 || time->end != close) return std::nullopt;
  line.numeric_time = text.substr(0, close);
  return time;
}

bool begins_like_numeric_date(std::string_view text) {
  const auto separates = [](char c) { return c == '/' || c == '-' || c == '.'; };
  return text.size() >= 20 && base::is_digit(text[0]) &&
         (separates(text[1]) || separates(text[2]) || separates(text[4]));
}

// Finds ` [time] ` and leaves `in` behind it; the answer is what stands before. The bracket is near
// the start of every such line, and missing from most others.
std::optional<std::string_view> scan_time(Scanner& in, const TimestampDefaults& defaults,
                                          ClfLine& line) {
  constexpr std::size_t kHeadBytesMax = 512;
  const std::string_view text = in.rest();
  const std::string_view head = text.substr(0, kHeadBytesMax);
  for (std::size_t at = head.find('['); at != std::string_view::npos; at = head.find('[', at + 1)) {
    if (at == 0 || text[at - 1] != ' ') continue;
    std::optional<FoundTimestamp> time = time_at(text.substr(at + 1), defaults);
    if (!time && begins_like_numeric_date(text.substr(at + 1)))
      time = numeric_time_at(text.substr(at + 1), defaults, line);
    if (!time) continue;
    line.time_ns = time->ns;
    in.skip(at + 1 + time->end);
    if (!in.take(']') || !in.take(' ')) return std::nullopt;
    line.behind_time = in.rest();
    return text.substr(0, at - 1);
  }
  return std::nullopt;
}

bool is_address(std::string_view word) {
  const auto count = [&](char c) { return std::count(word.begin(), word.end(), c); };
  if (word.find_first_not_of("0123456789.") == std::string_view::npos) return count('.') == 3;
  return count(':') >= 2 &&
         word.find_first_not_of("0123456789abcdefABCDEF:.") == std::string_view::npos;
}

// `shop.example:443`, but no time and no number.
bool is_virtual_host(std::string_view word) {
  const bool has_letter = std::any_of(word.begin(), word.end(), base::is_alpha);
  return word.find_first_of("[(\"=/") == std::string_view::npos &&
         (has_letter || word.find('.') != std::string_view::npos) &&
         !(word.size() > 10 && word[4] == '-' && word[10] == 'T');
}

// More than three words before the time: others may stand in front, and users may have spaces in
// their names. The client is an address, or the third word from the end.
bool read_many_names(std::string_view text, ClfLine& line) {
  constexpr std::size_t kWordsMax = 12;
  std::array<std::string_view, kWordsMax> words;
  std::size_t count = 0;
  for (Scanner in(text); !in.at_end(); ++count) {
    if (count == kWordsMax) return false;
    words[count] = in.word();
    if (words[count].empty()) return false;
    in.take(' ');
  }
  if (count < 3) return false;
  std::size_t client = count - 3;
  for (std::size_t i = count - 2; i-- > 0;) {
    if (!is_address(words[i])) continue;
    client = i;
    break;
  }
  line.ident = words[client + 1];
  line.user = text.substr(static_cast<std::size_t>(words[client + 2].data() - text.data()));
  // `203.0.113.7, 10.0.0.2`: whom proxies named, the client first.
  while (client > 0 && words[client - 1].ends_with(',')) --client;
  line.client_ip = words[client];
  if (line.client_ip.size() > 1 && line.client_ip.ends_with(',')) line.client_ip.remove_suffix(1);
  constexpr std::size_t kWordsBeforeMax = 2;
  if (client > kWordsBeforeMax) return false;
  if (client > 0 && is_virtual_host(words[0])) line.virtual_host = words[0];
  return client == 0 || find_level(text).empty();  // Else it is a message that quotes such a line.
}

// What stands before the time: client, ident and user.
bool read_names(std::string_view text, ClfLine& line) {
  Scanner in(text);
  line.client_ip = in.word();
  if (line.client_ip.empty() || !in.take(' ')) return false;
  line.ident = in.word();
  if (line.ident.empty()) return false;
  if (!in.take(' ')) {
    line.user = std::exchange(line.ident, {});
    return line.may_lack_ident && is_address(line.client_ip);
  }
  line.user = in.word();
  if (line.user.empty()) return false;
  return in.at_end() || read_many_names(text, line);
}

// Mostly the request follows the time at once; some put a host or a duration between.
bool scan_request(Scanner& in, Quoted& request) {
  constexpr int kOthersMax = 3;
  for (int i = 0; i <= kOthersMax; ++i) {
    if (in.quoted(request)) {
      if (!in.take(' ')) return false;
      if (in.rest().empty() || in.rest().front() != '"') return true;
    } else if (in.word().empty() || !in.take(' ')) {
      return false;
    }
  }
  return false;
}

// HAProxy's format, behind `client_ip:port [time] `:
//
//   frontend backend/server 10/0/30/69/109 200 2750 - - ---- 1/1/1/1/0 0/0 "GET /a HTTP/1.1"
bool scan_haproxy(Scanner& in, std::string_view client, ClfLine& line) {
  std::array<std::string_view, 5> words;
  for (std::string_view& word : words) {
    word = in.word();
    if (word.empty() || !in.take(' ')) return false;
  }
  const auto [frontend, servers, times, status, bytes] = words;
  const std::size_t port = client.rfind(':');
  const std::size_t slash = servers.find('/');
  if (port == std::string_view::npos || slash == std::string_view::npos) return false;
  if (std::count(times.begin(), times.end(), '/') < 3) return false;
  line.status = status == "-1" ? "-" : status;  // The client left before there was one.
  line.bytes = bytes.substr(bytes.starts_with('+') ? 1 : 0);
  if (!is_number_or_dash(line.status) || !is_number_or_dash(line.bytes)) return false;
  const std::size_t quote = in.rest().rfind(" \"");
  if (quote == std::string_view::npos) return false;
  in.skip(quote + 1);
  if (!in.quoted(line.request)) return false;
  line.client_ip = client.substr(0, port);
  line.frontend = frontend.substr(0, frontend.find('~'));  // The mark of TLS.
  line.backend = servers.substr(0, slash);
  line.server = servers.substr(slash + 1);
  return true;
}

bool scan_line(std::string_view text, const TimestampDefaults& defaults, ClfLine& line) {
  Scanner in(text);
  const std::optional<std::string_view> names = scan_time(in, defaults, line);
  if (!names) return false;
  if (names->find(' ') == std::string_view::npos) return scan_haproxy(in, *names, line);
  if (!read_names(*names, line)) return false;
  if (!scan_request(in, line.request)) return false;
  line.status = in.word();
  if (!is_number_or_dash(line.status) || !in.take(' ')) return false;
  line.bytes = in.word();
  if (!is_number_or_dash(line.bytes)) return false;

  Scanner combined = in;
  combined.skip_spaces();
  if (combined.quoted(line.referer)) {
    combined.skip_spaces();
    if (combined.quoted(line.user_agent)) {
      line.rest = combined.rest();
      return true;
    }
  }
  line.referer = {};
  line.user_agent = {};
  line.rest = in.rest();
  return true;
}

// One space for each run of them outside quotes.
std::string with_single_spaces(std::string_view text) {
  std::string out;
  bool is_quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ' ' && !is_quoted && (out.empty() || out.back() == ' ')) continue;
    out += text[i];
    if (text[i] == '"') is_quoted = !is_quoted;
    if (text[i] == '\\' && i + 1 < text.size()) out += text[++i];
  }
  return out;
}

// A second try for a line that has a time and then a quote, but padded or empty columns.
bool scan_padded_line(std::string_view text, const TimestampDefaults& defaults, Arena& arena,
                      ClfLine& line) {
  Scanner request(line.behind_time);
  request.skip_spaces();
  if (!request.take('"')) return false;
  const std::string single = with_single_spaces(text);
  ClfLine fresh;
  fresh.may_lack_ident = true;
  if (ClfLine tried = fresh; !scan_line(single, defaults, tried)) return false;
  line = fresh;
  return scan_line(arena.copy(single), defaults, line);
}

void set_quoted(BatchAssembler& assembler, Slot slot, const Quoted& quoted) {
  if (!assembler.is_field(slot)) return;
  assembler.set_text(
      slot, quoted.has_escapes ? unescape_quoted(quoted.text, assembler.arena()) : quoted.text);
}

void set_int(BatchAssembler& assembler, Slot slot, std::string_view digits) {
  if (digits == "-" || !assembler.is_field(slot)) return;
  std::int64_t value = 0;  // At most 18 digits.
  for (const char c : digits) value = value * 10 + (c - '0');
  assembler.set(slot, ValueView::integer(value));
}

// Three words are method, uri and protocol; anything else stays whole.
void set_request(BatchAssembler& assembler, const Quoted& quoted) {
  const std::string_view request = quoted.text;
  const std::size_t first = request.find(' ');
  const std::size_t last = request.rfind(' ');
  const bool three = first != std::string_view::npos && first > 0 && last > first + 1 &&
                     last + 1 < request.size() && request.find(' ', first + 1) == last;
  if (!three) return set_quoted(assembler, kSlotRequest, quoted);
  set_quoted(assembler, kSlotMethod, {request.substr(0, first), quoted.has_escapes});
  set_quoted(assembler, kSlotUri,
             {request.substr(first + 1, last - first - 1), quoted.has_escapes});
  set_quoted(assembler, kSlotProtocol, {request.substr(last + 1), quoted.has_escapes});
}

}  // namespace

std::optional<RowHead> add_clf(BatchAssembler& assembler, std::string_view text,
                               const TimestampDefaults& defaults) {
  ClfLine line;
  bool fits = scan_line(text, defaults, line);
  if ((!fits || line.user.ends_with(' ')) && !line.behind_time.empty()) [[unlikely]]
    fits = scan_padded_line(text, defaults, assembler.arena(), line) || fits;
  if (!fits) return std::nullopt;
  if (!line.numeric_time.empty() && assembler.wants_time())
    (void)find_timestamp(line.numeric_time, defaults);
  assembler.set_text(kSlotVirtualHost, line.virtual_host);
  assembler.set_text(kSlotClientIp, line.client_ip);
  assembler.set_text(kSlotIdent, line.ident);
  assembler.set_text(kSlotUser, line.user);
  set_request(assembler, line.request);
  set_int(assembler, kSlotStatus, line.status);
  set_int(assembler, kSlotBytes, line.bytes);
  set_quoted(assembler, kSlotReferer, line.referer);
  set_quoted(assembler, kSlotUserAgent, line.user_agent);
  if (!line.frontend.empty()) {
    assembler.set_text(assembler.slot("frontend"), line.frontend);
    assembler.set_text(assembler.slot("backend"), line.backend);
    assembler.set_text(assembler.slot("server"), line.server);
  }

  RowHead head;
  head.raw = text;
  head.time_ns = line.time_ns;
  head.sourcetype = "clf";
  if (line.rest.empty()) return head;
  const TextMeta meta = add_key_values(assembler, line.rest, defaults, PairTimes::kChosen);
  head.host = meta.host;
  if (meta.time) {
    head.time_ns = meta.time->ns;
    head.is_chosen_time = true;
  }
  return head;
}

void add_uvicorn_request(BatchAssembler& assembler, std::string_view line) {
  constexpr std::string_view kLevel = "INFO: ";
  if (!line.starts_with(kLevel)) return;
  Scanner in(line.substr(kLevel.size()));
  in.skip_spaces();
  const std::string_view client = in.word();
  const std::size_t port = client.rfind(':');
  Quoted request;
  if (port == std::string_view::npos || !in.take(' ') || !in.take('-') || !in.take(' ') ||
      !in.quoted(request) || !in.take(' '))
    return;
  const std::string_view status = in.word();
  if (status.size() != 3 || !is_number_or_dash(status)) return;
  assembler.set_text(kSlotClientIp, client.substr(0, port));
  set_request(assembler, request);
  set_int(assembler, kSlotStatus, status);
}

}  // namespace lynxdb::event
