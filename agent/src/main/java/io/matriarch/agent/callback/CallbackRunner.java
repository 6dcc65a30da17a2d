package io.matriarch.agent.callback;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.spec.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Starts the declared command of a callback and returns at once. A failure is a note on the instance until that callback next succeeds. */
public final class CallbackRunner implements AutoCloseable {

    private static final Duration LEAST_TIME = Duration.ofSeconds(2);

    private final OsAccount account;
    private final InstanceId instance;
    private final Conditions conditions;
    private final CallbackQueue transitions;

    /** Apart, so that a reload does not kill a command that is moving an address. */
    private final CallbackQueue reloads;

    /** @param directory the working directory of the commands */
    public CallbackRunner(InstanceId instance, Path directory, OsAccount account, Conditions conditions) {
        this(instance, directory, account, conditions, LEAST_TIME);
    }

    CallbackRunner(InstanceId instance, Path directory, OsAccount account, Conditions conditions, Duration leastTime) {
        this.instance = instance;
        this.account = account;
        this.conditions = conditions;
        this.transitions = new CallbackQueue(directory, leastTime, this::ended);
        this.reloads = new CallbackQueue(directory, leastTime, this::ended);
    }

    public void call(Callback callback, ClusterSettings settings) {
        var queue = callback.action() == Callback.Action.ON_RELOAD ? reloads : transitions;
        callback.command(settings, instance.cluster())
                .ifPresentOrElse(
                        command -> queue.add(callback, account.command(command)),
                        () -> ended(callback, Optional.empty()));
    }

    private void ended(Callback callback, Optional<String> failure) {
        conditions.set(
                Condition.Code.ADVICE,
                callback.key(),
                failure.map(why -> "%s on %s %s".formatted(callback.key(), instance, why)));
    }

    @Override
    public void close() {
        transitions.close();
        reloads.close();
    }
}
