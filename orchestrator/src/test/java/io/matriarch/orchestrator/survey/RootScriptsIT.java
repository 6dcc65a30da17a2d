package io.matriarch.orchestrator.survey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code prepare} and {@code doctor} run as root follows no link that postgres can place. Needs root. */
class RootScriptsIT {

    private final Path root;

    RootScriptsIT(@TempDir Path root) throws IOException {
        this.root = root;
        assertThat(run("""
                cd "$1" && chmod 755 . && mkdir victim volume && install -d -o postgres base base/bin
                (umask 077; echo 'of root' >secret)""", root.toString())).isEmpty();
    }

    @Test
    void aDirectoryIsNotCreatedThroughALinkOfPostgres() throws IOException {
        Files.createSymbolicLink(root.resolve("base/pg-1"), root.resolve("victim"));

        for (var path : List.of("base/pg-1", "base/pg-1/data")) {
            assertThat(create(path)).contains("base/pg-1 is a link that another user than root can change");
        }
        assertThat(root.resolve("victim")).isEmptyDirectory();
        assertThat(Files.getOwner(root.resolve("victim")).getName()).isEqualTo("root");
    }

    @Test
    void aLinkOfRootIsFollowedAndAMountPointIsHandedOver() throws IOException {
        Files.createSymbolicLink(root.resolve("data"), Path.of("victim/../volume"));
        Files.createDirectory(root.resolve("base/mounted"));

        assertThat(create("data/a b/c") + create("base/mounted/")).isEmpty();
        for (var path : List.of("volume/a b/c", "base/mounted")) {
            assertThat(Files.getOwner(root.resolve(path)).getName()).isEqualTo("postgres");
        }
        assertThat(create("volume")).contains("is not empty");
    }

    @Test
    void theSurveyReadsAndRunsTheFilesOfPostgresAsPostgres() throws IOException {
        run("""
                cd "$1/base" && mkdir -p pg-1/data && ln -s "$1/secret" pg-1/data/PG_VERSION
                printf '#!/bin/sh\\necho "postgres (PostgreSQL) $(id -u)"' | tee bin/initdb >bin/postgres && chmod 755 bin/*""", root.toString());

        assertThat(run(
                        HostScripts.PROBE,
                        "postgres",
                        "instance:" + root.resolve("base/pg-1"),
                        "postgresql:" + root.resolve("base/bin")))
                .contains("postgresql\t" + run("id -u postgres").strip() + "\t")
                .doesNotContain("of root");
    }

    private String create(String path) throws IOException {
        return run(HostScripts.CHANGE, "create_directory", "postgres", root + "/" + path);
    }

    private static String run(String script, String... arguments) throws IOException {
        var words = Stream.concat(Stream.of("timeout", "60", "sh", "-c", script, "sh"), Stream.of(arguments));
        var process =
                new ProcessBuilder(words.toList()).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }
}
