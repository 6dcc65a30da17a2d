package io.matriarch.core.plan;

import io.matriarch.core.decision.Harm;
import io.matriarch.core.logical.ImportDecider;
import io.matriarch.core.logical.ImportOperation;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.wal.Destruction;

/** The plans of an import's commands. */
record ImportEffects(PlanDraft plan) {

    void of(ImportRequest request) {
        switch (request) {
            case ImportRequest.Start(var wanted) -> start(wanted);
            case ImportRequest.Verify _ -> compare();
            case ImportRequest.Switch(var _, var _, var maxPause) -> {
                var imported = new ImportDecider(plan.before, request).meant().getFirst();
                var source = "database %s on %s"
                        .formatted(imported.database(), imported.plan().source().server());
                compare();
                plan.step("refresh the materialized views");
                plan.step("close %s, wait for its last commit, and copy its sequences", source);
                plan.step(
                        "open the database in %s; after %s the source is reopened instead",
                        plan.state().name(), Amounts.duration(maxPause));
                plan.clients("the source's clients are disconnected, and have to connect to this cluster from then on");
                plan.harm(
                        Harm.Kind.STOPS_COMMITS,
                        imported.id(),
                        "closes %s for good, and ends its sessions".formatted(source));
            }
            case ImportRequest.Finish _ ->
                plan.step("drop the slot and the publication at the source, unless that was written after the switch");
            case ImportRequest.Abort _ -> {
                new ImportOperation(
                                plan.before,
                                new ImportDecider(plan.before, request).meant().getFirst())
                        .abort()
                        .ifPresent(ending -> plan.step("end it, which loses %s", ending.loses()));
                abort();
            }
        }
    }

    private void start(ImportPlan wanted) {
        var source = wanted.source();
        plan.step("check database %s on %s, and the empty one of that name here", source.database(), source.server());
        plan.step("close it here for applications, and create a publication and a replication slot at the source");
        plan.step("copy the schema and the rows with %d jobs, and follow the source", wanted.jobs());
        plan.clients("DDL at the source waits during the copy, and any change of its schema blocks the switch");
        plan.clients("types get other OIDs, so clients that have cached them must reconnect at the switch");
    }

    private void compare() {
        plan.step("compare the rows of every table with the source; a switch skips that if a comparison is valid");
        plan.clients("a table that is large or being written is locked against writes at the source for a moment");
    }

    /** Also of the general {@code abort}. */
    void abort() {
        plan.events(ImportAdvanced.class)
                .filter(advanced -> advanced.step() == LinkStep.ABORT)
                .flatMap(advanced -> plan.state().runningImports().stream()
                        .filter(one -> one.id().equals(advanced.link())))
                .forEach(one -> plan.destroy(
                        Destruction.Kind.DATABASE,
                        "all that database %s has got since its import began",
                        one.database()));
    }
}
