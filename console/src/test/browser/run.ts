// The console in Chromium against one real cluster. Runs each SUBJECT.test.ts of this directory, or the subjects that are named.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { declareMode } from "./cluster.ts";
import { demo, startDemo } from "./demo.ts";
import { closePages, problems, saveScreens, startBrowser, type Steps } from "./page.ts";

/** It stops the demo. */
const LAST = "stale";

const all = readdirSync(import.meta.dirname).flatMap((file) => /^(.+)\.test\.ts$/.exec(file)?.[1] ?? []);
const subjects = process.argv.length > 2 ? process.argv.slice(2) : all;
subjects.forEach((name) => assert.ok(all.includes(name), `no subject ${name}; choose from ${all.join(", ")}`));
subjects.sort((a, b) => Number(a === LAST) - Number(b === LAST));

test("the console", async (run) => {
  const browser = await startBrowser();
  run.after(() => browser.close());
  await startDemo();
  run.after(() => demo.stop());
  for (const subject of subjects) {
    const { steps }: { steps: Steps } = await import(`./${subject}.test.ts`);
    await run.test(subject, async (t) => {
      await declareMode("quorum");
      for (const [index, [name, step]] of Object.entries(steps).entries()) {
        await t.test(name, async () => {
          try {
            await step();
            assert.deepEqual(problems, []);
          } catch (failure) {
            await saveScreens(`failed-${subject}-${index + 1}`);
            throw failure;
          } finally {
            await closePages();
          }
        });
      }
    });
  }
});
