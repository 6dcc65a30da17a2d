import type { Risk } from "../api/types";
import { bytes } from "../parts/format";

type Forecast = Pick<Risk, "loss_bytes" | "loss_at_most_bytes" | "loss_notes">;

/** What a failover would lose. The figure is the worst case, because a primary can fail before it reports its last WAL. */
export function lossOf(risk: Forecast): { figure: string; explanation?: string } {
  const { loss_bytes: known, loss_at_most_bytes: most } = risk;
  if (known === undefined) return { figure: bytes(undefined) };
  const lacks = `The successor lacks ${bytes(known)} now.`;
  if (most === undefined) return { figure: "no upper bound", explanation: lacks };
  if (most > known) {
    return {
      figure: `up to ${bytes(most)}`,
      explanation: `${lacks} At worst, ${bytes(most)} and what was written since the last lag check are lost.`,
    };
  }
  if (known > 0) return { figure: bytes(known) };
  return { figure: risk.loss_notes?.length ? "only in unlogged tables" : "none" };
}
