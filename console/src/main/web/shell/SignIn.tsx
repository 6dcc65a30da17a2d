import { useState } from "react";
import { setToken } from "../api/client";
import { Notice } from "../parts/common";
import { useTitle } from "./location";

export function SignIn({ problem, onDone }: { problem?: string; onDone: () => void }) {
  const [text, setText] = useState("");
  useTitle("Sign in");
  const submit = (event: React.FormEvent) => {
    event.preventDefault();
    setToken(text.trim());
    onDone();
  };
  return (
    <form className="card sign-in stack" onSubmit={submit}>
      <h1>Sign in</h1>
      {problem && <Notice tone="critical">Access denied: {problem}</Notice>}
      <label>
        API token
        <input
          type="password"
          autoComplete="off"
          autoFocus
          required
          pattern="\s*[!-~][ -~]*"
          title="ASCII characters only"
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
      </label>
      <p className="muted">
        An admin creates one with <code>matriarch token create NAME</code>. It is kept until you close this tab.
      </p>
      <button className="primary">Sign in</button>
    </form>
  );
}
