import { type ReactNode, useState } from "react";
import { count } from "./figures";

const STEP = 50;

interface Props<T> {
  items: T[];
  /** How many are shown at first. */
  first: number;
  className: string;
  /** Completes "12 more", such as "behind 4711". */
  what: string;
  /** Returns an `li` with a key. */
  children: (item: T) => ReactNode;
}

/** Shows the start of a list, and the rest in steps. */
export function LongList<T>({ items, first, className, what, children }: Props<T>) {
  const [limit, setLimit] = useState(first);
  const hidden = items.length - limit;
  return (
    <ul className={className}>
      {items.slice(0, limit).map(children)}
      {items.length > first && (
        <li>
          <div className="row more">
            {hidden > 0 && (
              <>
                <span>{`${count(hidden)} more ${what}`}</span>
                <button onClick={() => setLimit(limit + STEP)}>Show {Math.min(STEP, hidden)} more</button>
              </>
            )}
            {limit > first && <button onClick={() => setLimit(first)}>Show fewer</button>}
          </div>
        </li>
      )}
    </ul>
  );
}
