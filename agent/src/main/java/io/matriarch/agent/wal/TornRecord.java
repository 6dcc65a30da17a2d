package io.matriarch.agent.wal;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * WAL that ends inside a record, at whose start the new primary has begun its timeline. Recovery would ask to stream
 * from the end of the torn part, and an idle primary never gets that far.
 */
public record TornRecord(HistoryFiles histories, LocalWal wal) {

    /**
     * Does what the primary's promotion did: the new timeline gets a copy of the last segment, up to that record. No
     * existing file is changed.
     */
    public void passOver(WalSurvey survey, Timeline own, TimelineHistory leader) throws IOException {
        var end = survey.run().end();
        var fork = Timelines.forks(leader).stream()
                .filter(one -> one.parent().equals(own) && one.at().equals(end))
                .findFirst();
        if (fork.isEmpty() || end.isAtLeast(survey.run().split())) {
            return;
        }
        var bytes = survey.control().segmentBytes();
        var directory = histories.data().resolve("pg_wal");
        var next = directory.resolve(WalFiles.fileName(fork.get().timeline(), end.value() / bytes, bytes));
        if (Files.exists(next)) {
            return;
        }
        var copy = directory.resolve("xlogtemp.forked");
        Files.deleteIfExists(copy);
        histories.files().copy(directory.resolve(WalFiles.fileName(own, end.value() / bytes, bytes)), copy);
        try (var file = FileChannel.open(copy, StandardOpenOption.WRITE)) {
            file.truncate(end.value() % bytes);
            file.write(ByteBuffer.allocate(1), bytes - 1);
            file.force(true);
        }
        histories.learn(leader);
        wal.wasReplaced();
        histories.files().rename(copy, next);
        wal.mayHaveGrown();
    }
}
