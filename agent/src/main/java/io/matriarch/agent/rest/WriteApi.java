package io.matriarch.agent.rest;

import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.agent.patroni.ScheduleKeys;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PatroniApi;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.rollout.Maintenance;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write requests of Patroni's REST API. The agent checks the credentials, and the orchestrator decides and records. Like Patroni, it
 * answers when the result is known, and with Patroni's status codes.
 */
public final class WriteApi {

    static final Answer DISABLED =
            Answer.text(405, "write requests are disabled: the inventory declares no patroni_password");
    static final Answer STARTING = Answer.text(Answer.UNAVAILABLE, "the agent is starting; nothing was done");

    static final int UNAUTHORIZED = 401;
    static final int LARGEST_BODY_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(WriteApi.class);
    private static final int ACCEPTED = 202;

    private static final Duration POLL = Duration.ofMillis(200);

    /** Longer than a restart may take. */
    private static final Duration FOR_OPERATION = Duration.ofMinutes(6);

    /** Two publications to etcd. */
    private static final Duration FOR_KEYS = Duration.ofSeconds(7);

    /**
     * A request as it arrived.
     *
     * @param fromBrowser whether it has the header Origin
     */
    record Call(
            String method,
            String path,
            Optional<String> authorization,
            boolean fromBrowser,
            String body,
            Optional<String> client) {}

    private final Supplier<Optional<Snapshot>> snapshots;
    private final Lookups lookups;
    private final Orchestrator orchestrator;
    private final Ticker ticker;
    private final Pause pause;

    public WriteApi(
            Supplier<Optional<Snapshot>> snapshots,
            Lookups lookups,
            Orchestrator orchestrator,
            Ticker ticker,
            Pause pause) {
        this.snapshots = snapshots;
        this.lookups = lookups;
        this.orchestrator = orchestrator;
        this.ticker = ticker;
        this.pause = pause;
    }

    Answer answer(Call call) {
        var config = snapshots.get().map(Snapshot::config);
        if (config.isEmpty()) {
            return STARTING;
        }
        var refusal = config.get().patroni().map(api -> refusal(call, api)).orElse(Optional.of(DISABLED));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        try {
            var request = WriteRequests.read(call.method(), call.path(), call.body(), config.get());
            var reply = orchestrator.ask(request, call.client());
            LOG.info(
                    "{} {} from {}: {} {}",
                    call.method(),
                    call.path(),
                    call.client().orElse("?"),
                    reply.status(),
                    reply.detail());
            return switch (reply.status()) {
                case UNAVAILABLE -> Answer.text(Answer.UNAVAILABLE, reply.detail());
                case ALREADY_SCHEDULED -> Answer.text(409, reply.detail());
                case REFUSED -> Answer.text(refusalCode(request), reply.detail());
                case ACCEPTED, NOTHING_TO_DO -> outcome(request, reply, config.get());
            };
        } catch (WriteRequests.Invalid invalid) {
            return Answer.text(400, String.valueOf(invalid.getMessage()));
        }
    }

    private static Optional<Answer> refusal(Call call, PatroniApi api) {
        if (call.fromBrowser()) {
            return Optional.of(Answer.text(403, "requests from web pages are not accepted"));
        }
        if (call.authorization().isEmpty()) {
            return Optional.of(Answer.text(UNAUTHORIZED, "no auth header received"));
        }
        var login = (api.username() + ":" + api.password().value()).getBytes(StandardCharsets.UTF_8);
        var expected = ("Basic " + Base64.getEncoder().encodeToString(login)).getBytes(StandardCharsets.UTF_8);
        if (!MessageDigest.isEqual(call.authorization().get().getBytes(StandardCharsets.UTF_8), expected)) {
            LOG.warn(
                    "a write request from {} has wrong credentials",
                    call.client().orElse("?"));
            return Optional.of(Answer.text(UNAUTHORIZED, "not authenticated"));
        }
        return call.body().length() > LARGEST_BODY_BYTES
                ? Optional.of(Answer.text(413, "the body is larger than %d bytes".formatted(LARGEST_BODY_BYTES)))
                : Optional.empty();
    }

    private static int refusalCode(RestRequest request) {
        return switch (request) {
            case RestRequest.Maintain(var _, var due) when due.isPresent() -> 422;
            case RestRequest.Maintain(Maintenance.Switchover _, var _), RestRequest.Failover _ -> 412;
            default -> Answer.UNAVAILABLE;
        };
    }

