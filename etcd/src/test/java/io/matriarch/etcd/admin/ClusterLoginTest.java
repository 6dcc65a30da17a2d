package io.matriarch.etcd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterLoginTest {

    @Test
    void namesFitACertificateAndDifferWhereverTheKeysDo() {
        var stem = "a".repeat(62);

        assertThat(List.of(user(stem + "1", "/pg/"), user(stem + "2", "/pg/"), user(stem + "1", "/site/")))
                .doesNotHaveDuplicates()
                .allMatch(name -> name.length() == 64);
    }

    @Test
    void aNameNeverChangesBecauseEtcdStoresIt() {
        assertThat(user("pg-test", "/pg/")).isEqualTo("pg-test.fdb760df6f1635ea");
    }

    private static String user(String cluster, String namespace) {
        return new ClusterLogin(new ClusterName(cluster), namespace).user();
    }
}
