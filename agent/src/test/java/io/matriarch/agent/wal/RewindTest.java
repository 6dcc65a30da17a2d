package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RewindTest {

    @Test
    void theEndOfALongOutputShowsThatFilesWereChanged() {
        var failure = "pg_rewind: error: could not write file \"base/5/16384\": No space left on device";

        assertThat(Rewind.hasTouchedAnything("pg_rewind: reading source file list\npg_rewind: error: out of memory"))
                .isFalse();
        assertThat(Rewind.hasTouchedAnything(" 81234944/902311936 kB (9%) copied\n" + failure))
                .isTrue();
    }
}