    private Answer outcome(RestRequest request, RestReply reply, AgentConfig config) {
        var isDone = reply.status() == RestReply.Status.ACCEPTED;
        var member = "members/" + PatroniWords.name(config.instance(), config);
        return switch (request) {
            case RestRequest.Maintain(Maintenance.Switchover _, var due) ->
                due.isPresent()
                        ? onceShown(
                                ScheduleKeys.FAILOVER,
                                ScheduleKeys.ID,
                                true,
                                Answer.text(ACCEPTED, "Switchover scheduled"))
                        : leaderChange(reply, "switched", config);
            case RestRequest.Maintain(Maintenance.Restart _, var due) ->
                due.isPresent()
                        ? onceShown(member, ScheduleKeys.RESTART, true, Answer.text(ACCEPTED, "Restart scheduled"))
                        : restart(reply);
            case RestRequest.Maintain _ -> Answer.text(ACCEPTED, "reload scheduled");
            case RestRequest.Failover _ -> leaderChange(reply, "failed", config);
            case RestRequest.Reinitialize() -> reinitialize(reply);
            case RestRequest.SetPause(var paused) -> {
                var settings = PatroniKeys.settings(config).put("pause", true);
                yield onceShown(
                        "config",
                        "\"pause\":true",
                        paused,
                        Answer.json(Answer.OK, paused ? settings : settings.without("pause")));
            }
            case RestRequest.SetStandby _ -> Answer.json(Answer.OK, PatroniKeys.settings(config));
            case RestRequest.CancelSwitchover() ->
                isDone
                        ? onceShown(
                                ScheduleKeys.FAILOVER,
                                ScheduleKeys.ID,
                                false,
                                Answer.text(Answer.OK, "scheduled switchover deleted"))
                        : Answer.text(Answer.NOT_FOUND, "no switchover is scheduled");
            case RestRequest.CancelRestart() ->
                isDone
                        ? onceShown(
                                member,
                                ScheduleKeys.RESTART,
                                false,
                                Answer.text(Answer.OK, "scheduled restart deleted"))
                        : Answer.text(Answer.NOT_FOUND, "no restarts are scheduled");
            case RestRequest.Progress _, RestRequest.Overwritten _, RestRequest.HostStops _ ->
                throw new IllegalStateException("no client sends " + request);
        };
    }

    /** patronictl's next command decides by the keys in etcd. The request is in the journal, whether or not they follow in time. */
    private Answer onceShown(String key, String text, boolean present, Answer answer) {
        await(
                FOR_KEYS,
                () -> Optional.ofNullable(lookups.inEtcd(List.of(key)).get(key))
                        .filter(value -> value.contains(text) == present));
        return answer;
    }

    private Answer leaderChange(RestReply started, String verb, AgentConfig config) {
        var progress = new RestRequest.Progress(started.operation().orElseThrow());
        return await(
                        FOR_OPERATION,
                        () -> Optional.of(orchestrator.ask(progress, Optional.empty()))
                                .filter(reply -> reply.status() == RestReply.Status.ACCEPTED
                                        && reply.operation().isEmpty()))
                .map(ended -> ended.primary().equals(started.primary())
                        ? Answer.text(
                                Answer.UNAVAILABLE, "the operation was aborted; `matriarch events` has the reason")
                        : Answer.text(
                                Answer.OK,
                                "Successfully %s over to \"%s\""
                                        .formatted(
                                                verb,
                                                PatroniWords.name(
                                                        ended.primary().orElseThrow(), config))))
                .orElseGet(() -> unknown(started));
    }

    private Answer restart(RestReply reply) {
        if (reply.operation().isEmpty()) {
            return Answer.text(Answer.UNAVAILABLE, "restart conditions are not satisfied");
        }
        return await(FOR_OPERATION, () -> ended(reply, "restarted successfully"))
                .orElseGet(() -> unknown(reply));
    }

    /** {@code patronictl reinit --wait} takes any state but "creating replica" for the end, so the answer waits for that state. */
    private Answer reinitialize(RestReply reply) {
        var started = "reinitialize started";
        return await(
                        FOR_OPERATION,
                        () -> ended(reply, started)
                                .or(() -> snapshots
                                        .get()
                                        .filter(seen -> seen.server().state() == PostgresReport.ServerState.CLONING)
                                        .map(_ -> Answer.text(Answer.OK, started))))
                .orElseGet(() -> unknown(reply));
    }

    private Optional<Answer> ended(RestReply reply, String success) {
        return snapshots
                .get()
                .flatMap(seen -> seen.report().outcomeOf(reply.operation().orElseThrow()))
                .map(outcome -> outcome.failure()
                        .map(why -> Answer.text(Answer.UNAVAILABLE, why))
                        .orElseGet(() -> Answer.text(Answer.OK, success)));
    }

    private static Answer unknown(RestReply reply) {
        return Answer.text(
                Answer.UNAVAILABLE,
                "status unknown: operation %s may still be in progress; see `matriarch events`"
                        .formatted(reply.operation().orElseThrow()));
    }

    private <T> Optional<T> await(Duration timeout, Supplier<Optional<T>> result) {
        var deadline = ticker.nanos() + timeout.toNanos();
        var found = result.get();
        try {
            while (found.isEmpty() && ticker.nanos() - deadline < 0) {
                pause.pause(POLL);
                found = result.get();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return found;
    }
}
