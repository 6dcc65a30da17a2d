package io.matriarch.agent.mirror;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.protocol.id.InstanceId;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads another member's stanza through its {@link RepositoryFunctions}. psql does the transfer, so no byte of a backup passes the agent's heap. Each
 * call is one short statement, which holds no snapshot for long.
 *
 * @param psql the program with its connection
 * @param received the file for psql's output
 */
record Peer(InstanceId instance, List<String> psql, ProgramRunner commands, Path received) {

    private static final int PIECE_BYTES = 1 << 20;
    private static final long BATCH_BYTES = 16L << 20;

    /** A request is one argument of psql, which Linux limits to 128 KiB. */
    private static final int BATCH_CHARACTERS = 25_000;

    private static final int COPY_HEADER_BYTES = 19;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String OPTIONS = AgentSession.OPTIONS + SuperuserSession.CATALOG_ONLY
            + " -c statement_timeout=2min -c tcp_user_timeout=20s -c client_encoding=UTF8";

    /** The first row describes the server. The links that are left out exist only for operators. */
    private static final String LIST = """
            COPY (WITH RECURSIVE entry (path, bytes, modified, directory, depth) AS (
                    SELECT unnest(current_setting('matriarch.paths')::text[]), 0::int8, 0::int8, true, 0
                    UNION ALL SELECT below.*, depth + 1 FROM entry, matriarch.repository_list(current_setting('matriarch.instance'), entry.path) below
                    WHERE entry.directory AND depth < current_setting('matriarch.numbers')::int
                        AND entry.path !~ '^backup/(latest|backup.history|[^/]+/pg_data/pg_tblspc)$')
                SELECT '', 0::int8, extract(epoch FROM now())::int8, NOT pg_is_in_recovery()
                UNION ALL SELECT path, bytes, modified, directory FROM entry WHERE depth > 0) TO STDOUT (FORMAT binary)""";

    private static final String READ = """
            COPY (SELECT matriarch.repository_read(current_setting('matriarch.instance'), path, start, %d::int8)
                FROM unnest(current_setting('matriarch.paths')::text[], current_setting('matriarch.numbers')::int8[]) piece (path, start))
            TO STDOUT (FORMAT binary)""".formatted(PIECE_BYTES);

    /** @param path begins with {@code archive}, {@code backup} or {@code mirror}, and lacks the stanza */
    record Entry(String path, long bytes, Instant modified, boolean isDirectory) {

        String name() {
            return path.substring(path.lastIndexOf('/') + 1);
        }
    }

    /** @param at by that host's clock */
    record Listing(boolean isPrimary, Instant at, SortedMap<String, Entry> entries) {

        /** Those directly in a directory. */
        List<Entry> in(String directory) {
            return entries.subMap(directory + "/", directory + "0").values().stream()
                    .filter(entry -> entry.path().lastIndexOf('/') == directory.length())
                    .toList();
        }
    }

    record Transfer(Entry source, Path target) {}

    /** Called before each batch, with its size. It may throw to end the transfer. */
    interface Pace {
        void before(long bytes) throws IOException;
    }

    private record Piece(Transfer transfer, long start) {

        long bytes() {
            return Math.min(PIECE_BYTES, transfer.source().bytes() - start);
        }
    }

