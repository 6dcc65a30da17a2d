package io.matriarch.app.demo;

import java.util.List;

/** The faults that the demo shows, as chosen by {@code --fault}. */
enum DemoPlan {
    /** Without {@code --fault}: the most common fault, then a switchover. */
    BOTH,
    NONE,
    POSTMASTER,
    HOST;

    List<Fault> faults() {
        return switch (this) {
            case BOTH -> List.of(Fault.POSTMASTER, Fault.SWITCHOVER);
            case NONE -> List.of(Fault.SWITCHOVER);
            case POSTMASTER -> List.of(Fault.POSTMASTER);
            case HOST -> List.of(Fault.HOST);
        };
    }
}
