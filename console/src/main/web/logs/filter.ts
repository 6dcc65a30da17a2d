/** Parameters of the route, and of the page's link. An empty one is left out. */
export type Filter = Record<"instance" | "source" | "grep" | "since" | "until", string>;

/** From the page's link or its form. */
export function filterOf(values: URLSearchParams | FormData): Filter {
  const value = (name: keyof Filter) => String(values.get(name) ?? "");
  return {
    instance: value("instance"),
    source: value("source"),
    grep: value("grep"),
    since: value("since").trim(),
    until: value("until").trim(),
  };
}
