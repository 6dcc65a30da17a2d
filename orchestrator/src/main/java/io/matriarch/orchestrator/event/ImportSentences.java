package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportStarted;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkStep;
import java.util.List;
import java.util.stream.Stream;

/** The part of {@link EventSentences} that concerns an import. */
final class ImportSentences {

    private ImportSentences() {}

    static String started(ImportStarted e) {
        var source = e.plan().source();
        return "%simport of %s from %s as %s: checking both databases"
                .formatted(
                        e.plan().dryRun() ? "dry run of the " : "", source.database(), source.server(), source.user());
    }

    static List<String> details(ImportAdvanced e) {
        var reopening = e.records().filter(_ -> e.step() == LinkStep.FENCE).stream()
                .flatMap(records -> Stream.concat(
                        Stream.of("this reopens the source, from any database of its server:"),
                        records.reopenSource().stream().map("    %s;"::formatted)));
        return Stream.concat(e.findings().stream().flatMap(LinkFinding::lines), reopening)
                .toList();
    }
}
