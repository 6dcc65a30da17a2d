// Every request to the orchestrator. The token is kept for this browser tab and is sent only in the Authorization header.
import type { Problem } from "./types";

const TOKEN = "matriarch.token";
const READ_TIMEOUT_MS = 30_000;

export class ApiError extends Error {
  /** @param status absent if no response arrived */
  constructor(
    message: string,
    readonly status?: number,
  ) {
    super(message);
  }
}

/** Fires "unauthorized" for each response with status 401. */
export const session = new EventTarget();

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;
export const setToken = (token: string) => sessionStorage.setItem(TOKEN, token);
export const forgetToken = () => sessionStorage.removeItem(TOKEN);

export type Query = Record<string, string | number | undefined>;

export function withQuery(path: string, query: Query = {}): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  const text = pairs.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`).join("&");
  return text ? `${path}?${text}` : path;
}

export const clusterPath = (name: string, below = "", query?: Query) =>
  withQuery(`clusters/${encodeURIComponent(name)}${below}`, query);

/** @param path below /v1/; resolved against the page, so that a proxy may add a prefix */
export async function send(path: string, init: RequestInit & { headers?: Record<string, string> }): Promise<Response> {
  const token = sessionStorage.getItem(TOKEN);
  const headers = { ...init.headers, ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch(`../v1/${path}`, { ...init, headers, cache: "no-store", redirect: "error" }).catch(
    (failure: unknown) => {
      const timedOut = failure instanceof DOMException && failure.name === "TimeoutError";
      throw new ApiError(timedOut ? "the request timed out" : "the orchestrator is unreachable");
    },
  );
  if (response.ok) return response;
  const problem: Partial<Problem> = await response.json().catch(() => ({}));
  const error = new ApiError(problem.detail ?? `HTTP status ${response.status}`, response.status);
  if (response.status === 401) session.dispatchEvent(new CustomEvent("unauthorized", { detail: error }));
  throw error;
}

export async function get<T>(path: string): Promise<T> {
  return (await send(path, { signal: AbortSignal.timeout(READ_TIMEOUT_MS) })).json();
}

/** Sends a command or its dry run, with `conditions` as headers. Never retried. */
export async function post<T>(path: string, body: object, conditions: Record<string, string>): Promise<T> {
  const headers = { "Content-Type": "application/json", ...conditions };
  return (await send(path, { method: "POST", headers, body: JSON.stringify(body) })).json();
}

export const asApiError = (failure: unknown) =>
  failure instanceof ApiError ? failure : new ApiError("the response is incomplete");
