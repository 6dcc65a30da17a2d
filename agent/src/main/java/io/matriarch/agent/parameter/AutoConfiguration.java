package io.matriarch.agent.parameter;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.postgres.FixedParameters;
import io.matriarch.protocol.report.ParameterReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of ALTER SYSTEM, in postgresql.auto.conf. They override postgresql.conf, and a clone inherits them. So
 * the parameters that Matriarch manages are removed: a primary that was told to wait for no standby would acknowledge
 * commits that a failover loses.
 */
public final class AutoConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(AutoConfiguration.class);
    private static final String DURABILITY = "synchronous_commit";
    private static final List<String> OF_ARCHIVE = List.of("archive_mode", "archive_command", "archive_library");

    /** Members need as many as postgresql.conf gives them; more do no harm. */
    private static final List<String> OF_REPLICATION = List.of("max_wal_senders", "max_replication_slots");

    private final Path file;
    private final Path rendered;
    private final ServerFiles files;
    private final SortedSet<String> removed = new TreeSet<>();
    private List<String> set = List.of();
    private Map<String, Integer> least = Map.of();

    public AutoConfiguration(Path data, ServerFiles files) {
        this.file = data.resolve("postgresql.auto.conf");
        this.rendered = data.resolve("postgresql.conf");
        this.files = files;
    }

    /**
     * Removes the managed parameters, and returns whether there were any. From now on that includes values below {@code
     * ofPrimary}.
     */
    public synchronized boolean clean(Map<String, Integer> ofPrimary) throws IOException {
        least = ofPrimary;
        return !removeManaged().isEmpty();
    }

    /** The same, and remembers it for {@link #alterations}; the server has to read its configuration if it returns true. */
    public synchronized boolean cleanWhileRunning() throws IOException {
        var names = removeManaged();
        removed.addAll(names);
        return !names.isEmpty();
    }

    /**
     * Names only: a value may be a secret.
     *
     * @param overridden the parameters that are set
     * @param sentences what is set, and what this agent has taken out
     */
    public record Alterations(List<String> overridden, List<String> sentences) {}

    public synchronized Alterations alterations() {
        var sentences = new ArrayList<String>();
        if (!set.isEmpty()) {
            sentences.add(ParameterReport.overriding(set));
        }
        if (!removed.isEmpty()) {
            sentences.add("ALTER SYSTEM of %s was undone: replication or durability depends on it"
                    .formatted(String.join(", ", removed)));
        }
        return new Alterations(set, sentences);
    }

    /** The server is started again. */
    public synchronized void forgetRemoved() {
        removed.clear();
    }

    private List<String> removeManaged() throws IOException {
        var before = Files.exists(file) ? Files.readString(file) : "";
        var decided = before.lines()
                .filter(AutoConfiguration::isSetting)
                .filter(this::isManaged)
                .map(AutoConfiguration::name)
                .toList();
        set = names(before, name -> !decided.contains(name));
        if (!decided.isEmpty()) {
            LOG.warn("removed parameters that Matriarch manages from postgresql.auto.conf: {}", decided);
            files.write(file, without(before, decided::contains));
        }
        return decided;
    }

    private static boolean isSetting(String line) {
        return !line.isBlank() && !line.strip().startsWith("#");
    }

    private boolean isManaged(String line) {
        var name = name(line);
        var value = number(line.substring(line.indexOf('=') + 1));
        if (value < least.getOrDefault(name, 0)) {
            return true;
        }
        if (OF_REPLICATION.contains(name)) {
            return value < number(renderedValue(name));
        }
        return FixedParameters.contains(name)
                || (name.equals("ssl") && renderedValue(name).equals("on") && membersNeedTls())
                || (name.equals(DURABILITY) && mustCommitDurably())
                || (OF_ARCHIVE.contains(name)
                        && renderedValue("archive_command").contains(BackrestFiles.PUSH_SCRIPT));
    }

    private static long number(String text) {
        var digits = text.replaceAll("['\\s]", "");
        return digits.matches("\\d{1,9}") ? Long.parseLong(digits) : 0;
    }

    private String renderedValue(String name) {
        try {
            return Configuration.valuesIn(Files.readString(rendered)).getOrDefault(name, "");
        } catch (IOException unreadable) {
            return "";
        }
    }

    private boolean membersNeedTls() {
        try {
            return Files.readString(rendered.resolveSibling("pg_hba.conf")).contains("hostnossl replication,all");
        } catch (IOException unreadable) {
            return false;
        }
    }

    private boolean mustCommitDurably() {
        try {
            return Files.exists(rendered) && Configuration.isDurableIn(Files.readString(rendered));
        } catch (IOException unreadable) {
            return true;
        }
    }

    public static String without(String text, Predicate<String> decided) {
        return text.lines()
                .filter(line -> !decided.test(name(line)))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private static List<String> names(String text, Predicate<String> decided) {
        return text.lines()
                .filter(AutoConfiguration::isSetting)
                .map(AutoConfiguration::name)
                .filter(decided)
                .distinct()
                .sorted()
                .toList();
    }

    private static String name(String line) {
        return line.strip().split("[\\s=]", 2)[0].toLowerCase(Locale.ROOT);
    }
}
