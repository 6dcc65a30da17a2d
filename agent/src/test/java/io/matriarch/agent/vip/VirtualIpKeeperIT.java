package io.matriarch.agent.vip;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.supervisor.Sentences;
import io.matriarch.agent.vip.HostAddress.Kept;
import io.matriarch.agent.vip.VirtualIpKeeper.Desired;
import io.matriarch.agent.vip.VirtualIpLease.Lifetime;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.etcd.vip.VirtualIpKey;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two hosts, each a network namespace, on one wire: the address is never on both. */
@Timeout(90)
class VirtualIpKeeperIT {

    /** How long the next leader may wait for the address in quorum mode, from when it has the leader key. */
    private static final Duration HOLD = Duration.ofMillis(2_800);

    /** For commands and connections on a busy machine. */
    private static final Duration GRACE = Duration.ofMillis(500);

    /** From when etcd is up again until its client has noticed. */
    private static final Duration RECONNECT = Duration.ofSeconds(1);

    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration START_LIMIT = Duration.ofSeconds(40);
    private static final String VIRTUAL = "10.97.5.99";

    private final String first = "vip1-" + ProcessHandle.current().pid();
    private final String second = "vip2-" + ProcessHandle.current().pid();
    private final AtomicReference<List<String>> conditions = new AtomicReference<>(List.of());
    private final List<AutoCloseable> open = new ArrayList<>();
    private final AtomicLong claimedNanos = new AtomicLong();
    private final AtomicReference<Executable> beforeRenewal = new AtomicReference<>(() -> {});
    private TestEtcd etcd;

    @BeforeEach
    void start() {
        run("ip", "netns", "add", first);
        run("ip", "netns", "add", second);
        run("ip", "link", "add", "wire", "netns", first, "type", "veth", "peer", "name", "wire", "netns", second);
        run("ip", "-n", first, "address", "add", "10.97.5.1/24", "dev", "wire");
        run("ip", "-n", second, "address", "add", "10.97.5.2/24", "dev", "wire");
        run("ip", "-n", first, "link", "set", "wire", "up");
        run("ip", "-n", second, "link", "set", "wire", "up");
        etcd = TestEtcd.single();
    }

    @AfterEach
    void stop() throws Exception {
        for (var each : open) {
            each.close();
        }
        etcd.close();
        run("ip", "netns", "del", first);
        run("ip", "netns", "del", second);
    }

