package io.matriarch.app.cli.shell;

import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** picocli's completion script, which also asks the server for the names of clusters. */
public final class BashCompletion {

    /** The only candidate of a cluster's name, until the script replaces it. */
    private static final List<String> CLUSTERS = List.of("@clusters");

    private static final String VALUES = """

        # The candidates for a value. Only a cluster's name needs the server; without an answer there are none.
        function _matriarch_values() {
          if [ "$1" = @clusters ]; then
            set -- $(timeout 3 matriarch list --output json </dev/null 2>/dev/null |
              grep -o '"cluster" *: *"[A-Za-z0-9_-]*"' | cut -d '"' -f 4 | sort -u)
          fi
          [ $# -eq 0 ] || compReplyArray "$@"
        }
        """;

    private BashCompletion() {}

    /** Adds candidates to the arguments of {@code product}. */
    public static String of(CommandLine product) {
        markClusters(product.getCommandSpec());
        return AutoComplete.bash(product.getCommandName(), product)
                        .replace("$( compReplyArray ", "$( _matriarch_values ")
                + VALUES;
    }

    private static void markClusters(CommandSpec command) {
        for (var argument : List.copyOf(command.args())) {
            if (argument.auxiliaryTypes().length == 1 && argument.auxiliaryTypes()[0] == ClusterName.class) {
                command.remove(argument)
                        .add(
                                argument instanceof OptionSpec option
                                        ? option.toBuilder()
                                                .completionCandidates(CLUSTERS)
                                                .build()
                                        : ((PositionalParamSpec) argument)
                                                .toBuilder()
                                                        .completionCandidates(CLUSTERS)
                                                        .build());
            }
        }
        command.subcommands().values().stream().distinct().forEach(one -> markClusters(one.getCommandSpec()));
    }
}
