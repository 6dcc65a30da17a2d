package io.matriarch.orchestrator.logs;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a client has read the logs of each member. The client keeps it, so any orchestrator can continue.
 *
 * @param time where a member without a bookmark begins
 * @param members by their sequence numbers
 */
record LogCursor(Instant time, SortedMap<Integer, LogBookmark> members) {

    /** It leaves room for the other parameters in a URI of 8 KiB. A member needs about 200. */
    static final int MOST_CHARS = 6400;

    private static final byte VERSION = 1;
    private static final int MEMBER_BYTES = 10;
    private static final int MARK_BYTES = 13;

    LogBookmark of(InstanceId member) {
        return members.getOrDefault(member.seq(), new LogBookmark(time, List.of()));
    }

    /** Empty if it is too long. */
    Optional<String> text() {
        var bytes = ByteBuffer.allocate(members.size() * (MEMBER_BYTES + LogBookmark.MOST_MARKS * MARK_BYTES) + 6);
        putLarge(bytes.put(VERSION), time.getEpochSecond());
        members.forEach((seq, bookmark) -> {
            putLarge(bytes.putInt(seq), bookmark.horizon().getEpochSecond());
            bytes.put((byte) bookmark.marks().size());
            bookmark.marks()
                    .forEach(mark ->
                            putLarge(bytes.putInt(mark.log()), mark.offset()).putInt(mark.beginning()));
        });
        var text =
                Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(bytes.array(), bytes.position()));
        return Optional.of(text).filter(_ -> text.length() <= MOST_CHARS);
    }

    /** Empty for anything that is not the {@link #text} of a cursor. */
    static Optional<LogCursor> parse(String text) {
        try {
            var bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            if (bytes.get() != VERSION) {
                return Optional.empty();
            }
            var time = Instant.ofEpochSecond(large(bytes));
            var members = new TreeMap<Integer, LogBookmark>();
            while (bytes.hasRemaining()) {
                members.put(bytes.getInt(), bookmark(bytes));
            }
            return Optional.of(new LogCursor(time, members));
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            return Optional.empty();
        }
    }

    private static LogBookmark bookmark(ByteBuffer bytes) {
        var horizon = Instant.ofEpochSecond(large(bytes));
        var marks = new ArrayList<Mark>();
        for (var left = Byte.toUnsignedInt(bytes.get()); left > 0; left--) {
            marks.add(new Mark(bytes.getInt(), large(bytes), bytes.getInt()));
        }
        return new LogBookmark(horizon, marks);
    }

    /** Five bytes without a sign, which hold an offset of up to a TiB. */
    private static ByteBuffer putLarge(ByteBuffer bytes, long value) {
        return bytes.put((byte) (value >>> Integer.SIZE)).putInt((int) value);
    }

    private static long large(ByteBuffer bytes) {
        return (Byte.toUnsignedLong(bytes.get()) << Integer.SIZE) | Integer.toUnsignedLong(bytes.getInt());
    }
}
