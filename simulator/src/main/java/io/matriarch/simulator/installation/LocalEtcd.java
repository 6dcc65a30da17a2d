package io.matriarch.simulator.installation;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A real etcd with any number of members. */
public final class LocalEtcd {

    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private final ChildProcesses children;
    private final Programs programs;
    private final Account account;
    private final WorkDirectory workDirectory;
    private final List<Member> members;
    private final RealTime time;

    public LocalEtcd(
            ChildProcesses children,
            Programs programs,
            Account account,
            WorkDirectory workDirectory,
            List<Member> members,
            RealTime time) {
        this.children = children;
        this.programs = programs;
        this.account = account;
        this.workDirectory = workDirectory;
        this.members = List.copyOf(members);
        this.time = time;
    }

    /**
     * One member.
     *
     * @param name also the name of its log
     * @param inside the prefix that runs a command on its host
     */
    public record Member(String name, String address, int clientPort, int peerPort, List<String> inside) {

        public Member {
            inside = List.copyOf(inside);
        }

        /** The client URL. */
        public String url() {
            return "http://%s:%d".formatted(address, clientPort);
        }

        private String peerUrl() {
            return "http://%s:%d".formatted(address, peerPort);
        }
    }

    /** Starts all of them and returns when each answers. */
    public void start() throws InterruptedException {
        var all = members.stream().map(this::start).toList();
        for (var i = 0; i < all.size(); i++) {
            awaitHealth(members.get(i), all.get(i));
        }
    }

    /** Starts one member with its existing data, without waiting for it. */
    public ChildProcess start(Member member) {
        var data = workDirectory.etcd().resolve(member.name());
        return children.start(
                member.name(),
                workDirectory.etcd(),
                LocalHost.inside(
                        member.inside(),
                        account.running(List.of(
                                programs.etcd().toString(),
                                "--name=" + member.name(),
                                "--data-dir=" + data,
                                "--listen-client-urls=" + member.url(),
                                "--advertise-client-urls=" + member.url(),
                                "--listen-peer-urls=" + member.peerUrl(),
                                "--initial-advertise-peer-urls=" + member.peerUrl(),
                                "--initial-cluster="
                                        + members.stream()
                                                .map(one -> one.name() + "=" + one.peerUrl())
                                                .collect(Collectors.joining(",")),
                                "--logger=zap",
                                "--log-outputs=stderr"))));
    }

    private void awaitHealth(Member member, ChildProcess child) throws InterruptedException {
        try (var http =
                HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build()) {
            var health = HttpRequest.newBuilder(URI.create(member.url() + "/health"))
                    .timeout(Duration.ofSeconds(1))
                    .build();
            var answers = time.await(START_LIMIT, () -> {
                if (!child.isAlive()) {
                    throw child.exitFailure();
                }
                return isHealthy(http, health);
            });
            if (!answers) {
                throw new InstallationFailure("etcd did not become ready; see " + workDirectory.log(member.name()));
            }
        }
    }

    private static boolean isHealthy(HttpClient http, HttpRequest health) {
        try {
            return http.send(health, BodyHandlers.ofString()).body().contains("true");
        } catch (IOException notYet) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
