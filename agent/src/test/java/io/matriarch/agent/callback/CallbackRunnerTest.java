package io.matriarch.agent.callback;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.supervisor.Sentences;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class CallbackRunnerTest {

    private final Conditions conditions = new Conditions();
    private final BlockingQueue<List<String>> notes = new LinkedBlockingQueue<>();

    @TempDir
    private Path directory = Path.of("");

    private CallbackRunner runner(Duration leastTime) {
        conditions.listen(Sentences.to(notes::add));
        return new CallbackRunner(
                InstanceId.parse("pg-test-2"), directory, OsAccount.ofThisProcess(), conditions, leastTime);
    }

    private static void call(CallbackRunner runner, Callback.Action action, String command) {
        var callback = new Callback(action, Callback.Role.STANDBY_LEADER);
        runner.call(callback, ClusterSettings.defaults().withNamed(new TreeMap<>(Map.of(callback.key(), command))));
    }

    @Test
    void runsInOrderWithPatronisArgumentsAndNotesAFailureUntilTheNextSuccess() throws Exception {
        try (var runner = runner(Duration.ofSeconds(20))) {
            call(runner, Callback.Action.ON_STOP, "/bin/sh -c 'sleep 0.1; echo \"$0 $*\" >> calls; exit 3' first");
            call(
                    runner,
                    Callback.Action.ON_STOP,
                    "/bin/sh -c 'head -c 200000 /dev/zero >&2; echo \"$0 $*\" >> calls' second");

            assertThat(notes.take()).containsExactly("advice: pg_callback_on_stop on pg-test-2 exited with code 3");
            assertThat(notes.take()).isEmpty();
        }
        assertThat(Files.readAllLines(directory.resolve("calls")))
                .containsExactly("first on_stop standby_leader pg-test", "second on_stop standby_leader pg-test");
    }

    @Test
    void aHungCallbackIsKilledWithItsChildrenWhenTheNextIsDue() throws Exception {
        var pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        try (var runner = runner(Duration.ofMillis(10))) {
            call(runner, Callback.Action.ON_START, "/bin/sh -c 'sleep 600 > pipe; true'");
            try (var heldByTheChild = Files.newInputStream(pipe)) {
                call(runner, Callback.Action.ON_RELOAD, "/missing");
                assertThat(notes.take())
                        .singleElement()
                        .asString()
                        .contains("on_reload on pg-test-2 could not be started");

                call(runner, Callback.Action.ON_ROLE_CHANGE, "/bin/false");
                assertThat(notes.take().getLast())
                        .endsWith("on_start on pg-test-2 was killed because the next callback was due");
                assertThat(notes.take())
                        .anyMatch(note -> note.endsWith("on_role_change on pg-test-2 exited with code 1"));
                assertThat(heldByTheChild.read()).isEqualTo(-1);
            }
        }
    }
}
