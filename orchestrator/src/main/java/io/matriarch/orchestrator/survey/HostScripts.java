package io.matriarch.orchestrator.survey;

import io.matriarch.protocol.backup.TestedVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The scripts and units that this package sends to hosts. */
public final class HostScripts {

    public static final String PROBE = read("probe.sh");
    public static final String CHANGE =
            read("change.sh").replace("@NEWEST_POSTGRES@", String.valueOf(TestedVersions.POSTGRES));
    public static final String WRITE_SECRET = read("write-secret.sh");
    public static final String ETCD_CERTIFICATES = read("etcd-certificates.sh");
    public static final String ETCD_UNIT = read("matriarch-etcd.service");

    private HostScripts() {}

    private static String read(String file) {
        try (var in = Objects.requireNonNull(HostScripts.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
