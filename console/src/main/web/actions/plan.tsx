import { useEffect, useState } from "react";
import { asApiError, post } from "../api/client";
import type { Answer, Plan } from "../api/types";
import { Notice } from "../parts/common";

interface DryRun {
  plan?: Plan;
  /** When it arrived, by `performance.now()`. */
  plannedAt?: number;
  /** Why there is none. */
  refusal?: string;
}

/** The server's plan for a command. It is empty until the answer to exactly this request and `version` has arrived. */
export function usePlan(path: string | undefined, body: object, version: unknown): DryRun {
  const text = JSON.stringify(body);
  const [last, setLast] = useState<DryRun & { path?: string; text?: string; version?: unknown }>({});
  useEffect(() => {
    if (path === undefined) return undefined;
    let superseded = false;
    const show = (result: DryRun) => superseded || setLast({ ...result, path, text, version });
    post<Answer>(path, JSON.parse(text), {}).then(
      (answer) => show({ plan: answer.plans?.[0], plannedAt: performance.now() }),
      (failure: unknown) => show({ refusal: `No plan: ${asApiError(failure).message}` }),
    );
    return () => {
      superseded = true;
    };
  }, [path, text, version]);
  return last.path === path && last.text === text && last.version === version ? last : {};
}

function Part({ title, items, none }: { title: string; items: string[]; none: string }) {
  if (items.length === 0) return <p>{`${title}: ${none}`}</p>;
  return (
    <>
      <p>{title}:</p>
      <ul className="facts">
        {items.map((item) => (
          <li key={item}>{item}</li>
        ))}
      </ul>
    </>
  );
}

/** The same parts as `--dry-run` prints. */
export function PlanView({ plan }: { plan: Plan }) {
  const harms = plan.harms.filter(({ kind }) => kind !== "destroys-data").map(({ message }) => message);
  return (
    <>
      <Part title="Steps" items={plan.steps} none="none" />
      <Part title="Clients" items={plan.clients} none="no connection is closed" />
      <Part title="Destroys" items={plan.destroys.map(({ what }) => what)} none="nothing" />
      <Part title="Afterwards" items={plan.protection} none="unknown" />
      {[...plan.warnings, ...harms].map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
    </>
  );
}
