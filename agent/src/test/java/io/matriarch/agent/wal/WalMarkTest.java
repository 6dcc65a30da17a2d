package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.WalPosition;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class WalMarkTest {

    /** Release 0.5.0 (commit 3ca1d16b) has written the file, which is never edited. */
    @Test
    void readsThePositionOfFormat5() {
        var mark = new WalMark(Path.of("src/test/resources/released/format-5/wal-position"));

        assertThat(mark.of(new SystemIdentifier("7727282715855459556")))
                .contains(new WalPosition(new Timeline(4), Lsn.parse("0/A03A5E8")));
    }
}
