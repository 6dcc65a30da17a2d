package io.matriarch.persistence.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports the rows that pass as {@link Progress}. */
final class ProgressSink implements Rows.Sink {

    private final String step;
    private final long total;
    private final Progress progress;
    private long done;

    ProgressSink(String step, long total, Progress progress) {
        this.step = step;
        this.total = total;
        this.progress = progress;
    }

    @Override
    public void table(String name, List<String> columns) {}

    @Override
    public void row(List<@Nullable Object> values) {
        done++;
        progress.at(step, done, total);
    }
}
