package io.matriarch.agent.inspection;

import io.matriarch.agent.activity.InspectedServer;
import io.matriarch.agent.activity.ProxyReader;
import io.matriarch.agent.activity.SessionReader;
import io.matriarch.agent.activity.SessionSignal;
import io.matriarch.agent.activity.StatementReader;
import io.matriarch.agent.activity.TableReader;
import io.matriarch.agent.directory.DataLocation;
import io.matriarch.agent.logs.LogReader;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.inspection.Inspection;
import io.matriarch.protocol.member.AgentConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the {@link Inspection}s of one connection in turn. It reads the agent's configuration file anew for each. */
record Inspections(Path configFile, Waiting waiting, ZoneId hostZone) {

    private static final Logger LOG = LoggerFactory.getLogger(Inspections.class);
    /** Bounds the memory and the connections to PostgreSQL that this process spends on them. */
    private static final Semaphore AT_ONCE = new Semaphore(4);

    private static final Duration TURN = Duration.ofSeconds(2);

    /**
     * Writes an empty line, and then one for each that it reads, until the input ends.
     *
     * @param answered called after each reply
     */
    void serve(InputStream in, OutputStream out, Runnable answered) throws IOException, InterruptedException {
        var questions = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        out.write('\n');
        for (var question = questions.readLine(); question != null; question = questions.readLine()) {
            out.write((reply(question) + "\n").getBytes(StandardCharsets.UTF_8));
            answered.run();
        }
    }

    private String reply(String question) throws InterruptedException {
        if (!AT_ONCE.tryAcquire(TURN.toMillis(), TimeUnit.MILLISECONDS)) {
            return Inspection.PROBLEM + "it is still busy with earlier questions";
        }
        try {
            var config = ProtocolJson.read(Files.readString(configFile), AgentConfig.class);
            return ProtocolJson.write(answer(ProtocolJson.read(question, Inspection.class), config));
        } catch (IOException failed) {
            return Inspection.PROBLEM + String.valueOf(failed.getMessage()).replace('\n', ' ');
        } catch (RuntimeException bug) {
            LOG.warn("an inspection failed", bug);
            return Inspection.PROBLEM + "internal error: " + bug.getClass().getName();
        } finally {
            AT_ONCE.release();
        }
    }

    private Object answer(Inspection<?> inspection, AgentConfig config) throws IOException {
        var usual = Home.below(Path.of(config.baseDirectory()), config.instance(), List.of());
        var home = usual.withData(DataLocation.of(usual.directory()));
        var server = new InspectedServer(home, ServerSettings.of(config), waiting.ticker());
        return switch (inspection) {
            case Inspection.Sessions _ -> new SessionReader(server).read();
            case Inspection.Proxies _ -> new ProxyReader(home.directory(), config, waiting).read();
            case Inspection.Statements _ -> StatementReader.read(server);
            case Inspection.Tables _ -> TableReader.read(server);
            case Inspection.Logs(var query) ->
                new LogReader(home.directory(), InstantSource.system(), waiting.ticker(), hostZone).read(query);
            case Inspection.End(var order) -> SessionSignal.send(server, order);
        };
    }
}
