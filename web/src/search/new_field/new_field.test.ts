import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCommand, parserFor, rexCommand, suggestedName } from "./commands";
import { derivePattern, locate, NUMBER, type Selected, tidied, valuesIn } from "./pattern";

/** The selection is between « and ». */
const selected = (marked: string): Selected => ({
  text: marked.replace(/[«»]/g, ""),
  start: marked.indexOf("«"),
  end: marked.indexOf("»") - 1,
});
const pickedText = ({ text, start, end }: Selected) => text.slice(start, end);

/** The selection, its kind, and other lines: with what the pattern should find in them, if anything. */
const CASES = [
  ["charged «12» items", "number", "12:00 charged  «-3.5» items, 4 left", "refunded 12 items"],
  ["sent «893» bytes", "number", "sent «7».", "sent 79,412 bytes", "sent 1.2.3", "sent 5k"],
  ["sent «79,412» bytes", "number", "sent «893» bytes", "sent «1,000,000»", "sent 1,5 bytes"],
  ["row=«200»,512", "number", "row=«404»,7"],
  ["took «12»ms", "number", "took «7»ms", "took 7s"],
  ["Waited for «90.8ms» due to", "duration", "Waited for «1m2.5s»", "Waited for «900µs»", "for 5s"],
  ["dial tcp «10.0.0.1:80»: refused", "address", "dial tcp «192.168.1.20»: timeout"],
  ["peer «fe80::1» left", "address", "peer «2001:db8::ff00:42» joined"],
  ['user "«Ann Lee»" left', "text", 'user "«a \\"b\\"»" came', 'user "«»"'],
  ["login of «zoë», from x", "word", "login of «李.w-2», from y", "login of «bob»"],
  ['"GET /a/b HTTP/1.1" 200 «512» "-"', "number", '"POST /c HTTP/2.0" 503 «9» "x"'],
  ['sync for role "a/b" («339» of 676)', "number", 'sync for secret "c" («1» of 2)'],
  ["failed: «no such host»", "text", "failed: «disk is full»\n  at f"],
  ["job «nightly backup» ended at 5", "text", "job «a b c» ended"],
  ["retry 1 retry «2»", "number", "retry 7 retry «8»"],
  ["«10.1.2.3» - - [x]", "address", "«10.9.9.9» - bob [y]", "to 10.9.9.9"],
  ["C:\\tmp\\(a+b)*? größe=«5»", "number", "größe=«66»"],
  ["[order][id: «30850953-0912»] ok", "word", "[pay][id: «ab-1»][x]"],
];

test("a pattern finds the same kind of value in the same place of other lines", () => {
  for (const [line = "", kind, ...others] of CASES) {
    const derived = derivePattern(selected(line));
    assert.equal(derived.kind, kind, line);
    for (const other of [line, ...others])
      assert.equal(
        new RegExp(derived.pattern).exec(selected(other).text)?.[1],
        other.includes("«") ? pickedText(selected(other)) : undefined,
        `${derived.pattern} on ${other}`,
      );
  }
});

test("a selection inside a word of a long line does not take exponential time", () => {
  const line = selected(`id 4bf9«2f35»77b3 done${" and so on".repeat(30)}`);
  assert.equal(new RegExp(derivePattern(line).pattern).exec(line.text)?.[1], "2f35");
});

test("any selection in any text gives a pattern that finds it", () => {
  const pieces = [..."\"'\\ .*+?()[]{}|^$-=/:,\n\t\x1b\xa0é李😀a7", "ms", "GET", "x1y", "1.5"];
  let seed = 1;
  const random = (below: number) => {
    seed = (seed * 48271) % 2147483647;
    return seed % below;
  };
  const some = (min: number) =>
    Array.from({ length: min + random(8) }, () => pieces[random(pieces.length)]).join("");
  const lines = Array.from({ length: 500 }, () => `${some(0)}«${some(1)}»${some(0)}`);
  for (const line of [...lines, `${"a ".repeat(40)}«a» ${"a ".repeat(40)}`]) {
    const { pattern } = derivePattern(selected(line));
    // For the server, a no-break space is no space.
    const [regex, marked] = [pattern.replaceAll("\xa0", "¤"), line.replaceAll("\xa0", "¤")];
    const found = new RegExp(regex, "u").exec(selected(marked).text)?.[1];
    assert.equal(found, pickedText(selected(marked)), JSON.stringify([line, pattern]));
    assert.match(pattern, /^[ -\uffff]*$/);
  }
});

test("a selection is found again in the whole value, without stray spaces and quotes", () => {
  assert.equal(locate("10:05 took 5 of 5", "took 5 of ", "5", " host=a")?.start, 16);
  assert.equal(locate("10:05 took 5 of 5", "took ", "5", " of 5")?.start, 11);
  assert.equal(locate("abc", "", "x", ""), null);
  assert.equal(pickedText(tidied(selected('a« "b c" »d'))), "b c");
  const values = valuesIn('to="a b" 10.0.0.1:80: [5ms].').map(pickedText);
  assert.deepEqual(values, ["to", "a b", "10.0.0.1:80", "5ms"]);
});

test("a key before the value suggests a parser and a name", () => {
  assert.deepEqual(parserFor(selected('I01 x] verb="«GET»"')), { format: "logfmt", key: "verb" });
  assert.deepEqual(parserFor(selected('{"a":{"x":"}"},"b":{"c": «3»}}')), {
    format: "json",
    key: "b.c",
  });
  assert.equal(parserFor(selected("took «5»")), null);
  assert.equal(suggestedName(selected("[order-id: «5»]"), "number"), "order_id");
  assert.equal(suggestedName(selected("took «5s»"), "duration"), "duration");
});

test("commands quote what they are given, and make numbers where no digit is lost", () => {
  assert.equal(
    parseCommand("a b", { format: "logfmt", key: "x-y" }, "by"),
    "parse logfmt(`a b`) extract (`x-y`) | eval `by`=`x-y`",
  );
  assert.equal(
    rexCommand("_raw", String.raw`"\\(?P<value>\S+)$`, "n", "x"),
    String.raw`rex field=_raw "\"\\\\(?<n>\\S+)$"`,
  );
  assert.match(rexCommand("m", `(?<value>${NUMBER})`, "n", "0.5"), /\| eval n=tonumber\(n\)$/);
  assert.doesNotMatch(rexCommand("m", `(?<value>${NUMBER})`, "n", "007"), /tonumber/);
});
