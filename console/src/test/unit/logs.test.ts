import assert from "node:assert/strict";
import { test } from "node:test";
import type { LogEntry, LogNote, Logs } from "../../main/web/api/types";
import { type Feed, MOST_ENTRIES, notesOf, withAnswer } from "../../main/web/logs/feed";

const entry = (second: number): LogEntry => ({
  time: new Date(second * 1000).toISOString(),
  estimated: false,
  instance: "pg-1",
  source: "postgres",
  file: "log/postgresql.log",
  text: String(second),
  truncated: false,
});

const answer = (seconds: number[], more = false, notes: LogNote[] = []): Logs => ({
  cluster: "pg",
  entries: seconds.map(entry),
  notes,
  more,
  cursor: "next",
});

const texts = ({ entries }: Feed) => entries.map((shown) => shown.entry.text);

test("entries that arrive late are merged by time", () => {
  assert.deepEqual(texts(withAnswer(withAnswer(undefined, answer([1, 3])), answer([2, 4]))), ["1", "2", "3", "4"]);
});

test("the page keeps the newest entries, and knows that there are older ones", () => {
  const flood = Array.from({ length: MOST_ENTRIES }, (_, index) => index + 3);
  const feed = withAnswer(withAnswer(undefined, answer([1, 2])), answer(flood));
  assert.deepEqual(texts(feed), flood.map(String));
  assert.deepEqual([feed.received, feed.hasOlder], [MOST_ENTRIES + 2, true]);
});

test("a limit leaves older entries unread at first, and newer ones later", () => {
  const cut = withAnswer(undefined, answer([1], true));
  assert.deepEqual([cut.hasOlder, cut.isBehind], [true, false]);
  const behind = withAnswer(withAnswer(undefined, answer([1])), answer([2], true));
  assert.deepEqual([behind.hasOlder, behind.isBehind], [false, true]);
});

test("a gap stays noted, and so does a member that the first answer lacked", () => {
  const gap: LogNote = { instance: "pg-1", kind: "incomplete", message: "a file was not searched" };
  const lost: LogNote = { instance: "pg-2", kind: "unreachable", message: "timed out" };
  const first = withAnswer(undefined, answer([], false, [gap, lost]));
  assert.deepEqual(notesOf(withAnswer(first, answer([], false, [gap, lost]))), [
    "pg-2: timed out",
    "pg-1: a file was not searched",
  ]);
  assert.deepEqual(notesOf(withAnswer(first, answer([]))), [
    "pg-1: a file was not searched",
    "pg-2 was unreachable at first. Search again for its earlier entries.",
  ]);
});
