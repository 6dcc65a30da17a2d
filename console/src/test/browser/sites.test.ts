import type { State } from "../../main/web/api/types.ts";
import { CLUSTER } from "./cluster.ts";
import { api } from "./demo.ts";
import { inspect, MARKUP, open, page, type Steps } from "./page.ts";

export const steps: Steps = {
  // The demo has no second site.
  async "one of two sites shows the direction, the lag and what stands against a switch"() {
    const replayed = await api<State>(`${CLUSTER}/state`);
    replayed.state.settings.named = { pg_site_peer: "pg-west", pg_site_hosts: "10.20.0.11" };
    const site = { cluster: "pg-demo", peer: "pg-west", role: "writable", generation: 2, streaming: true };
    const checks = { lagBytes: 512, lagSeconds: 1.5, switchAccepted: false, refusals: [MARKUP], problems: [] };
    await open(CLUSTER, {
      async prepare(on) {
        await on.route(`**/${CLUSTER}/state*`, (route) => route.fulfill({ json: replayed }));
        await on.route(`**/${CLUSTER}/site`, (route) => route.fulfill({ json: { ...site, ...checks } }));
      },
    });
    await page.getByText(/pg-demo → pg-west.*streaming.*512 B.*1\.5.*refused.*<b>bold/).waitFor();
    await inspect("two-sites");
  },
};
