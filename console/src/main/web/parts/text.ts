// Text that users of the database choose: names, statements and log entries.

/** Control characters, line separators, and those that are invisible or change the direction of writing. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

const codeOf = (character: string) =>
  `<U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}>`;

/** One line, with each unsafe character as its code. */
export const plainLine = (text: string) => text.replace(UNSAFE, codeOf);

/** The same, but line breaks and tabs stay. */
export const plainLines = (text: string) =>
  text.replaceAll("\r\n", "\n").replace(UNSAFE, (found) => ("\n\t".includes(found) ? found : codeOf(found)));

/** The start of `text` that is within both limits. It does not split a surrogate pair. */
export function beginning(text: string, characters: number, lines: number): string {
  const start = text.split("\n", lines).join("\n");
  return start.length <= characters ? start : start.slice(0, characters).replace(/[\uD800-\uDBFF]$/, "");
}
