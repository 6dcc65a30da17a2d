package io.matriarch.orchestrator.ssh;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scripts that run on nodes, sent over stdin: nothing has to be there but a POSIX shell and the usual tools. */
enum RemoteScript {
    SURVEY("survey.sh"),
    READ_CONFIG("read-config.sh"),
    JAR("jar.sh"),
    RUNTIME("runtime.sh"),
    CACHE("cache.sh", "runtime.sh"),
    START("launch.sh", "start.sh"),
    SERVICE("launch.sh", "service.sh"),
    HANDOVER("handover.sh"),
    END_AGENT("end-agent.sh"),
    FENCE("fence.sh");

    /** Reads a file's content from stdin, so it goes as an argument of the shell. */
    static final String CONFIG = read("config.sh");

    private final String text;

    RemoteScript(String... files) {
        text = read("common.sh") + Stream.of(files).map(RemoteScript::read).collect(Collectors.joining());
    }

    String text() {
        return text;
    }

    static String read(String file) {
        try (var in = RemoteScript.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException("the script " + file + " is missing in the jar");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