    Listing list(List<String> directories, int depth) throws IOException {
        run(LIST, directories, Integer.toString(depth));
        var entries = new TreeMap<String, Entry>();
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(received)))) {
            in.skipNBytes(COPY_HEADER_BYTES);
            while (in.readShort() > 0) {
                var path = new String(field(in).array(), StandardCharsets.UTF_8);
                entries.put(
                        path,
                        new Entry(
                                path,
                                field(in).getLong(),
                                Instant.ofEpochSecond(field(in).getLong()),
                                field(in).get() != 0));
            }
        } finally {
            Files.deleteIfExists(received);
        }
        var server = Objects.requireNonNull(entries.remove(""));
        return new Listing(server.isDirectory(), server.modified(), entries);
    }

    private static ByteBuffer field(DataInputStream in) throws IOException {
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    /**
     * Each file gets its name when it is whole and on the disk. It keeps its time, which says when WAL was archived.
     *
     * @param partial for the file that is being written
     */
    void fetch(List<Transfer> transfers, Path partial, StanzaDirectory stanza, Pace pace) throws IOException {
        var batch = new ArrayList<Piece>();
        var bytes = 0L;
        var characters = 0;
        for (var transfer : transfers) {
            for (var start = 0L; start == 0 || start < transfer.source().bytes(); start += PIECE_BYTES) {
                batch.add(new Piece(transfer, start));
                bytes += batch.getLast().bytes();
                characters += transfer.source().path().length();
                if (bytes >= BATCH_BYTES || characters >= BATCH_CHARACTERS) {
                    pace.before(bytes);
                    fetch(batch, partial, stanza);
                    batch.clear();
                    bytes = 0;
                    characters = 0;
                }
            }
        }
        if (!batch.isEmpty()) {
            pace.before(bytes);
            fetch(batch, partial, stanza);
        }
    }

    private void fetch(List<Piece> batch, Path partial, StanzaDirectory stanza) throws IOException {
        run(
                READ,
                batch.stream().map(piece -> piece.transfer().source().path()).toList(),
                batch.stream().map(piece -> Long.toString(piece.start())).collect(Collectors.joining(",", "{", "}")));
        try (var in = new RandomAccessFile(received.toFile(), "r")) {
            var position = (long) COPY_HEADER_BYTES;
            for (var piece : batch) {
                in.seek(position + Short.BYTES);
                var source = piece.transfer().source();
                if (in.readInt() != piece.bytes()) {
                    throw new IOException("%s has changed or expired during its copy".formatted(source.path()));
                }
                position = in.getFilePointer() + piece.bytes();
                var isLast = piece.start() + piece.bytes() == source.bytes();
                if (piece.start() == 0) {
                    stanza.createEmpty(partial);
                }
                // Unwritten pages would delay the commits that this member confirms, so no batch leaves any.
                append(in.getChannel(), piece, partial, isLast || piece.equals(batch.getLast()));
                if (isLast) {
                    Files.setLastModifiedTime(partial, FileTime.from(source.modified()));
                    stanza.create(
                            Objects.requireNonNull(piece.transfer().target().getParent()));
                    Files.move(partial, piece.transfer().target(), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        } finally {
            Files.deleteIfExists(received);
        }
    }

    private static void append(FileChannel in, Piece piece, Path file, boolean forces) throws IOException {
        try (var out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (out.size() != piece.start() || out.transferFrom(in, piece.start(), piece.bytes()) != piece.bytes()) {
                throw new IOException("the copy of %s is incomplete"
                        .formatted(piece.transfer().source().path()));
            }
            if (forces) {
                out.force(true);
            }
        }
    }

    /** The arguments are settings, because pg_stat_statements would keep each COPY with its own constants. */
    private void run(String copy, List<String> paths, String numbers) throws IOException {
        var array = paths.stream()
                .map(path -> '"' + path.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(",", "{", "}"));
        var arguments =
                "SELECT 1 WHERE set_config('matriarch.instance', %s, false) || set_config('matriarch.paths', %s, false) || set_config('matriarch.numbers', %s, false) IS NULL"
                        .formatted(Quoting.literal(instance.value()), Quoting.literal(array), Quoting.literal(numbers));
        var words = new ArrayList<>(psql);
        words.addAll(List.of(
                "-XAtqw",
                "--set=ON_ERROR_STOP=1",
                "--set=VERBOSITY=terse",
                "--output=" + received,
                "--command=" + arguments,
                "--command=" + copy));
        var failure = switch (commands.run(words, Map.of("PGOPTIONS", OPTIONS), TIMEOUT, _ -> {})) {
            case ProgramRunner.Result.Exited exited ->
                Optional.of(exited.errors().lines().findFirst().orElse("psql has failed"))
                        .filter(_ -> !exited.succeeded());
            case ProgramRunner.Result.TimedOut _ -> Optional.of("timed out");
            case ProgramRunner.Result.NotStarted(var why) -> Optional.of(why);
        };
        if (failure.isPresent()) {
            Files.deleteIfExists(received);
            throw new IOException(
                    "cannot read from %s: %s".formatted(instance, failure.get().replaceFirst("^psql: error: ", "")));
        }
    }
}
