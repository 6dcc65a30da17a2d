import type { Row } from "../api/types";

export const WINDOW_SECONDS = 600;
const GAP_SECONDS = 5;

export interface LagSample {
  /** Seconds since 1970. */
  at: number;
  lags: Record<string, number>;
}

/** Adds a sample and drops old ones. An empty sample marks a time without data, so that no line is drawn across it. */
export function withSample(samples: LagSample[], at: number, rows: Row[]): LagSample[] {
  const lags = Object.fromEntries(
    rows.flatMap((row) =>
      row.role !== "leader" && row.lag_bytes !== undefined ? [[row.instance, row.lag_bytes]] : [],
    ),
  );
  const kept = samples.filter((sample) => sample.at > at - WINDOW_SECONDS && sample.at < at);
  const last = kept.at(-1);
  const gap = last && at - last.at > GAP_SECONDS ? [{ at: last.at + 1, lags: {} }] : [];
  return [...kept, ...gap, { at, lags }];
}
