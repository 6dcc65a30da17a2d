import assert from "node:assert/strict";
import { test } from "node:test";
import { beginning, plainLine, plainLines } from "../../main/web/parts/text";

test("control, invisible and direction characters are shown as their codes", () => {
  assert.equal(plainLine("a\u202Eb\u001B[2J\u200B\n\u{E0041}é"), "a<U+202E>b<U+001B>[2J<U+200B><U+000A><U+E0041>é");
  assert.equal(plainLines("a\r\n\tb\rc\u2028"), "a\n\tb<U+000D>c<U+2028>");
});

test("the beginning of a text is bounded in lines and characters", () => {
  assert.equal(beginning("a\nb\nc", 10, 2), "a\nb");
  assert.equal(beginning("a\nb", 10, 2), "a\nb");
  assert.equal(beginning("ab😀", 3, 2), "ab");
});
