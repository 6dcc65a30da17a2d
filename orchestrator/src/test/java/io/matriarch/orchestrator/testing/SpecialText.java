package io.matriarch.orchestrator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.Inventories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;

/** Text made of what has a meaning in SQL, shell, format strings and configuration files, for property tests. */
public final class SpecialText {

    /** Of all properties that use this text. */
    public static final String SEED = "20260101";

    private static final List<String> PIECES = List.of(
            "'",
            "\"",
            "\\",
            "\\'",
            "''",
            "`",
            "$",
            "$$",
            "$1",
            "${x}",
            "$(x)",
            "%",
            "%s",
            "%p",
            ";",
            "--",
            "/*",
            "#",
            "=",
            ":",
            ",",
            ".",
            "-",
            "_",
            "@",
            "+",
            "*",
            "?",
            "!",
            "&",
            "|",
            "<",
            "~",
            "/",
            "{",
            "}",
            "[",
            "]",
            "(",
            " ",
            "\t",
            "\n",
            "\r",
            "\u00e9",
            "\u65e5",
            "\ud83d\udc18",
            "\u00ad",
            "\u00a0",
            "\u0085",
            "\u2028",
            "\ufb01",
            "\u05d0",
            "\ud800",
            "\0");
    private static final List<String> WORDS = List.of("a", "B", "7", "x1", "all", "null", "default", "pgbouncer");

    private SpecialText() {}

    /** Every piece alone, before, after and within a word, and {@code random} random mixtures. */
    public static Arbitrary<List<String>> batches(int random) {
        var piece = Arbitraries.oneOf(Arbitraries.of(PIECES), Arbitraries.of(WORDS));
        var mixture = piece.list().ofMinSize(2).ofMaxSize(6).map(parts -> String.join("", parts));
        return mixture.list()
                .ofSize(random)
                .map(mixtures -> Stream.of(
                                PIECES.stream().flatMap(one -> Stream.of(one, one + "a", "a" + one, "a" + one + "b")),
                                WORDS.stream(),
                                Stream.of(""),
                                mixtures.stream())
                        .flatMap(Function.identity())
                        .distinct()
                        .toList());
    }

    /** Of a batch, each piece within a word and a few mixtures, for checks that cost a login each. */
    public static List<String> sample(List<String> texts) {
        return IntStream.range(0, texts.size())
                .filter(i -> texts.get(i).matches("(?s)a.b") || i >= texts.size() - 10)
                .mapToObj(texts::get)
                .toList();
    }

    /** A scalar that YAML reads as exactly this text. */
    public static String yaml(String text) {
        return text.codePoints()
                .mapToObj(point -> point < 0x80 && Character.isLetterOrDigit(point)
                        ? Character.toString(point)
                        : "\\U%08x".formatted(point))
                .collect(Collectors.joining("", "\"", "\""));
    }

    /**
     * The items for which the inventory accepts the variables. Fails if there are too few to show anything.
     *
     * @param variables of the cluster, as YAML, for some items
     */
    public static <T> List<T> accepted(List<T> items, Function<List<T>, String> variables) {
        var accepted = items.stream()
                .filter(item -> Inventories.accepts(variables.apply(List.of(item))))
                .toList();
        assertThat(accepted).hasSizeGreaterThan(5);
        return accepted;
    }

    /** A flow sequence, with each item written by {@code yaml} from the item and its index. */
    public static <T> String sequence(List<T> items, BiFunction<T, Integer, String> yaml) {
        return IntStream.range(0, items.size())
                .mapToObj(index -> yaml.apply(items.get(index), index))
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** Runs a script in a directory and returns its output. It goes through a file, which no locale changes. */
    public static String sh(Path directory, String script) {
        try {
            var file = Files.writeString(directory.resolve("script.sh"), script);
            var process = new ProcessBuilder("sh", "-e", file.toString())
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as(output).isZero();
            return output;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Shell code that sets a variable to this text without quoting it. */
    public static String assignment(String variable, String text) {
        var octal = new StringBuilder();
        for (var unit : text.getBytes(StandardCharsets.UTF_8)) {
            octal.append("\\%03o".formatted(unit & 0xff));
        }
        return "%1$s=$(printf '%2$s.'); export %1$s=\"${%1$s%%.}\"\n".formatted(variable, octal);
    }

    /** A directory that the servers' account may write to. */
    public static Path sharedDirectory() throws IOException {
        var directory = Files.createTempDirectory("special-text-");
        return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
}
