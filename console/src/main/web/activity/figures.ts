import { seconds } from "../parts/format";

export const count = (value: number) => value.toLocaleString("en-US");

export const sessionCount = (value: number) => `${count(value)} ${value === 1 ? "session" : "sessions"}`;

export const percent = (share: number) => `${Math.round(share * 100)} %`;

/** Both times are by the server's clock, so the browser's does not matter. */
export function age(since: string | undefined, now: string): string {
  return seconds(since === undefined ? undefined : Math.max(0, Date.parse(now) - Date.parse(since)) / 1000);
}

/** Of a duration as the API writes it, such as PT1H2M3.5S. */
export function secondsOf(duration: string): number {
  const [, hours = 0, minutes = 0, rest = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(duration) ?? [];
  return Number(hours) * 3600 + Number(minutes) * 60 + Number(rest);
}
