package io.matriarch.app.cli.activity;

import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.activity.ActivityBody;
import io.matriarch.protocol.activity.LockNode;
import io.matriarch.protocol.activity.LockWait;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.VacuumBlocker;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One member's lock waits, running sessions, queues, and what holds VACUUM back.
 *
 * @param all whether nothing is left out or shortened
 */
record SessionText(ActivityBody.Member member, boolean all) {

    private static final int MOST_ROWS = 20;
    private static final int MOST_OF_ONE_TREE = 10;
    private static final int MOST_VACUUM_BLOCKERS = 5;
    private static final int DEEPEST_INDENT = 6;

    List<String> lines() {
        var lines = new ArrayList<String>();
        var name = "%s (%s): ".formatted(member.instance(), member.primary() ? "primary" : "standby");
        lines.add(name + member.server().map(SessionText::summary).orElse("cannot be read"));
        member.server().ifPresent(server -> {
            lines.addAll(locks(server));
            lines.addAll(others(server));
        });
        lines.addAll(pools());
        member.server().ifPresent(server -> lines.addAll(vacuum(server)));
        return lines;
    }

    private static String summary(ServerActivity server) {
        var users = server.sessions().stream()
                .filter(session -> !session.internal())
                .toList();
        var waiting =
                users.stream().filter(session -> session.lock().isPresent()).count();
        return "%d of %d connections; %d running, %d waiting for a lock, %d idle in transaction%s"
                .formatted(
                        server.connections(),
                        server.maxConnections(),
                        users.stream().filter(Session::runsStatement).count() - waiting,
                        waiting,
                        users.stream()
                                .filter(session -> session.state().orElse("").startsWith("idle in"))
                                .count(),
                        server.omitted() == 0 ? "" : "; %d more sessions were not read".formatted(server.omitted()));
    }

    private List<String> locks(ServerActivity server) {
        var table = sessionTable();
        var shownOfTree = 0;
        var left = 0;
        for (var node : member.lockTree()) {
            shownOfTree = node.depth() == 0 ? 0 : shownOfTree + 1;
            left = node.depth() == 0 ? node.behind() : left - 1;
            if (all || shownOfTree <= MOST_OF_ONE_TREE) {
                var label = (node.depth() == 0 ? "" : "  ".repeat(Math.min(node.depth(), DEEPEST_INDENT) - 1) + "└ ")
                        + node.pid();
                server.session(node.pid())
                        .ifPresentOrElse(
                                session -> add(table, label, session, server.at()),
                                () -> note(table, label, node.pid() == 0 ? "prepared transaction" : "has ended"));
            } else if (shownOfTree == MOST_OF_ONE_TREE + 1) {
                note(table, "└ ...", "%d more; see --all".formatted(left + 1));
            }
        }
        return member.lockTree().isEmpty()
                ? List.of()
                : Cells.section("Lock waits (each session waits for the one above it to the left)", table);
    }

    private List<String> others(ServerActivity server) {
        var inTree = member.lockTree().stream().map(LockNode::pid).collect(Collectors.toSet());
        var others = server.sessions().stream()
                .filter(session -> !inTree.contains(session.pid()))
                .filter(session -> all
                        || (!session.internal()
                                && !session.state().orElse("idle").equals("idle")))
                .toList();
        var table = sessionTable();
        others.stream()
                .limit(all ? others.size() : MOST_ROWS)
                .forEach(session -> add(table, Integer.toString(session.pid()), session, server.at()));
        if (!all && others.size() > MOST_ROWS) {
            note(table, "...", "%d more; see --all".formatted(others.size() - MOST_ROWS));
        }
        return others.isEmpty() ? List.of() : Cells.section(inTree.isEmpty() ? "Sessions" : "Other sessions", table);
    }

    private static Table sessionTable() {
        return new Table("PID", "STATE", "FOR", "TRANSACTION", "USER", "CLIENT", "STATEMENT");
    }

    private static void note(Table table, String label, String text) {
        Cells.add(table, label, text, "", "", "", "", "");
    }

    private void add(Table table, String label, Session session, Instant now) {
        Cells.add(
                table,
                label,
                state(session),
                session.lock()
                        .flatMap(LockWait::since)
                        .or(session::stateChange)
                        .map(since -> Cells.age(since, now))
                        .orElse(""),
                session.transactionStart().map(since -> Cells.age(since, now)).orElse(""),
                session.role().orElse(session.type())
                        + session.database().map("@"::concat).orElse(""),
                client(session),
                Cells.statement(session.statement().orElse(""), all));
    }

    private static String state(Session session) {
        return session.lock()
                .map(lock -> "waits for %s on %s".formatted(lock.mode(), lock.object()))
                .orElseGet(() -> session.state().orElse("")
                        + session.waitEvent()
                                .filter(_ -> session.runsStatement())
                                .map(" (%s)"::formatted)
                                .orElse(""));
    }

    /** The first proxy says on which host and port the client came in. */
    private String client(Session session) {
        var origin = session.origin();
        var address = origin.client()
                .or(() -> Optional.of("unknown").filter(_ -> session.type().equals("client backend")));
        var way = origin.via().stream()
                .limit(all ? origin.via().size() : 1)
                .map(hop -> all ? hop : hop.substring(hop.indexOf(' ') + 1))
                .collect(Collectors.joining(" > "));
        return Stream.of(
                        address,
                        Optional.of(way)
                                .filter(text -> !text.isEmpty())
                                .or(() -> session.peer()
                                        .filter(_ -> origin.client().isEmpty()))
                                .map("via "::concat),
                        session.application().map("(%s)"::formatted))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(" "));
    }

    private List<String> pools() {
        var shown = member.pools().stream()
                .filter(pool -> all || pool.waiting() > 0)
                .toList();
        var table =
                new Table("PORT", "USER", "MODE", "CLIENTS", "WAITING", "LONGEST WAIT", "BUSY SERVERS", "IDLE SERVERS");
        shown.forEach(pool -> Cells.add(
                table,
                Integer.toString(pool.port()),
                pool.role() + "@" + pool.database(),
                pool.mode(),
                Cells.number(pool.clients()),
                Cells.number(pool.waiting()),
                pool.waiting() == 0 ? "" : Amounts.duration(pool.longestWait()),
                Cells.number(pool.busyServers()),
                Cells.number(pool.idleServers())));
        return shown.isEmpty() ? List.of() : Cells.section(all ? "Pools" : "Pools with a queue", table);
    }

    private List<String> vacuum(ServerActivity server) {
        var table = new Table("WHAT", "XID AGE", "FOR", "DATABASE", "CLIENT");
        server.vacuumBlockers().stream()
                .limit(all ? Long.MAX_VALUE : MOST_VACUUM_BLOCKERS)
                .forEach(blocker -> Cells.add(
                        table,
                        blocker.kind() + " " + blocker.name(),
                        Cells.number(blocker.xidAge()),
                        blocker.since()
                                .map(since -> Cells.age(since, server.at()))
                                .orElse(""),
                        blocker.database().orElse("all"),
                        blocker.kind().equals(VacuumBlocker.SESSION)
                                ? server.session(Integer.parseInt(blocker.name()))
                                        .map(this::client)
                                        .orElse("")
                                : ""));
        return server.vacuumBlockers().isEmpty() ? List.of() : Cells.section("Holding VACUUM back", table);
    }
}
