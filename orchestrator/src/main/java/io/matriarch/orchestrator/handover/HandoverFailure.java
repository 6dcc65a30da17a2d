package io.matriarch.orchestrator.handover;

import java.util.List;

/** Why a check or a step of a handover has failed. It is an expected result, so it has no stack trace. */
public final class HandoverFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient List<String> reasons;

    public HandoverFailure(List<String> reasons) {
        super(String.join("; ", reasons), null, false, false);
        this.reasons = List.copyOf(reasons);
    }

    static void throwIfAny(List<String> reasons) {
        if (!reasons.isEmpty()) {
            throw new HandoverFailure(reasons);
        }
    }

    public List<String> reasons() {
        return reasons;
    }
}
