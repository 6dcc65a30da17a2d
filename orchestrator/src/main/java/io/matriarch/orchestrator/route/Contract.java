package io.matriarch.orchestrator.route;

import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a route takes and returns. {@link Call} checks requests against it, and {@code openapi.json} is generated from
 * it.
 *
 * <p>What follows from the {@link Route} is not repeated here: the role, the usual parameters and the usual errors.
 *
 * @param description Markdown; may be empty
 * @param faults errors in addition to the usual ones
 * @param timesOut whether it may answer {@link Fault#TIMED_OUT}
 */
@Withers
public record Contract(
        String summary,
        String description,
        List<Parameter> parameters,
        Body body,
        List<Reply> replies,
        List<Fault> faults,
        boolean timesOut)
        implements ContractBuilder.With {

    public static final String IN_PROGRESS = "In progress; later events report the outcome.";

    /** For a route that is not part of the API. */
    static final Contract NONE = of("");

    /**
     * The body of a request other than a GET.
     *
     * @param example JSON that the tests send, and that must succeed there
     */
    public record Body(Class<?> type, String example, String description) {}

    public static Contract of(String summary) {
        return new Contract(summary, "", List.of(), new Body(NoBody.class, "{}", ""), List.of(), List.of(), true);
    }

    /** For a route that answers through {@code CommandResource}. */
    public static Contract command(String summary) {
        return of(summary)
                .planned()
                .taking(Parameters.IF_MATCH)
                .returning(Reply.json(200, AnswerBody.class, "Completed, or a dry run."))
                .returning(Reply.json(202, AnswerBody.class, IN_PROGRESS));
    }

    /** For a route that sends its commands with {@link Call#send}. */
    public Contract planned() {
        return taking(Parameters.DRY_RUN, Parameters.AGREED);
    }

    public Contract taking(Parameter... more) {
        return withParameters(both(parameters, List.of(more)));
    }

    public Contract reading(Class<?> type, String example) {
        return reading(type, example, "");
    }

    public Contract reading(Class<?> type, String example, String text) {
        return withBody(new Body(type, example, text));
    }

    public Contract returning(Class<?> type, String text) {
        return returning(Reply.json(200, type, text));
    }

    public Contract returning(Reply reply) {
        return withReplies(both(replies, List.of(reply)));
    }

    public Contract failingWith(Fault fault) {
        return withFaults(both(faults, List.of(fault)));
    }

    /** For a route that waits for no cluster. */
    public Contract withoutTimeout() {
        return withTimesOut(false);
    }

    private static <T> List<T> both(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
