package io.matriarch.agent.callback;

import static io.matriarch.agent.callback.Callback.Role.PRIMARY;
import static io.matriarch.agent.callback.Callback.Role.REPLICA;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallbackTriggerTest {

    private static final Optional<String> SAME = Optional.of("a");

    private final CallbackTrigger trigger = new CallbackTrigger();

    private String running(Callback.Role role, Optional<String> parameters) {
        return trigger.running(role, parameters).map(Callback::toString).orElse("");
    }

    private String stopped(boolean restarting) {
        return trigger.stopped(restarting).map(Callback::toString).orElse("");
    }

    @Test
    void announcesEachChangeOnce() {
        assertThat(List.of(
                        stopped(false),
                        running(REPLICA, SAME),
                        running(REPLICA, SAME),
                        running(PRIMARY, SAME),
                        stopped(false),
                        stopped(false),
                        running(REPLICA, SAME),
                        stopped(false),
                        running(REPLICA, SAME)))
                .containsExactly(
                        "",
                        "on_start replica",
                        "",
                        "on_role_change primary",
                        "on_stop primary",
                        "",
                        "on_role_change replica",
                        "on_stop replica",
                        "on_start replica");
    }

    @Test
    void aRestartIsOneCallbackUnlessItFails() {
        running(PRIMARY, SAME);

        assertThat(List.of(stopped(true), running(PRIMARY, Optional.empty()), running(PRIMARY, Optional.of("b"))))
                .containsExactly("", "on_restart primary", "");
        assertThat(List.of(stopped(true), stopped(false), running(PRIMARY, SAME)))
                .containsExactly("", "on_stop primary", "on_start primary");
    }

    @Test
    void otherParametersOnARunningServerAreAReload() {
        running(REPLICA, SAME);

        assertThat(List.of(
                        running(REPLICA, Optional.empty()),
                        running(REPLICA, Optional.of("b")),
                        running(REPLICA, Optional.of("b"))))
                .containsExactly("", "on_reload replica", "");
    }
}
