package io.matriarch.orchestrator.backup;

import static io.matriarch.orchestrator.testing.SpecialText.SEED;
import static io.matriarch.orchestrator.testing.SpecialText.accepted;
import static io.matriarch.orchestrator.testing.SpecialText.assignment;
import static io.matriarch.orchestrator.testing.SpecialText.sh;
import static io.matriarch.orchestrator.testing.SpecialText.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.testing.SpecialText;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterProperty;

/** Text reaches a real pgBackRest unchanged, through its configuration and through the shell. */
@PropertyDefaults(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
final class TextInBackupsIT {

    private final Path directory = SpecialText.sharedDirectory();

    TextInBackupsIT() throws IOException {}

    @AfterProperty
    void remove() {
        sh(directory, "rm -r \"$PWD\"");
    }

    @Provide
    Arbitrary<List<String>> texts() {
        return SpecialText.batches(20);
    }

    /** What pgBackRest encrypts with the passphrase of its configuration, OpenSSL decrypts with the declared one. */
    @Property(seed = SEED)
    void passphrases(@ForAll("texts") List<String> texts) throws IOException {
        Function<List<String>, String> repository = one -> """
                pgbackrest_enabled: true
                pgbackrest_repo: { local: { cipher_type: aes-256-cbc, cipher_pass: %s } }
                """.formatted(yaml(one.getFirst()));
        var passphrases = accepted(
                texts.stream().filter(text -> !text.matches("(?s)a.b?|.a")).toList(), repository);
        var script = new StringBuilder();
        for (var i = 0; i < passphrases.size(); i++) {
            var declared = Inventories.orders(repository.apply(List.of(passphrases.get(i))));
            var settings = settings(declared);
            var files = new BackrestFiles(Home.below(directory, settings.instance(), List.of()));
            Files.writeString(
                    directory.resolve(i + ".conf"),
                    files.render(
                            settings, settings.cluster().sidecars().backups().orElseThrow(), directory));
            script.append(assignment("DECLARED", passphrases.get(i))).append("""
                    echo %1$d | pgbackrest --config="$PWD/%1$d.conf" repo-put file
                    openssl enc -d -aes-256-cbc -md sha1 -pass env:DECLARED -in orders-1/backup/file 2>/dev/null || echo wrong
                    """.formatted(i));
        }

        assertThat(sh(directory, script.toString()).lines())
                .isEqualTo(IntStream.range(0, passphrases.size())
                        .mapToObj(String::valueOf)
                        .toList());
    }

    /** PostgreSQL replaces {@code %p}, {@code %f} and {@code %%}, and runs the rest with sh. */
    @Property(seed = SEED)
    void pathsInArchiveAndRestoreCommands(@ForAll("texts") List<String> texts) {
        var settings = settings(Inventories.orders());
        var script = new StringBuilder("""
                printf '#!/bin/sh\\nprintf "%%s\\\\0" "$1"\\n' >pgbackrest
                chmod +x pgbackrest
                cp pgbackrest sh
                PATH=$PWD:$PATH
                """);
        var expected = new StringBuilder();
        for (var text :
                texts.stream().filter(one -> one.matches("[\\x01-\\x7f]+")).toList()) {
            var files = new BackrestFiles(Home.below(Path.of("/base" + text), settings.instance(), List.of()));
            for (var command : List.of(files.archiveCommand(settings), files.restoreCommand(settings))) {
                var expanded = Pattern.compile("%(.)")
                        .matcher(command)
                        .replaceAll(escape -> escape.group(1).equals("%") ? "%" : "wal");
                script.append(assignment("COMMAND", expanded)).append("/bin/sh -c \"$COMMAND\"\n");
            }
            expected.append(files.directory())
                    .append("/archive-push.sh\0--config=")
                    .append(files.configuration())
                    .append('\0');
        }

        assertThat(sh(directory, script.toString())).isEqualTo(expected.toString());
    }

    private static ServerSettings settings(DeclaredCluster declared) {
        var first = declared.spec().instances().getFirst();
        return new ServerSettings(
                first.id(),
                first.address(),
                declared.spec().settings(),
                List.of(),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>(),
                declared.backupSecrets(),
                new TreeMap<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
