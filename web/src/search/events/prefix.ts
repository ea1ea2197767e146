// The start of a text line repeats the time and the level, which have columns of their own.

const CLOCK = String.raw`\d\d:\d\d:(\d\d)(?:[.,]\d+)?`;
const DATE = String.raw`\d{4}[-/]\d\d[-/]\d\d[T ]|(?:\w{3} )?\w{3} [ \d]\d |\d\d[-/]\w{2,3}[-/]\d{4}[: ]|[IWEF]\d{4} |`;
const ZONE = String.raw`(?:Z| ?[+-]\d\d:?\d\d| (?:UTC|GMT|[A-Z]{1,2}[SD]T|CET))?`;
const TIME = new RegExp(
  String.raw`^(?:<\d+>(?:1 )?|(?:time|ts|timestamp)=)?["[]?(?:${DATE})${CLOCK}${ZONE}["\]]?:?\s+(?:[-|] )?`,
);
const ACCESS_TIME = /^(\S+ )(?:- - |(\S+ \S+ ))\[\d\d\/\w{3}\/\d{4}:\d\d:\d\d:(\d\d) [+-]\d{4}\] /;
const LEVEL =
  /^(?:(?:level|lvl)=)?\[?\s*(trace|debug|info|notice|warn(?:ing)?|error|fatal|critical)\s*\]?:?\s+(?:[-|] )?/i;

/** A time is dropped only if it is the event's own, which the seconds show in any zone. */
export function withoutPrefix(line: string, time: string, level: string): string {
  const seconds = time.slice(17, 19);
  const timeless = (text: string) => text.replace(TIME, (all, own) => (own === seconds ? "" : all));
  const access = ACCESS_TIME.exec(line);
  if (access?.[3] === seconds) return access[1] + (access[2] ?? "") + line.slice(access[0].length);
  // "Error reading the file" is a sentence.
  const levelless = (text: string) =>
    level ? text.replace(LEVEL, (all) => (/^[A-Z]?[a-z]+ +$/.test(all) ? all : "")) : text;
  const rest = timeless(line);
  return (rest === line ? timeless(levelless(line)) : levelless(rest)) || line;
}
