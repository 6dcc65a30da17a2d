package io.matriarch.http.internal.route;

import io.matriarch.http.wire.AnswerBody;
import io.matriarch.http.wire.NoBody;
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
public record Contract(
        String summary,
        String description,
        List<Parameter> parameters,
        Body body,
        List<Reply> replies,
        List<Fault> faults,
        boolean timesOut) {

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

    public Contract noting(String text) {
        return new Contract(summary, text, parameters, body, replies, faults, timesOut);
    }

    public Contract taking(Parameter... more) {
        return new Contract(summary, description, both(parameters, List.of(more)), body, replies, faults, timesOut);
    }

    public Contract reading(Class<?> type, String example) {
        return reading(type, example, "");
    }

    public Contract reading(Class<?> type, String example, String text) {
        return new Contract(summary, description, parameters, new Body(type, example, text), replies, faults, timesOut);
    }

    public Contract returning(Class<?> type, String text) {
        return returning(Reply.json(200, type, text));
    }

    public Contract returning(Reply reply) {
        return new Contract(summary, description, parameters, body, both(replies, List.of(reply)), faults, timesOut);
    }

    public Contract failingWith(Fault fault) {
        return new Contract(summary, description, parameters, body, replies, both(faults, List.of(fault)), timesOut);
    }

    /** For a route that waits for no cluster. */
    public Contract withoutTimeout() {
        return new Contract(summary, description, parameters, body, replies, faults, false);
    }

    private static <T> List<T> both(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
