package io.matriarch.agent.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmittedNetworksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host all all 10.0.0.0/8 md5                                             | 10.9.9.9     | true
            host all all 10.0.0.0/8 md5                                             | 198.51.100.7 | false
            host all all fc00::/7 md5                                               | fd00::1      | true
            host all a 198.51.100.3 255.255.255.0 cert                              | 198.51.100.7 | true
            host all all 10.1.0.0/16 reject; host all all 10.0.0.0/8 md5            | 10.1.0.5     | false
            host all a 10.1.0.0/16 reject; host all all 10.0.0.0/8 md5              | 10.1.0.5     | true
            host all a 198.51.100.0/24 reject; host all a all md5                   | 198.51.100.7 | false
            host all a 198.51.100.0/24 reject; host all a all md5                   | 203.0.113.1  | true
            hostnossl all all all reject; host all all all md5                      | 203.0.113.1  | true
            hostnossl all all all reject; hostssl all all all reject; host all all all md5 | 203.0.113.1 | false
            host all all all reject; host replication r 203.0.113.1/32 md5          | 203.0.113.1  | true
            host all all .example.com md5                                           | 203.0.113.1  | false
            host all all all reject                                                 | 127.0.0.1    | true
            host all all all reject                                                 | 192.0.2.1    | true
            host all all all reject                                                 | 192.0.2.200  | true
            """)
    void admitsWhatSomeRoleMayUseWithTheMembersAndTheOtherSite(String rules, String address, boolean isAdmitted) {
        var files = new RuleFiles(rules.replace("; ", "\n"), "", "", List.of("192.0.2.1/32"));

        var admitted = AdmittedNetworks.of(List.of(files), List.of("192.0.2.200/32"));

        assertThat(admitted.admits(InetAddress.ofLiteral(address))).isEqualTo(isAdmitted);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.3/24, 10.0.0.0/24",
        "10.0.0.3 255.255.0.0, 10.0.0.0/16",
        "10.7.7.7 255.0.255.0, 10.0.7.0 255.0.255.0",
        "fd00::1/7, fc00:0:0:0:0:0:0:0/7",
        "::/0, ::/0"
    })
    void pgbouncerGetsANetworkWithoutHostBits(String declared, String written) {
        assertThat(Network.parse(declared).map(Network::forPooler)).contains(written);
    }
}
