import { useState } from "react";
import { beginning, plainLine, plainLines } from "./text";

/** A name, or a sentence that quotes one. It cannot reorder or cover the text around it. */
export function UserText({ children }: { children: string }) {
  return (
    <bdi className="user-text" dir="ltr">
      {plainLine(children)}
    </bdi>
  );
}

/** A statement or a log entry. Only its start is shown until the user asks for the rest. */
export function UserCode({ text, characters = 240, lines = 4 }: { text: string; characters?: number; lines?: number }) {
  const [whole, setWhole] = useState(false);
  const plain = plainLines(text.trim());
  const start = beginning(plain, characters, lines);
  return (
    <div className="user-code">
      <code dir="ltr">{whole || start === plain ? plain : `${start}…`}</code>
      {start !== plain && (
        <button type="button" aria-expanded={whole} onClick={() => setWhole(!whole)}>
          {whole ? "Show less" : "Show all"}
        </button>
      )}
    </div>
  );
}
