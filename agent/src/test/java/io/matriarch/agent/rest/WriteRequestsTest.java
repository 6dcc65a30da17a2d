package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteRequestsTest {

    private static final InstanceId SELF = InstanceId.parse("pg-test-1");

    private static RestRequest read(String line, String body) throws WriteRequests.Invalid {
        var words = line.split(" ", -1);
        return WriteRequests.read(
                words[0], words[1], body.replace('\'', '"'), Patroni4AnswersTest.config(PatroniTags.NONE));
    }

    @Test
    void readsWhatPatronictlSends() throws Exception {
        assertThat(read("POST /switchover", "{'leader': 'pg-test-1', 'candidate': '', 'scheduled_at': null}"))
                .isEqualTo(new RestRequest.Maintain(
                        new Maintenance.Switchover(Optional.of(SELF), Optional.empty()), Optional.empty()));
        assertThat(
                        read(
                                "POST /restart",
                                "{'restart_pending': true, 'postgres_version': '17.10', 'role': 'master', 'schedule': '2027-01-31T02:00:00+01:00'}"))
                .isEqualTo(new RestRequest.Maintain(
                        new Maintenance.Restart(SELF, true, ServerVersion.parse("17.10"), Optional.of(true)),
                        Optional.of(Instant.parse("2027-01-31T01:00:00Z"))));
        assertThat(read("PATCH /config", "{'pause': null}")).isEqualTo(new RestRequest.SetPause(false));
        assertThat(read("DELETE /restart", "")).isEqualTo(new RestRequest.CancelRestart());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            POST /restart      | {'timeout': '10'}                        | timeout is not supported
            POST /restart      | {'shedule': '2027-01-31T02:00Z'}         | the field 'shedule' is not supported
            POST /restart      | {'schedule': '2027-01-31T02:00'}         | with a UTC offset
            POST /restart      | {'schedule': 5}                          | with a UTC offset
            POST /restart      | {'restart_pending': 'eh'}                | true or false
            POST /restart      | []                                       | a JSON object
            POST /restart      | {} {                                     | not valid JSON
            POST /switchover   | {'candidate': 'pg-test-2'}               | must name the current leader
            POST /failover     | {'candidate': 'db.example'}              | a member's name
            POST /failover     | {'scheduled_at': '2027-01-31T02:00Z'}    | cannot be scheduled
            POST /restart      | {'role': 'standby_leader'}               | in a standby cluster
            PATCH /config      | {'pause': true, 'ttl': 60}               | matriarch apply
            PUT /config        | {'pause': true}                          | matriarch apply
            POST /sigterm      | {}                                       | does not support
            """)
    void refusesWhatItWouldNotObey(String line, String body, String reason) {
        assertThatThrownBy(() -> read(line, body))
                .isInstanceOf(WriteRequests.Invalid.class)
                .hasMessageContaining(reason);
    }

    @Test
    void readsPatroniNamesAndBooleansInWords() throws Exception {
        assertThat(read("POST /failover", "{'candidate': 'pgnode01'}"))
                .isEqualTo(new RestRequest.Failover(Optional.empty(), SELF));
        assertThat(read("POST /restart", "{'restart_pending': 'True'}"))
                .isEqualTo(new RestRequest.Maintain(Maintenance.Restart.of(SELF, true), Optional.empty()));
    }

    @Test
    void acceptsFromLeaderWhereTheLeaderIsCloned() throws Exception {
        var body = "{\"from_leader\": true}";
        assertThat(read("POST /reinitialize", body)).isEqualTo(new RestRequest.Reinitialize());
        var cascaded = Patroni4AnswersTest.config(
                new PatroniTags(false, false, false, false, Optional.of(InstanceId.parse("pg-test-2"))));
        assertThatThrownBy(() -> WriteRequests.read("POST", "/reinitialize", body, cascaded))
                .hasMessageContaining("from_leader cannot override");
    }
}
