package io.matriarch.orchestrator.dns;

import static io.matriarch.orchestrator.testing.SpecialText.SEED;
import static io.matriarch.orchestrator.testing.SpecialText.accepted;
import static io.matriarch.orchestrator.testing.SpecialText.sequence;
import static io.matriarch.orchestrator.testing.SpecialText.sh;
import static io.matriarch.orchestrator.testing.SpecialText.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Eventually;
import io.matriarch.core.testing.Scene;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.testing.SpecialText;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.state.ClusterState;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** A real dnsmasq reads every name that Matriarch writes, and only at the declared addresses. */
final class TextInDnsIT {

    @Provide
    Arbitrary<List<String>> texts() {
        return SpecialText.batches(100)
                .map(texts -> Stream.concat(
                                texts.stream(),
                                Stream.of("n".repeat(63), "n".repeat(60) + ("." + "n".repeat(63)).repeat(3)))
                        .toList());
    }

    @Property(seed = SEED, tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void servicesSuffixesAndRecords(@ForAll("texts") List<String> texts) throws Exception {
        Function<List<String>, String> services = some ->
                "pg_services: " + sequence(some, (name, i) -> "{ name: %s, port: %d }".formatted(yaml(name), 7000 + i));
        Function<List<String>, String> records =
                some -> "dns_records: " + sequence(some, (name, _) -> yaml("192.0.2.1 " + name));
        Function<List<String>, String> suffix = one -> "pg_dns_suffix: " + yaml(one.getFirst());
        var hosts = new StringBuilder(DnsRecords.of(state(services.apply(accepted(texts, services)))));
        hosts.append(DnsRecords.others(List.of(state(records.apply(accepted(texts, records))))));
        accepted(texts, suffix).forEach(one -> hosts.append(DnsRecords.of(state(suffix.apply(List.of(one))))));

        var lines = hosts.toString()
                .lines()
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
        assertThat(lines).map(List::getFirst).containsOnly("10.10.10.11", "10.10.10.12", "10.10.10.13", "192.0.2.1");
        var names = lines.stream().flatMap(words -> words.stream().skip(1)).toList();
        assertThat(names)
                .as("RFC 1035, 2.3.4")
                .allMatch(name -> name.length() <= 253 && name.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*"));
        assertThat(readByDnsmasq(hosts.toString()))
                .doesNotContain("bad ")
                .contains(" - %d names".formatted(names.size()));
    }

    private static ClusterState state(String variables) {
        var scene = Scene.aCluster();
        return scene.state()
                .evolve(new ClusterReconfigured(
                        Inventories.orders(variables).spec().settings(), scene.now()));
    }

    /** Its log. */
    private static String readByDnsmasq(String hosts) throws Exception {
        var directory = SpecialText.sharedDirectory();
        var file = Files.writeString(directory.resolve("hosts"), hosts);
        sh(directory, "chmod a+r hosts");
        var process = new ProcessBuilder(
                        "/usr/sbin/dnsmasq",
                        "--keep-in-foreground",
                        "--conf-file=/dev/null",
                        "--pid-file=",
                        "--no-hosts",
                        "--no-resolv",
                        "--addn-hosts=" + file,
                        "--bind-interfaces",
                        "--listen-address=127.0.0.1",
                        "--port=" + FreePort.on(List.of("127.0.0.1")).orElseThrow(),
                        "--log-facility=-")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try {
            Eventually.asserting(
                    Duration.ofSeconds(30),
                    () -> assertThat(sh(directory, "cat log")).contains("read " + file));
            return sh(directory, "cat log");
        } finally {
            process.destroyForcibly().waitFor();
            sh(directory, "rm -r \"$PWD\"");
        }
    }
}
