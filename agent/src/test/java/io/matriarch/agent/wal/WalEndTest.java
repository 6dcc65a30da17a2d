package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import org.junit.jupiter.api.Test;

class WalEndTest {

    private static final long SEGMENT = 16L << 20;

    @Test
    void aRecordEndsAfterItsLengthRoundedUpToEightBytes() {
        assertThat(WalEnd.after(Lsn.parse("0/1D89BC8"), 34, SEGMENT)).isEqualTo(Lsn.parse("0/1D89BF0"));
    }

    @Test
    void headersOfPagesInBetweenAreCounted() {
        // Seen: a record of 8229 bytes at 0/01755F20 is followed by one at 0/01757F60.
        assertThat(WalEnd.after(Lsn.parse("0/1755F20"), 8_229, SEGMENT)).isEqualTo(Lsn.parse("0/1757F60"));
        // Across the beginning of a file the header is longer.
        assertThat(WalEnd.after(Lsn.parse("0/1FFFFF0"), 48, SEGMENT)).isEqualTo(Lsn.parse("0/2000048"));
    }

    @Test
    void aRecordMayEndWithItsPage() {
        assertThat(WalEnd.after(Lsn.parse("0/1FFFFC0"), 64, SEGMENT)).isEqualTo(Lsn.parse("0/2000000"));
    }
}
