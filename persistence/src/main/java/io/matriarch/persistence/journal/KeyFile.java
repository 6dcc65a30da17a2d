package io.matriarch.persistence.journal;

import java.nio.file.Path;

/**
 * Where the key that encrypts a journal's secrets is kept. The file need not exist.
 *
 * @param declared whether {@code matriarch.journal.key-file} names it
 */
public record KeyFile(Path path, boolean declared) {

    public KeyFile {
        path = path.toAbsolutePath().normalize();
    }
}
