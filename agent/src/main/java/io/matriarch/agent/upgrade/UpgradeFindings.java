package io.matriarch.agent.upgrade;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts what a check of any number of files finds, and keeps the first few for a message. */
final class UpgradeFindings {

    private static final int KEPT = 3;

    private final List<String> first = new ArrayList<>();
    private long count;

    void add(String finding) {
        if (count++ < KEPT) {
            first.add(finding);
        }
    }

    Optional<String> summary() {
        return count == 0
                ? Optional.empty()
                : Optional.of(String.join(", ", first) + (count > KEPT ? " and %s more".formatted(count - KEPT) : ""));
    }
}
