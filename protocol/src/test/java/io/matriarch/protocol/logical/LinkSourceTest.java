package io.matriarch.protocol.logical;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.matriarch.protocol.postgres.SslMode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LinkSourceTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgresql://app@db.test/shop               | app         | db.test:5432 | shop
            postgres://app@10.0.0.7:6432/shop?          | app         | 10.0.0.7:6432 | shop
            postgresql://app@[fd00::7]:65535/shop       | app         | [fd00::7]:65535 | shop
            postgresql://app%40corp@db_1/a%2Fb%20c%25   | app@corp    | db_1:5432 | a/b c%
            postgresql://a+b@db.test/caf%C3%A9+ü        | a+b         | db.test:5432 | café+ü
            """)
    void readsUserServerAndDatabase(String url, String user, String server, String database) {
        var source = LinkSource.parse(url);

        assertThat(List.of(source.user(), source.server(), source.database())).containsExactly(user, server, database);
        assertThat(source.sslMode()).isEqualTo(SslMode.PREFER);
    }

    @Test
    void readsTheRootCertificateOfAModeThatVerifies() {
        var source = LinkSource.parse("postgresql://app@db.test/shop?sslrootcert=/etc/my%20ca.pem&sslmode=verify-full");

        assertThat(source.sslMode()).isEqualTo(SslMode.VERIFY_FULL);
        assertThat(source.rootCertificate()).contains("/etc/my ca.pem");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                         | expected postgresql://
            mysql://app@db.test/shop                                   | expected postgresql://
            postgresql://db.test/shop                                  | expected postgresql://
            postgresql://app@db.test                                   | expected postgresql://
            postgresql://app@one,two/shop                              | expected postgresql://
            postgresql://app@-h/shop                                   | expected postgresql://
            postgresql://app@%2Fvar%2Frun/shop                         | expected postgresql://
            postgresql://app@db.test:0/shop                            | from 1 to 65535
            postgresql://app@db.test:65536/shop                        | from 1 to 65535
            postgresql://app@db.test/100%                              | %25
            postgresql://app@db.test/a%0Ab                             | control character
            postgresql://app%00@db.test/shop                           | control character
            postgresql://app@db.test/caf%E9                            | UTF-8
            postgresql://app@db.test/shop?sslmode                      | sslmode must be
            postgresql://app@db.test/shop?host=/tmp                    | only the parameters
            postgresql://app@db.test/shop?sslmode=verify-ca            | absolute path
            postgresql://app@db.test/shop?sslrootcert=/etc/ca.pem      | goes with
            postgresql://app@db.test/shop?sslmode=verify-ca&sslrootcert=ca.pem | absolute path
            """)
    void namesTheRuleThatAUrlBreaks(String url, String rule) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LinkSource.parse(url))
                .withMessageContaining(rule);
    }

    @Test
    void aNameHasAtMost63BytesAndAUrl2000Characters() {
        var server = "postgresql://app@db.test/";

        assertThat(LinkSource.parse(server + "x".repeat(63)).database()).hasSize(63);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LinkSource.parse(server + "é".repeat(32)))
                .withMessageContaining("63 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LinkSource.parse(server + "x".repeat(2_000)))
                .withMessageContaining("2000 characters");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql://app:Sesame@db.test/shop",
                "postgresql://app:Sesame@1@db.test/shop",
                "postgresql://app:Sesame/?%@db.test/shop",
                "postgresql://app:Sesame\n@db.test/shop",
                "postgresql://app@corp:Sesame@db.test/shop",
                "postgresql://app@corp:1/Sesame@db.test",
                "postgresql://app@db.test/shop?password=Sesame",
                "postgresql://app@db.test/shop?pass%77ord=Sesame",
                "postgresql://app@db.test/shop?pwd=Sesame%",
                "postgresql://app@db.test/shop?pwd=Sesame\n%zz",
                "postgresql://app@db.test/shop?sslmode=Sesame",
                "postgresql://app@db.test/shop&password=Sesame",
                "host=db.test user=app PASSWORD = Sesame"
            })
    void aPasswordIsRefusedAndNotRepeated(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LinkSource.parse(url))
                .withMessageNotContaining("Sesame")
                .withNoCause();
    }
}
