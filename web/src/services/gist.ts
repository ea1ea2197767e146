// A pattern for a narrow card, as `spotlight` shortens its samples.

const PREAMBLE =
  /^(?:(?:(?:time=|ts=|[IWEF]<\*> )?["[]?<time>\S*|\[?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\]?:?|level=\w+|<\*> \S+:<\*>\]|<\*> --- \[[^\]]*\] \S+ :|\S+\.\S+#<\*>|\w+(?:ID|Id|_id)(?:: |=)<\*>|[-|]) +)+(?:msg=)?/;
const SHORT_MAX = 100;

export function gistOf(pattern: string): string {
  const text = pattern.replace(PREAMBLE, "") || pattern;
  const [, name, cause] = /^.*\b(\w+(?:Exception|Error)): (.+)/.exec(text) ?? [];
  if (!cause || text.length <= SHORT_MAX) return text;
  return `${cause.replace(/^([^[\]]+)\].*/, "$1")} ← ${name}`;
}
