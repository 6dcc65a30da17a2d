package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.ssh.AgentUnit.RootFile;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostSpec.Instance;
import io.matriarch.orchestrator.survey.NodeLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files that keep apt, needrestart, logind and a former manager's unit away from an instance. */
record HostTools(NodeLayout layout, Instance instance) {
    private static final RootFile APT = new RootFile("/etc/apt/apt.conf.d/50matriarch", "644", """
        // Debian protects only the versions of the clusters that pg_lsclusters shows.
        APT::NeverAutoRemove { "^postgresql-[0-9]+$"; "^postgresql-[0-9]+-"; };
        """);

    static final RootFile NEEDRESTART = new RootFile("/etc/needrestart/conf.d/matriarch.conf", "644", """
        # A restart of the agent's unit does not restart PostgreSQL, and etcd must not restart on all hosts at once.
        # Several orchestrators have to change their version together.
        $nrconf{override_rc}{qr(^matriarch[-.])} = 0;
        """);

    /** The arguments for {@code probe.sh}. */
    List<String> questions() {
        return Stream.concat(
                        Stream.of(APT, linger()).map(file -> "checksum:" + file.path()),
                        places().map("former-unit:"::concat))
                .toList();
    }

    List<RootFile> files(HostFacts facts) {
        var files = new ArrayList<RootFile>();
        if (facts.has("program", "apt-get")) {
            files.addAll(List.of(APT, NEEDRESTART));
        }
        if (facts.answer("account", "uid").filter(uid -> uid.matches("\\d{4,}")).isPresent()) {
            files.add(linger());
        }
        places().flatMap(place -> facts.answer("former-unit", place).stream())
                .filter(unit -> unit.matches("[\\w.@-]+"))
                .distinct()
                .map(this::dropIn)
                .forEach(files::add);
        return files;
    }

    /** Where the name of a former unit can be found. */
    private Stream<String> places() {
        return Stream.of(
                String.valueOf(instance.settings().port()),
                String.valueOf(instance.settings().restPort()),
                layout.home(instance));
    }

    /** Unless it is a system account or lingers, logind removes its shared memory when its last SSH session ends. */
    private RootFile linger() {
        return new RootFile("/var/lib/systemd/linger/" + layout.user(), "644", "");
    }

    /**
     * Its conditions hold only while an agent manages the adopted instance, so neither an adoption nor a release needs root for it.
     * A unit has only one, because systemd starts it if the conditions of any drop-in allow that.
     */
    private RootFile dropIn(String unit) {
        var start = """
        # The unit does not start while Matriarch manages %2$s.
        [Unit]
        ConditionPathExists=|!%1$s/agent/config.json
        ConditionPathExists=|!%1$s/adopted
                ConditionPathExists=|%1$s/released
        """;
        var stop = """

        # Nor does it stop PostgreSQL then.
        [Service]
        KillMode=none
        OOMPolicy=continue
        ExecStop=
        ExecStop=/bin/sh -c '[ -e %1$s/agent/config.json -a -e %1$s/adopted -a ! -e %1$s/released ] || exec /usr/bin/pg_ctlcluster --skip-systemctl-redirect -m fast %%i stop'
        """;
        return new RootFile(
                "/etc/systemd/system/%s.d/matriarch.conf".formatted(unit),
                "644",
                (unit.startsWith("postgresql@") ? start + stop : start)
                        .formatted(layout.home(instance), instance.id()));
    }
}
