package io.matriarch.agent.callback;

import java.util.Optional;

/** Turns what an agent sees of its server into callbacks. One for the life of an agent; not thread-safe. */
public final class CallbackTrigger {

    /** The role in which the server was last seen running. */
    private Optional<Callback.Role> role = Optional.empty();

    private Optional<String> parameters = Optional.empty();
    /** Whether the last callback left the server as running. */
    private boolean announced;

    private boolean restarted;

    /**
     * The server serves in that role. As with Patroni, a new agent announces a server that it finds running, which makes up for a callback that
     * its predecessor missed.
     *
     * @param loaded names the parameters that it has read last; empty while that is unknown
     */
    public Optional<Callback> running(Callback.Role now, Optional<String> loaded) {
        var action = action(now, loaded);
        role = Optional.of(now);
        if (loaded.isPresent()) {
            parameters = loaded;
        }
        announced = true;
        restarted = false;
        return action.map(what -> new Callback(what, now));
    }

    private Optional<Callback.Action> action(Callback.Role now, Optional<String> loaded) {
        if (role.filter(last -> last != now).isPresent()) {
            return Optional.of(Callback.Action.ON_ROLE_CHANGE);
        }
        if (!announced) {
            return Optional.of(Callback.Action.ON_START);
        }
        if (restarted) {
            return Optional.of(Callback.Action.ON_RESTART);
        }
        return parameters.isPresent() && loaded.isPresent() && !parameters.equals(loaded)
                ? Optional.of(Callback.Action.ON_RELOAD)
                : Optional.empty();
    }

    /**
     * No process of the server is left.
     *
     * @param restarting whether a requested restart is in progress; if that fails, the stop is announced then
     */
    public Optional<Callback> stopped(boolean restarting) {
        parameters = Optional.empty();
        restarted = restarting;
        if (restarting || !announced) {
            return Optional.empty();
        }
        announced = false;
        return role.map(last -> new Callback(Callback.Action.ON_STOP, last));
    }
}
