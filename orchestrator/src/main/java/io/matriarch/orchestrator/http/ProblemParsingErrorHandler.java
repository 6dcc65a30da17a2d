package io.matriarch.orchestrator.http;

import akka.event.LoggingAdapter;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.wire.SafeText;
import java.util.List;

/** Answers a request that Akka HTTP cannot parse with a problem document, like any other error. */
public final class ProblemParsingErrorHandler extends ParsingErrorHandler {

    /** Akka looks for this field, as if this were a Scala object. */
    @SuppressWarnings("checkstyle:ConstantName")
    public static final ProblemParsingErrorHandler MODULE$ = new ProblemParsingErrorHandler();

    private ProblemParsingErrorHandler() {}

    @Override
    public HttpResponse handle(StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
        var fault = new Fault(status.intValue(), Fault.MALFORMED_REQUEST.code(), Fault.MALFORMED_REQUEST.title());
        return Responses.problem(fault.at("", SafeText.of(error.summary()), List.of()));
    }
}
