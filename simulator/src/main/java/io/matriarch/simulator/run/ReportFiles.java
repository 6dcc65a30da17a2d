package io.matriarch.simulator.run;

import io.matriarch.simulator.html.ReportPage;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.ReportJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code report.json} and {@code report.html} in a directory. */
public final class ReportFiles {

    private ReportFiles() {}

    /**
     * Creates the directory before the run, so that a long run does not fail at its end.
     *
     * @throws IOException when reports cannot be written there, saying why
     */
    public static void prepare(Path directory) throws IOException {
        Files.createDirectories(directory);
        if (!Files.isWritable(directory)) {
            throw new IOException("the directory is not writable");
        }
    }

    static void write(Path directory, Report report, Console console) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("report.json"), ReportJson.write(report));
        Files.writeString(directory.resolve("report.html"), ReportPage.write(report));
        console.say("report: " + directory.resolve("report.html").toUri());
    }
}
