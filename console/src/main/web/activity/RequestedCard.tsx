import { type ReactNode, useState } from "react";
import { asApiError, get } from "../api/client";
import type { Resource } from "../api/resource";
import type { Activity } from "../api/types";
import { Card, Notice } from "../parts/common";
import { dateTime } from "../parts/format";

interface Props {
  title: string;
  /** What the card shows once it is read. */
  about: string;
  path: string;
  children: (activity: Activity) => ReactNode;
}

/** A reading that costs the servers more than a refresh. It is made once for each click, and never retried. */
export function RequestedCard({ title, about, path, children }: Props) {
  const [{ data, receivedAt, error }, setResult] = useState<Resource<Activity>>({});
  const [reading, setReading] = useState(false);
  const read = async () => {
    if (reading) return;
    setReading(true);
    try {
      setResult({ data: await get<Activity>(path), receivedAt: Date.now() });
    } catch (failure) {
      setResult((last) => ({ ...last, error: asApiError(failure) }));
    }
    setReading(false);
  };
  return (
    <Card title={title} aside={<button onClick={read}>{reading ? "Reading…" : data ? "Read again" : "Read"}</button>}>
      <p className="muted">
        {about} {receivedAt && `Read at ${dateTime(receivedAt)}, and not refreshed.`}
      </p>
      {error && <Notice tone="critical">Could not be read: {error.message}</Notice>}
      {data && children(data)}
    </Card>
  );
}
