const NONE = "–";

/** In PostgreSQL's units, which are powers of 1024. */
export function bytes(value: number | null | undefined): string {
  if (value === undefined || value === null) return NONE;
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${Number((value / 1024 ** power).toFixed(1))} ${units[power]}`;
}

export function seconds(value: number | undefined): string {
  if (value === undefined) return NONE;
  if (value > 0 && value < 1) return `${Math.round(value * 1000)} ms`;
  if (value < 120) return `${Number(value.toFixed(1))} s`;
  return value < 7200 ? `${Math.round(value / 60)} min` : `${Number((value / 3600).toFixed(1))} h`;
}

/** All times are UTC, as in the journal. */
export const dateTime = (at: string | number) => `${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;

export const timeOfDay = (at: string | number) => new Date(at).toISOString().slice(11, 23);

/** "failed-over" and "BACKUP_FULL" as words. */
export const words = (name: string) => name.toLowerCase().replace(/[-_]/g, " ");

/** A name at the start, such as pg-test-1 or pg_rpo, stays as it is. */
export const capitalized = (text: string) => text.replace(/^[a-z](?![a-z]*[-_\d])/, (first) => first.toUpperCase());

export const byName = new Intl.Collator("en", { numeric: true }).compare;
