import assert from "node:assert/strict";
import type { Token } from "../../main/web/api/types.ts";
import { CLUSTER } from "./cluster.ts";
import { api, demo } from "./demo.ts";
import { inspect, MARKUP, open, page, signIn, type Steps } from "./page.ts";

export const steps: Steps = {
  async "a viewer cannot act, and is asked for a token once its own is revoked"() {
    const { token } = await api<Required<Token>>("tokens", { name: "vera", role: "viewer" });
    await open(CLUSTER, { signedIn: false });
    await signIn(`mtr_${MARKUP}`);
    await page.getByText("Access denied").waitFor();
    await inspect("sign-in");
    await signIn(token);
    await page.getByText("vera (viewer)").waitFor();
    for (const name of [/^Switchover/, /^Pause/, /^Backup/, /^Restart/, /^Reinit/]) {
      assert.ok(await page.getByRole("button", { name }).first().isDisabled(), name.source);
    }
    const headers = { Authorization: `Bearer ${token}` };
    assert.equal((await fetch(new URL(`../v1/${CLUSTER}/pause`, demo.url), { method: "POST", headers })).status, 403);
    await api("tokens/vera", undefined, "DELETE");
    await page.getByText("token vera was revoked").waitFor();
  },
};
