import { ActionDialog } from "../actions/ActionDialog";
import type { Resource } from "../api/resource";
import type { Activity, Cluster } from "../api/types";
import { actionOf, type Ending, obstacleTo } from "./ending";
import { SessionFacts } from "./SessionFacts";

interface Props {
  ending: Ending;
  cluster: Cluster;
  /** It is refreshed while the dialog is open, also if the list is paused. */
  live: Resource<Activity>;
  stale: boolean;
  onClose: () => void;
}

/** Keeps showing the session as it was chosen, and can be confirmed only while a reading after the plan still has it. */
export function EndingDialog({ ending, cluster, live, stale, onClose }: Props) {
  const obstacle = live.error
    ? `The session cannot be read: ${live.error.message}`
    : live.data && obstacleTo(ending, live.data);
  const view = (
    <section className="session stack" aria-label="Session">
      <SessionFacts session={ending.session} at={ending.at} />
    </section>
  );
  const action = {
    ...actionOf(ending),
    session: { pid: ending.session.pid, view, obstacle, readAt: live.requestedAt },
  };
  return <ActionDialog action={action} shown={{ cluster }} stale={stale} onClose={onClose} />;
}
