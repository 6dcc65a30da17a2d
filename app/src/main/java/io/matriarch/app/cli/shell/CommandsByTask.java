package io.matriarch.app.cli.shell;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/** The list of commands in {@code matriarch --help}. */
public final class CommandsByTask implements IHelpSectionRenderer {

    private static final List<Map.Entry<String, String>> GROUPS = List.of(
            Map.entry("Try it", "demo simulate"),
            Map.entry("Create and remove clusters", "doctor prepare apply adopt import release remove"),
            Map.entry("See how they are", "list services activity risk operations"),
            Map.entry("Change the primary", "switchover failover site pause resume"),
            Map.entry("Maintain servers and hosts", "restart reconnect upgrade reinit host schedule abort"),
            Map.entry("Back up, restore and verify", "backup backups restore take-over drill branch check"),
            Map.entry("Look back", "events logs explain sla replay audit"),
            Map.entry("Control access", "token ca rotate"),
            Map.entry("Run Matriarch itself", "server agent journal"));

    @Override
    public String render(Help help) {
        var rest = new LinkedHashMap<>(help.subcommands());
        var text = new StringBuilder();
        for (var group : GROUPS) {
            var commands = new LinkedHashMap<String, Help>();
            Stream.of(group.getValue().split(" ", -1))
                    .filter(rest::containsKey)
                    .forEach(name -> commands.put(name, rest.remove(name)));
            text.append("\n%s:\n%s".formatted(group.getKey(), help.commandList(commands)));
        }
        return rest.isEmpty() ? text.toString() : text + "\nOther commands:\n" + help.commandList(rest);
    }
}
