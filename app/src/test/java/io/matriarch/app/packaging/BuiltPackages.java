package io.matriarch.app.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What {@code ./dev package} writes in a fresh clone of the current commit. The clone is deleted afterwards. */
record BuiltPackages(Path tarball, Path deb, Path rpm) {

    static BuiltPackages in(Path directory) throws IOException, InterruptedException {
        var clone = directory.resolve("a clone");
        var dist = directory.resolve("dist");
        run("git", "clone", "--quiet", "file://" + Path.of("..").toRealPath(), clone.toString());
        run(clone.resolve("dev").toString(), "package");
        assertThat(run("git", "-C", clone.toString(), "status", "--porcelain")).isEmpty();
        Files.move(clone.resolve("dist"), dist);
        run("rm", "-rf", clone.toString());
        try (var listing = Files.list(dist)) {
            var files = listing.toList();
            assertThat(files).hasSize(3);
            return new BuiltPackages(ending(".tar.gz", files), ending(".deb", files), ending(".rpm", files));
        }
    }

    /** Runs a command on this machine that has to succeed, and returns its output. */
    static String run(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s:%n%s", List.of(command), output).isZero();
        return output;
    }

    private static Path ending(String suffix, List<Path> files) {
        return files.stream()
                .filter(file -> file.toString().endsWith(suffix))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + suffix + " in " + files));
    }
}
