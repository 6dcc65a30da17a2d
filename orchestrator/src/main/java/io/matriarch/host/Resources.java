package io.matriarch.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The scripts and units that this package sends to hosts. */
final class Resources {

    static final String PROBE = read("probe.sh");
    static final String CHANGE = read("change.sh");
    static final String WRITE_SECRET = read("write-secret.sh");
    static final String ETCD_CERTIFICATES = read("etcd-certificates.sh");
    static final String ETCD_UNIT = read("matriarch-etcd.service");

    private Resources() {}

    private static String read(String file) {
        try (var in = Objects.requireNonNull(Resources.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
