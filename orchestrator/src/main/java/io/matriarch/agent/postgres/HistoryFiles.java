package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The timeline history files in pg_wal. PostgreSQL finds the newest timeline by probing consecutive numbers. */
record HistoryFiles(Path data, ServerFiles files) {

    /** Writes those that are missing on the way to a leader's timeline, as a WAL receiver would fetch them. */
    void learn(TimelineHistory leader) throws IOException {
        for (var number = 2; number <= leader.current().value(); number++) {
            var timeline = new Timeline(number);
            var text = leader.textOf(timeline);
            if (!Files.exists(of(timeline)) || (!text.isEmpty() && Files.size(of(timeline)) == 0)) {
                files.write(of(timeline), text);
            }
        }
    }

    private Path of(Timeline timeline) {
        return data.resolve("pg_wal").resolve(TimelineHistory.fileName(timeline));
    }
}
