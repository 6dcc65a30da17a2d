import { useEffect, useRef, useState } from "react";
import type { Answer } from "../api/types";
import { Notice } from "../parts/common";
import { type Action, type Shown, subjectOf } from "./actions";
import { Confirmation } from "./Confirmation";
import { follow } from "./followed";
import { Progress } from "./Progress";

interface Props {
  action: Action;
  shown: Shown;
  stale: boolean;
  onClose: () => void;
}

/** Preview, confirmation and progress of one command. */
export function ActionDialog({ action, shown, stale, onClose }: Props) {
  const { cluster } = shown;
  const title = `${action.label} ${subjectOf(action) ?? cluster.name}`;
  const dialog = useRef<HTMLDialogElement>(null);
  const [accepted, setAccepted] = useState<Answer>();
  useEffect(() => dialog.current?.showModal(), []);
  const close = () => dialog.current?.close();

  // The command whose end the dialog has not shown. Leaving the page ends the dialog too, without closing it.
  const open = useRef<Promise<Answer>>(undefined);
  const ended = () => {
    open.current = undefined;
  };
  useEffect(
    () => () => {
      if (open.current) follow({ cluster: cluster.name, title, answer: open.current });
    },
    [cluster.name, title],
  );
  const sent = (request: Promise<Answer>) => {
    open.current = request;
    request.then(setAccepted, ended);
  };

  return (
    <dialog ref={dialog} aria-labelledby="action-title" onClose={onClose}>
      <div className="stack">
        <h2 id="action-title">{title}</h2>
        {stale && <Notice tone="critical">Stale data: the orchestrator does not answer.</Notice>}
        {accepted ? (
          <Progress
            cluster={cluster}
            answer={accepted}
            awaited={action.awaited?.(shown, accepted)}
            onEnded={ended}
            onClose={close}
          />
        ) : (
          <Confirmation action={action} cluster={cluster} stale={stale} onSent={sent} onClose={close} />
        )}
      </div>
    </dialog>
  );
}
