package io.matriarch.app.cli.site;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.SiteBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.site.SiteRole;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "status",
        description = "Show the direction of each pair, its lag, and whether a switch would be accepted now.",
        footer = {
            "",
            "Examples:",
            "  matriarch site status",
            "  matriarch site status pg-west --output json",
            "",
            "JSON output is {sites: [{cluster, sequence, role, generation, peer, peerRole, peerPrimary, bothChecked, streaming, lagBytes, lagSeconds, token, switchAccepted, refusals, plan, problems}]}."
        })
final class SiteStatusCommand extends ClientCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Cluster name (default: all clusters that have another site).")
    private @Nullable ClusterName cluster;

    @Mixin
    private final OutputOption output = new OutputOption();

    SiteStatusCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var body = cluster == null
                ? server.get("/v1/sites", SiteBody.All.class)
                : new SiteBody.All(List.of(server.get(Paths.site(cluster), SiteBody.class)));
        output.show(shell(), body, () -> {
            if (body.sites().isEmpty()) {
                shell().say("no cluster has another site");
            }
            body.sites().forEach(this::print);
        });
        return ExitCode.DONE;
    }

    private void print(SiteBody site) {
        var own = "%s (%s)".formatted(site.cluster(), site.role());
        var peer = "%s (%s)".formatted(site.peer(), site.peerRole().orElse("unknown"));
        shell().say("%s: %s in generation %d".formatted(site.cluster(), site.role(), site.generation()));
        line("direction", site.role().equals(SiteRole.WRITABLE.word()) ? own + " -> " + peer : peer + " -> " + own);
        line("link", site.streaming() ? "streaming" : "NOT STREAMING");
        line(
                "lag",
                site.lagBytes().map(Amounts::bytes).orElse("bytes unknown") + ", "
                        + site.lagSeconds()
                                .map(seconds -> String.format(Locale.ROOT, "%.1f s", seconds))
                                .orElse("seconds unknown"));
        site.token().ifPresent(token -> line("token", token));
        line(
                "switch",
                (site.switchAccepted() ? "would be accepted" : "would be refused")
                        + (site.bothChecked() ? "" : " here; the other site has checks of its own"));
        site.refusals().forEach(reason -> line("", reason));
        site.problems().forEach(problem -> line("problem", problem));
    }

    private void line(String label, String text) {
        shell().say("  %-10s %s".formatted(label, text));
    }
}
