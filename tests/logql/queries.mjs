// Seeded LogQL queries as lists of tokens: valid ones, and the same with one token changed.
export function queryGenerator(seed) {
  let state = seed;
  const below = (bound) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
  const pick = (...choices) => choices[below(choices.length)];
  const oneOf = (...makers) => pick(...makers)();
  const word = (words) => pick(...words.split(' '));
  const keyword = (words) => (below(10) ? word(words) : word(words).toUpperCase());
  const maybe = (make) => (below(3) ? [] : make());
  const some = (make, separator = []) => [make(), maybe(() => [separator, some(make, separator)])];

  const name = () => word('app level _x a1 Status sum count');
  const string = () => pick('"a"', '"b c"', '"é\\n\\""', '`\\d+`', '"#.+"');
  const number = () => word('0 1 2 42 0.5 1e3');
  const duration = () => word('5m 1h30m 250ms 1d 2w');
  const matcher = () => [name(), word('= != =~ !~'), string()];
  const ip = () => ['ip', '(', '"10.0.0.0/8"', ')'];
  const names = () => ['(', below(5) ? some(name, ',') : [], ')'];
  const grouping = () => [keyword('by without'), names()];
  const selector = () => ['{', name(), '=', string(), maybe(() => [',', some(matcher, ',')]), '}'];
  const extractions = () => maybe(() => some(() => [name(), maybe(() => ['=', string()])], ','));

  const comparison = () =>
    oneOf(
      matcher,
      () => [name(), word('= !='), ip()],
      () => [name(), word('= == != < <= > >='), oneOf(number, duration, () => word('5MB 2KiB 9B'))],
      () => [name(), word('< >'), '-', number()],
    );
  const labelFilter = () =>
    some(() => (below(6) ? comparison() : ['(', labelFilter(), ')']), pick(keyword('and or'), ',', []));
  const stage = () =>
    oneOf(
      () => [word('|= != |~ !~ |> !>'), some(string, keyword('or'))],
      () => [word('|= !='), ip()],
      () => ['|', labelFilter()],
      () => ['|', keyword('json'), extractions()],
      () => ['|', keyword('logfmt'), maybe(() => some(() => word('--strict --keep-empty'))), extractions()],
      () => ['|', keyword('unpack decolorize')],
      () => ['|', keyword('pattern line_format regexp'), '"(?P<a>.)"'],
      () => ['|', 'label_format', 'b', '=', oneOf(name, string), maybe(() => [',', 'c', '=', string()])],
      // The last is a matcher, which a following `!=` cannot continue.
      () => ['|', keyword('drop keep'), maybe(() => [some(name, ','), ',']), matcher()],
    );
  const stages = () => (below(4) ? some(stage) : []);

  const unwrap = () => [
    ['|', keyword('unwrap')],
    oneOf(name, () => [word('bytes duration duration_seconds'), '(', name(), ')']),
    maybe(() => some(() => ['|', labelFilter()])),
  ];
  const range = () => ['[', duration(), ']', maybe(() => [keyword('offset'), duration()])];
  const logs = (tail) =>
    oneOf(
      () => [selector(), stages(), tail, range()],
      () => [selector(), range(), stages(), tail],
      () => ['(', selector(), stages(), tail, ')', range()],
      () => ['(', logs(tail), ')'],
    );
  const rangeAggregation = () =>
    oneOf(
      () => [word('count_over_time rate bytes_over_time bytes_rate absent_over_time'), '(', logs([]), ')'],
      () => [word('rate rate_counter sum_over_time absent_over_time'), '(', logs(unwrap()), ')'],
      () => [`${word('avg min max first last stddev stdvar')}_over_time`, '(', logs(unwrap()), ')', maybe(grouping)],
      () => ['quantile_over_time', '(', '0.99', ',', logs(unwrap()), ')', maybe(grouping)],
    );

  const grouped = (argument) => pick([argument], [grouping(), argument], [argument, grouping()]);
  const matching = () => maybe(() => [keyword('on ignoring'), names()]);
  const manyToOne = () => [keyword('on ignoring'), names(), keyword('group_left group_right'), names()];
  const series = (depth) =>
    depth === 0
      ? oneOf(rangeAggregation, () => [keyword('vector'), '(', number(), ')'])
      : oneOf(
          () => [keyword('sum avg min max count stddev stdvar'), grouped(['(', series(depth - 1), ')'])],
          () => [keyword('topk bottomk'), grouped(['(', '3', ',', series(depth - 1), ')'])],
          () => [keyword('sort sort_desc'), '(', series(depth - 1), ')'],
          () => ['label_replace', '(', series(depth - 1), [1, 2, 3, 4].map(() => [',', string()]), ')'],
          () => ['(', series(depth - 1), ')'],
          () => [series(depth - 1), word('+ - * / % ^'), oneOf(matching, manyToOne), series(depth - 1)],
          () => [series(depth - 1), word('== != < <= > >='), maybe(() => 'bool'), matching(), series(depth - 1)],
          () => [series(depth - 1), keyword('and or unless'), matching(), series(depth - 1)],
          () => [series(depth - 1), word('+ - * / % ^ >'), maybe(() => word('- +')), number()],
          () => [number(), word('+ - * / % ^ >'), series(depth - 1)],
        );

  const valid = () => (below(3) ? series(below(4)) : [selector(), stages()]).flat(Infinity);
  const mutated = () => {
    const tokens = valid();
    const at = below(tokens.length);
    const other = pick(...valid());
    oneOf(
      () => tokens.splice(at, 1),
      () => tokens.splice(at, 1, other),
      () => tokens.splice(at, 0, other),
      () => tokens.splice(at, 2, ...tokens.slice(at, at + 2).reverse()),
    );
    return tokens;
  };
  return { valid, mutated };
}
