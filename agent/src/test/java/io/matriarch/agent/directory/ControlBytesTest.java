package io.matriarch.agent.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** The beginning of pg_control after initdb on x86-64, against what pg_controldata printed for it. */
final class ControlBytesTest {

    @Test
    void readsPostgreSql17() {
        assertSays("7723611634460198888", "0/14F1588", 64, """
                6AcTL9zHL2ukBgAAiXkQDAEAAAAAAAAA38cvawAAAACIFU8BAAAAAIgVTwEAAAAAAQAAAAEAAAABAAAAAQAAAOICAAAAAAAAcTUA
                AAEAAAAAAAAA2gIAAAEAAAABAAAAAQAAAAAAAADfxy9rAAAAAAAAAAAAAAAAAAAAAAAAAADoAwAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEAAAAAAAAAZAAAAAgAAAAKAAAAAAAAAEAAAAAAAAAACAAAAAAAAACH1jJBACAAAAAAAgAA
                IAAAAAAAAUAAAAAgAAAAzAcAAAAIAAABAAAAAAAAAK7o5cJ80kGnE6mrh7pZhUVL/g6Sb+V+uaqIrhlJCKhHfnhPpgAAAAA=
                """);
    }

    @Test
    void readsPostgreSql18() {
        assertSays("7723611653784185525", "0/1765CE8", 64, """
                tarfruDHL2sIBwAAMwASDAEAAAAAAAAA5McvawAAAADoXHYBAAAAAOhcdgEAAAAAAQAAAAEAAAABAAAAAQAAAPACAAAAAAAAezUA
                AAEAAAAAAAAA6AIAAAEAAAABAAAAAQAAAAAAAADkxy9rAAAAAAAAAAAAAAAAAAAAAAAAAADoAwAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEAAAAAAAAAZAAAAAgAAAAKAAAAAAAAAEAAAAAAAAAACAAAAAAAAACH1jJBACAAAAAAAgAA
                IAAAAAAAAUAAAAAgAAAAzAcAAAAIAAABAAAAAQAAAAGuKSX4g1Qmcjx3kEZl6IRNtxhChBSAsPysntTWh3VO1AAAANYZdBw=
                """);
    }

    @Test
    void readsPostgreSql19() {
        assertSays("7728402586825213233", "0/0174FF18", 128, """
                MUXttDTNQGtxBwAAjZUTDAEAAAAAAAAANc1AawAAAAAY/3QBAAAAABj/dAEAAAAAAQAAAAEAAAABAAAAAQAAAAAAAAAAAAAAlgIA
                AAAAAACqNQAAAQAAAAEAAAAAAAAAjgIAAAEAAAABAAAAAQAAADXNQGsAAAAAAAAAAAAAAAAAAAAAAAAAAOgDAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAABkAAAACAAAAAoAAAAAAAAAgAAAAAAAAAAIAAAAAAAAAIfWMkEA
                IAAAAAACACAAAAAAIAAAAAAAAUAAAAAgAAAAzAcAAAAIAAABAAAAAQAAAAEAAAABZM/LatLVzo2ryL/ZDrIdu0Hh1d9RZx5r8MTJ
                2kbNPVcAAABc0EGU
                """);
    }

    private static void assertSays(String system, String checkpoint, int locks, String base64) {
        var control = ControlBytes.parse(Base64.getMimeDecoder().decode(base64)).orElseThrow();

        assertThat(control.system().value()).isEqualTo(system);
        assertThat(control.checkpoint()).isEqualTo(Lsn.parse(checkpoint));
        assertThat(control.state()).isEqualTo("shut down");
        assertThat(control.recoveryEnd()).isEmpty();
        assertThat(control.segmentBytes()).isEqualTo(16 << 20);
        assertThat(control.settings())
                .containsEntry("max_connections", 100)
                .containsEntry("max_locks_per_transaction", locks);
    }
}
