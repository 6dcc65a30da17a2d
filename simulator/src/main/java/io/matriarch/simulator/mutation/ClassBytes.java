package io.matriarch.simulator.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The original class files, read once for all mutants. Thread-safe. */
public final class ClassBytes {

    private final ClassLoader from;
    private final Map<String, Optional<byte[]>> known = new ConcurrentHashMap<>();

    /** @param from finds the files; it need not have loaded the classes */
    public ClassBytes(ClassLoader from) {
        this.from = from;
    }

    /** The class file for that binary name; empty if there is none. */
    Optional<byte[]> of(String type) {
        return known.computeIfAbsent(type, this::read);
    }

    private Optional<byte[]> read(String type) {
        try (var file = from.getResourceAsStream(type.replace('.', '/') + ".class")) {
            return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
        } catch (IOException broken) {
            throw new UncheckedIOException("class " + type + " cannot be read", broken);
        }
    }
}
