package io.matriarch.agent.slot;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.ConsumerFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What the agent knows of a slot's consumer, in a file of the slot's own directory. PostgreSQL deletes that with the slot, and neither a
 * rewind nor a backup copies it. So a mark is never taken for that of a later slot with the same name.
 */
record SlotMark(
        Kind kind,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ConsumerFinding> finding) {

    static final SlotMark COPY = new SlotMark(Kind.COPY, Optional.empty());

    enum Kind {
        /** The slot was on a standby, and its consumer has not been judged since. */
        COPY,
        UNVERIFIED,
        AHEAD,
        /** A physical slot in the place of one that was dropped. */
        STOPPED
    }

    static SlotMark of(Kind kind, ConsumerFinding finding) {
        return new SlotMark(kind, Optional.of(finding));
    }

    static Path file(Path data, String slot) {
        return data.resolve("pg_replslot").resolve(slot).resolve("matriarch.json");
    }

    static Optional<SlotMark> read(Path file) throws IOException {
        try {
            return Optional.of(ProtocolJson.read(Files.readString(file), SlotMark.class));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    void write(Path file, ServerFiles files) throws IOException {
        files.update(file, ProtocolJson.write(this));
    }

    Optional<Condition> condition() {
        return finding.flatMap(found -> switch (kind) {
            case COPY -> Optional.empty();
            case UNVERIFIED -> Optional.of(found.as(Condition.Code.CONSUMER_UNVERIFIED, found.unverified()));
            case AHEAD -> Optional.of(found.as(Condition.Code.CONSUMER_AHEAD, found.ahead()));
            case STOPPED -> Optional.of(found.as(Condition.Code.CONSUMER_STOPPED, found.ahead()));
        });
    }
}
