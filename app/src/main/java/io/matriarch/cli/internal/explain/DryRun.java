package io.matriarch.cli.internal.explain;

import io.matriarch.cli.internal.client.Query;
import io.matriarch.cli.internal.client.ServerClient;
import io.matriarch.cli.internal.shell.CliFailure;
import io.matriarch.cli.internal.shell.DestroysText;
import io.matriarch.cli.internal.shell.Shell;
import io.matriarch.explain.Preview;
import io.matriarch.http.wire.WireJson;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --dry-run} and {@code --output} of {@code switchover} and {@code failover}. */
public final class DryRun {

    @Option(
            names = "--dry-run",
            description =
                    "Show what would be decided now, and change nothing. Exits with 1 if the command would be refused.")
    private boolean wanted;

    @Option(names = "--output", paramLabel = "text|json", description = "Output format of --dry-run (default: text).")
    private ReplayCommand.@Nullable Output output;

    public boolean isWanted() {
        return wanted;
    }

    public boolean isJson() {
        return output == ReplayCommand.Output.json;
    }

    /** Shows the preview at {@code query} if one is wanted, and says whether it was. */
    public boolean show(Shell shell, ServerClient server, Query query) {
        if (!wanted) {
            if (output != null) {
                throw CliFailure.usage("--output requires --dry-run");
            }
            return false;
        }
        var preview = server.get(query.toString(), Preview.class);
        var decision = preview.decision();
        if (output == ReplayCommand.Output.json) {
            shell.say(WireJson.lenient().valueToTree(preview).toPrettyString());
        } else if (preview.accepted()) {
            shell.say("dry run: would %s; the primary is %s"
                    .formatted(decision.headline(), preview.primary().orElse("unknown")));
            IncidentText.body(decision).forEach(shell::say);
            preview.warnings().forEach(warning -> shell.say("warning: " + warning));
            DestroysText.lines(preview.destroys()).forEach(shell::say);
        }
        if (!preview.accepted()) {
            throw CliFailure.failed("dry run: would be refused (%s): %s"
                    .formatted(decision.code().orElse(""), decision.reason()));
        }
        return true;
    }
}
