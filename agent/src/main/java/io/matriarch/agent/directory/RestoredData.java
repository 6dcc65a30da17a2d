package io.matriarch.agent.directory;

import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.OperationId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where restored data wait beside the data directory until they replace it, and the file that identifies them
 * afterwards.
 */
public final class RestoredData {

    public static final String BEING_MADE = ".restoring-";
    public static final String MADE = ".restored-";

    private static final String MARK = "matriarch.restored";

    private RestoredData() {}

    /** The directory of that restore's result, which need not exist. */
    public static Path of(Path data, OperationId restore) {
        return data.resolveSibling(data.getFileName() + MADE + restore);
    }

    /** Records in {@code directory} which restore has built it. */
    public static void mark(ServerFiles files, Path directory, OperationId restore) throws IOException {
        files.write(directory.resolve(MARK), restore + "\n");
    }

    /** The restore that a data directory comes from. A clone inherits this. */
    public static Optional<OperationId> madeBy(Path data) throws IOException {
        var mark = data.resolve(MARK);
        if (!Files.exists(mark)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new OperationId(Files.readString(mark).strip()));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }
}
