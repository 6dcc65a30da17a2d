import { useCaller } from "../shell/caller";
import { type Action, subjectOf } from "./actions";

interface Props {
  action: Action;
  stale: boolean;
  onOpen: (action: Action) => void;
}

/** Disabled unless the server lists the route among the caller's operations. The server checks again. */
export function ActionButton({ action, stale, onOpen }: Props) {
  const caller = useCaller();
  const allowed = caller.operations.includes(`POST /v1/clusters/{name}${action.route}`);
  const obstacle = !allowed ? `Not permitted for the role ${caller.role}` : stale ? "The data is stale" : undefined;
  return (
    <button
      disabled={obstacle !== undefined}
      title={obstacle}
      aria-label={subjectOf(action) && `${action.label} ${subjectOf(action)}`}
      onClick={() => onOpen(action)}
    >
      {action.label}
    </button>
  );
}
