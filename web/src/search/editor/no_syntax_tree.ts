// Stands in for @codemirror/language and @lezer/common (see build.mjs). The editor has its own lexer
// and its own Enter key, so it needs no syntax trees. An import that is missing here fails the build.

/** For Backspace in leading spaces. */
export const getIndentUnit = () => 2;

function absent(): never {
  throw new Error("the query editor is built without syntax trees");
}

export {
  absent as getIndentation,
  absent as IndentContext,
  absent as indentString,
  absent as indentUnit,
  absent as matchBrackets,
  absent as NodeProp,
  absent as syntaxTree,
};
