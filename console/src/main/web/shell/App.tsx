import { useEffect, useRef, useState } from "react";
import { CommandNotices } from "../actions/CommandNotices";
import { type ApiError, forgetToken, hasToken, session } from "../api/client";
import { useResource } from "../api/resource";
import type { Caller } from "../api/types";
import { ClusterPage } from "../cluster/ClusterPage";
import { FleetPage } from "../fleet/FleetPage";
import { Loading, NotFound } from "../parts/common";
import { CallerContext } from "./caller";
import { useLocation } from "./location";
import { SignIn } from "./SignIn";
import { toggleTheme, useTheme } from "./theme";

export function App() {
  // While this is set nothing polls, so a bad token costs the address few failed logins.
  const [signIn, setSignIn] = useState<{ problem?: string }>();
  useEffect(() => {
    const denied = (event: Event) => {
      const problem = hasToken() ? (event as CustomEvent<ApiError>).detail.message : undefined;
      forgetToken();
      setSignIn((shown) => shown ?? { problem });
    };
    session.addEventListener("unauthorized", denied);
    return () => session.removeEventListener("unauthorized", denied);
  }, []);

  if (!signIn) return <SignedIn onSignIn={() => setSignIn({})} />;
  return (
    <>
      <Header />
      <main>
        <SignIn problem={signIn.problem} onDone={() => setSignIn(undefined)} />
      </main>
    </>
  );
}

function SignedIn({ onSignIn }: { onSignIn: () => void }) {
  const whoami = useResource<Caller>("whoami");
  const { segments } = useLocation();
  const main = useRef<HTMLElement>(null);
  const path = segments.join("/");
  useEffect(() => {
    window.scrollTo(0, 0);
    if (document.activeElement === document.body) main.current?.focus({ preventScroll: true });
  }, [path]);

  const signOut = () => {
    forgetToken();
    location.reload();
  };
  return (
    <>
      <Header>
        {whoami.data && (
          <>
            <span className="muted">
              {whoami.data.name} ({whoami.data.role})
            </span>
            {hasToken() ? <button onClick={signOut}>Sign out</button> : <button onClick={onSignIn}>Sign in</button>}
          </>
        )}
      </Header>
      <main ref={main} tabIndex={-1}>
        {whoami.data ? (
          <CallerContext value={whoami.data}>
            <Page segments={segments} />
            <CommandNotices />
          </CallerContext>
        ) : (
          <Loading error={whoami.error} />
        )}
      </main>
    </>
  );
}

function Page({ segments: [first, name, ...below] }: { segments: string[] }) {
  if (first === undefined) return <FleetPage />;
  if (first === "clusters" && name && /^[a-zA-Z0-9-]+$/.test(name)) {
    return <ClusterPage key={name} name={name} below={below} />;
  }
  return <NotFound />;
}

function Header({ children }: { children?: React.ReactNode }) {
  const theme = useTheme();
  return (
    <header className="top">
      <a className="brand" href="#/">
        <img src="icon.svg" alt="" width="24" height="24" /> Matriarch
      </a>
      <nav aria-label="Main">
        <a href="#/">Fleet</a>
      </nav>
      {children}
      <button onClick={toggleTheme}>{theme === "dark" ? "Light theme" : "Dark theme"}</button>
    </header>
  );
}