    private static String run(String... words) {
        try {
            var process = new ProcessBuilder(words).redirectErrorStream(true).start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private boolean isOn(String host) {
        return run("ip", "-n", host, "address", "show").contains(VIRTUAL);
    }

    private VirtualIpKeeper keeper(int seq) {
        var instance = InstanceId.parse("pg-vip-" + seq);
        var key = AddressHolder.key(etcd.endpoints().getFirst(), instance.value());
        var all = new Conditions();
        all.listen(Sentences.to(conditions::set));
        var keeper = new VirtualIpKeeper(instance, timed(key), Ticker.system(), all);
        open.add(keeper);
        open.add(key);
        return keeper;
    }

    /** Notes when a keeper claims the address, which is before it starts the programs that add it. */
    private VirtualIpKey timed(VirtualIpKey key) {
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().equals("take")) {
                claimedNanos.set(System.nanoTime());
            }
            if (method.getName().equals("renew")) {
                beforeRenewal.getAndSet(() -> {}).execute();
            }
            return method.invoke(key, arguments);
        };
        return (VirtualIpKey)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {VirtualIpKey.class}, handler);
    }

    /** With a claim that outlasts the test: the address moves only if its holder gives it up. */
    private static Desired lasting(Desired wish) {
        return new Desired(
                wish.address(),
                new VirtualIpTimings(Duration.ofHours(1), wish.terms().renewEvery()),
                wish.leads());
    }

    /** It has taken the leader key for that epoch, and leads. */
    private Desired leads(int seq, int epoch) {
        etcd.ctl("put", "/pg/pg-vip/epoch", epoch + " pg-vip-" + seq);
        return wish(seq, Optional.of(new Epoch(epoch)));
    }

    private Desired follows(int seq) {
        return wish(seq, Optional.empty());
    }

    private Desired wish(int seq, Optional<Epoch> leads) {
        return AddressHolder.wish(seq == 1 ? first : second, "10.97.5." + seq, VIRTUAL, leads);
    }

    @Test
    void goesWithTheLeaderAndIsNeverOnTwoHosts() {
        var one = keeper(1);
        var two = keeper(2);
        two.consider(follows(2));
        one.consider(lasting(leads(1, 1)));
        Eventually.within(LIMIT, () -> isOn(first));

        // Handed over: at once.
        one.consider(follows(1));
        two.consider(leads(2, 2));
        Eventually.within(LIMIT, () -> moved(first, second));

        // Its keeper is gone without a word, as when an agent is killed or frozen: the kernel takes the address away
        // first.
        two.close();
        one.consider(leads(1, 3));
        Eventually.within(LIMIT, () -> moved(second, first));
        assertThat(conditions.get()).isEmpty();
    }

    /** As when a leader is cut off from everybody but etcd, and has not noticed that it does not lead any more. */
    @Test
    void isGivenUpAtOnceWhenAnotherHasTakenALaterEpoch() {
        var one = keeper(1);
        one.consider(lasting(leads(1, 1)));
        Eventually.within(LIMIT, () -> isOn(first));
        var two = keeper(2);
        two.consider(leads(2, 2));
        Eventually.within(LIMIT, () -> moved(first, second));
    }

    @Test
    void goesWhenNobodyWantsItAnyMoreAndComesBack() {
        var one = keeper(1);
        one.withdraw();
        one.consider(leads(1, 1));
        Eventually.within(LIMIT, () -> isOn(first));
        one.withdraw();
        Eventually.within(LIMIT, () -> !isOn(first));
        one.consider(leads(1, 1));
        Eventually.within(LIMIT, () -> isOn(first));
        assertThat(conditions.get()).isEmpty();
    }

    /**
     * A successor in quorum mode has not waited for the old primary's lease, and the address does not wait for a lease either: etcd ends
     * them late, and later still when it has been restarted or has another leader.
     */
    @ParameterizedTest
    @CsvSource({"KILL,false", "STOP,false", "KILL,true"})
    void comesInTimeFromAFrozenOrKilledAgent(String signal, boolean etcdRestarts) throws Exception {
        etcd.ctl("put", "/pg/pg-vip/epoch", "1 pg-vip-2");
        var holder = holder(second, "10.97.5.2");
        try {
            var next = keeper(1);
            next.consider(follows(1));
            Eventually.within(START_LIMIT, () -> isOn(second));
            signal(holder, signal);
            var promoted = leads(1, 2);
            var acquired = System.nanoTime();
            next.observe(facts(2, Optional.empty()), acquired);
            if (etcdRestarts) {
                etcd.restart();
            }
            var possible = Duration.ofNanos(System.nanoTime() - acquired).plus(RECONNECT);
            next.consider(promoted);
            Eventually.within(LIMIT, () -> moved(second, first));
            assertThat(Duration.ofNanos(claimedNanos.get() - acquired))
                    .isGreaterThanOrEqualTo(HOLD)
                    .isLessThan(Collections.max(List.of(HOLD, possible)).plus(GRACE));
            // One that wakes up believes in its claim until it has asked.
            signal(holder, "CONT");
            var woken = System.nanoTime();
            while (System.nanoTime() - woken < Duration.ofSeconds(1).toNanos()) {
                moved(second, first);
            }
        } finally {
            holder.destroyForcibly().waitFor();
        }
    }

    @Test
    void staysWithoutEtcdForAsLongAsHeartbeatWritesAreAcknowledged() throws InterruptedException {
        var one = keeper(1);
        one.consider(leads(1, 1));
        Eventually.within(LIMIT, () -> isOn(first));
        var authority = AddressHolder.LEADER.ttl().minus(AddressHolder.LEADER.margin());
        etcd.freeze();
        try {
            for (var beat = 0; beat < 10; beat++) {
                var sent = System.nanoTime();
                one.observe(facts(1, Optional.of(sent + authority.toNanos())), sent);
                Pause.real().pause(Duration.ofMillis(400));
                assertThat(isOn(first)).isTrue();
            }
            Eventually.within(HOLD, () -> !isOn(first));
        } finally {
            etcd.thaw();
        }
        Eventually.within(LIMIT, () -> isOn(first));
    }

    private static VirtualIpFacts facts(int epoch, Optional<Long> provenUntilNanos) {
        return new VirtualIpFacts(
                AddressHolder.LEADER, true, Optional.of(new Epoch(epoch)), provenUntilNanos, false, Optional.empty());
    }

    @Test
    void staysThroughASlowCommandWhileEtcdRenewsTheLease(@TempDir Path directory) throws IOException {
        assertStaysWith("[ $(grep -c replace \"$0\") = 3 ] && sleep 0.85", directory);
    }

    /** As when etcd changes its leader: the address is refreshed once more at the last moment. */
    @Test
    void staysThroughASlowCommandDuringASlowRenewal(@TempDir Path directory) throws IOException {
        beforeRenewal.set(() -> beforeRenewal.set(() -> Pause.real().pause(Duration.ofMillis(400))));
        assertStaysWith("[ $(grep -c replace \"$0\") = 3 ] && sleep 0.25", directory);
    }

    private void assertStaysWith(String beforeRefresh, Path directory) throws IOException {
        var log = Files.createFile(directory.resolve("commands"));
        var wish = leads(1, 1);
        var script = "echo \"$*\" >>\"$0\"; case $* in *replace*) " + beforeRefresh + ";; esac; exec \"$@\"";
        var slow = List.of("sh", "-c", script, log.toString(), "ip", "netns", "exec", first);
        keeper(1)
                .consider(new Desired(
                        new HostAddress(
                                slow, wish.address().spec(), wish.address().own()),
                        wish.terms(),
                        wish.leads()));
        Eventually.within(LIMIT, () -> run("cat", log.toString()).split("replace", -1).length > 5);
        assertThat(log).content().doesNotContain(" del ");
    }

    /** An agent that was frozen just before it would add the address, and goes on when another host has it. */
    @Test
    void isNotAddedWhenItIsTooLate() {
        var address = follows(1).address();
        var now = System.nanoTime();
        assertThat(address.keep(new Lifetime(Duration.ofSeconds(1), now - 20_000_000), Ticker.system()))
                .isEqualTo(new Kept.TooLate());
        assertThat(isOn(first)).isFalse();
        assertThat(address.keep(new Lifetime(Duration.ofSeconds(1), now + LIMIT.toNanos()), Ticker.system()))
                .isEqualTo(new Kept.There());
        assertThat(isOn(first)).isTrue();
    }

    private Process holder(String host, String own) throws IOException {
        return new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UseBASE64Intrinsics",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        AddressHolder.class.getName(),
                        etcd.endpoints().getFirst(),
                        "pg-vip-2",
                        host,
                        own,
                        VIRTUAL)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static void signal(Process process, String signal) {
        if (process.isAlive()) {
            run("kill", "-" + signal, String.valueOf(process.pid()));
        }
    }

    /** Whether it has got there; fails when it is on both. The new place is looked at first: that it is there, too, then counts. */
    private boolean moved(String from, String to) {
        var there = isOn(to);
        assertThat(there && isOn(from)).as("on both hosts").isFalse();
        return there;
    }
}
