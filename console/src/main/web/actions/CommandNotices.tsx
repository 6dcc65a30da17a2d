import { useEffect, useState } from "react";
import { asApiError, clusterPath } from "../api/client";
import { isTransient, useResource } from "../api/resource";
import type { Answer, Cluster } from "../api/types";
import { Notice } from "../parts/common";
import { clusterLink } from "../shell/location";
import { type Followed, forget, useFollowed } from "./followed";
import { endingOf, failureOf, outcomeOf, problemOf, useEventsSince } from "./outcome";

/** Reports a command that may have gone wrong after its dialog was closed, on whichever page is open, until it is dismissed. */
export function CommandNotices() {
  return (
    <div className="command-notices stack tight">
      {useFollowed().map((command) => (
        <Command key={command.id} command={command} />
      ))}
    </div>
  );
}

function Command({ command }: { command: Followed }) {
  const [{ answer, problem }, setResult] = useState<{ answer?: Answer; problem?: string }>({});
  useEffect(() => {
    command.answer.then(
      (accepted) => setResult({ answer: accepted }),
      (failure: unknown) => setResult({ problem: problemOf(asApiError(failure)) }),
    );
  }, [command]);
  if (problem) return <Report command={command} text={problem} />;
  return answer && <Accepted command={command} answer={answer} />;
}

function Accepted({ command, answer }: { command: Followed; answer: Answer }) {
  const [text, setText] = useState(answer.operation ? undefined : answer.warning);
  const live = useResource<Cluster>(text ? undefined : clusterPath(command.cluster), { everyMs: 2000 });
  const cluster = live.data;
  const events = useEventsSince(answer, cluster);
  const lines = events.data ?? [];
  const refusal = [live.error, events.error].find((error) => error && !isTransient(error));
  if (refusal) setText(`Its outcome cannot be read: ${refusal.message}`);
  const outcome = cluster && outcomeOf(answer, lines, cluster);
  if (outcome === "failed") setText(`Failed: ${failureOf(answer, lines)?.text}`);
  if (outcome === "ended") setText(`Ended: ${endingOf(answer, lines)?.text}`);
  if (outcome === "unknown") setText("No longer in progress, and no event reports its outcome.");
  useEffect(() => {
    if (outcome === "completed") forget(command.id);
  }, [outcome, command.id]);
  return text && <Report command={command} text={text} />;
}

function Report({ command, text }: { command: Followed; text: string }) {
  return (
    <div className="card stack tight">
      <Notice tone="critical">
        <strong>{command.title}.</strong> {text}
      </Notice>
      <div className="row end">
        <a href={clusterLink(command.cluster, "/history")}>Events of {command.cluster}</a>
        <button onClick={() => forget(command.id)}>Dismiss</button>
      </div>
    </div>
  );
}
