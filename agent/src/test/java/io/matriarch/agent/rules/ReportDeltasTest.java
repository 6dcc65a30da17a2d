package io.matriarch.agent.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ReportDeltas;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReportDeltasTest {

    private static final int FIGURES = 19;

    private final ReportDeltas agent = new ReportDeltas();
    private final ReportDeltas orchestrator = new ReportDeltas();

    /** Agents and orchestrators of different releases rely on this order. */
    @Test
    void format1HasItsFiguresInThisOrder() {
        assertThat(send(report(LongStream.generate(() -> 100)))).startsWith("{");

        assertThat(send(report(LongStream.iterate(99, figure -> figure + 1))))
                .isEqualTo("+-1,,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17");
    }

    @Test
    void whateverChangesTheOrchestratorReadsTheReportThatWasWritten() {
        var random = new Random(1);
        var changes = List.of(
                List.of("\"troubles\":[]", "\"troubles\":[\"haproxy exited\"]"),
                List.of("\"accepted\":1", "\"accepted\":2"),
                List.of("\"paused\":false", "\"paused\":true"),
                List.of("\"flushed\":", "\"flushed\":null,\"unknown\":"),
                List.of("\"sent\":", "\"sent\":null,\"unknown\":"),
                List.of("\"authority\":\"PT0", "\"authority\":\"PT99999999999"),
                List.of("\"position\":\"0/", "\"position\":\"FFFFFFFF/"));
        var deltas = 0;
        for (var i = 0; i < 300; i++) {
            var json = report(random.longs(0, 1_000_000_000));
            if (random.nextBoolean()) {
                var change = changes.get(random.nextInt(changes.size()));
                json = json.replace(change.getFirst(), change.getLast());
            }
            deltas += send(json).startsWith("+") ? 1 : 0;
        }
        assertThat(deltas).isBetween(50, 250);
    }

    @Test
    void aDeltaThatDoesNotFitIsRefused() {
        var unchanged = "+" + ",".repeat(FIGURES - 1);
        assertThatIllegalArgumentException().isThrownBy(() -> read(unchanged));

        send(report(LongStream.generate(() -> 1)));
        for (var line : List.of("+", unchanged + ",", unchanged + "x")) {
            assertThatIllegalArgumentException().as(line).isThrownBy(() -> read(line));
        }
    }

    /** Has every figure; {@code %n$} is the nth of format 1. */
    private static String report(LongStream figures) {
        return """
            {"type":"report","report":{"sequence":%1$d,"instance":"pg-test-2","accepted":1,
             "postgres":{"state":"RUNNING","role":"STANDBY","system":"1","timeline":1,"position":"0/%2$X","replayed":"0/%3$X",
              "upstream":{"address":"10.0.0.1","streaming":true,"silence":"PT0.%4$09dS","received":"0/%5$X"},
              "standbys":[{"applicationName":"pg-test-3","state":"streaming","sent":"0/%6$X","flushed":"0/%7$X","replayed":"0/%8$X"}],
              "version":150018,"failure":null,
              "supplies":{"connections":%9$d,"dataDisk":{"freeBytes":%10$d,"totalBytes":9},"walDisk":{"freeBytes":%11$d,"totalBytes":9},
               "behind":"PT0.%12$09dS",
               "space":{"volumes":[{"name":"data","holdsWal":true,"freeBytes":%13$d,"totalBytes":9}],"refusesWrites":false,"steps":[]}},
              "replay":{"paused":false,"upstreamEnd":"0/%14$X"}},
             "heldEpoch":null,"authority":"PT0.%15$09dS","activity":null,"outcomes":[],"obstacle":null,"pledged":null,"ailment":null,
             "troubles":[],"appeal":null,
             "site":{"own":{"generation":0,"role":"STANDBY"},"problems":[],"rebuilding":false,
              "servers":[{"address":"10.9.0.1","system":"1","primary":true,"timeline":1,"mismatches":[],"slots":[],
                          "position":"0/%16$X","behind":"PT0.%17$09dS"}],
              "lastPrimary":{"address":"10.9.0.1","system":"1","primary":true,"timeline":1,"mismatches":[],"slots":[],
                             "position":"0/%18$X","behind":"PT0.%19$09dS"}}}}""".formatted(figures.limit(FIGURES).boxed().toArray());
    }

    /** Returns the line that was sent. */
    private String send(String json) {
        var message = ProtocolJson.read(json, FromAgent.class);
        var line = agent.write(message, ProtocolJson::write);
        assertThat(read(line)).isEqualTo(message);
        return line;
    }

    private FromAgent read(String line) {
        return orchestrator.read(line, json -> ProtocolJson.read(json, FromAgent.class));
    }
}
