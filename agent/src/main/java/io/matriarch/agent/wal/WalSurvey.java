package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.wal.WalPosition;
import java.util.Optional;

/**
 * The WAL of a data directory as its next recovery would find it.
 *
 * @param labeled whether it is a base backup or was rewound, and has not been started since; the rest of its WAL is still to come then
 * @param run the readable records from {@code start}, where recovery begins
 * @param last the end of the last whole record, which can lie beyond unreadable ones
 * @param lost the position that the server has reported, if {@code last} falls short of it
 * @param isKnownFormat false for an untested version of PostgreSQL, whose sound WAL may be unreadable here
 */
public record WalSurvey(
        ControlFile control,
        boolean labeled,
        Lsn start,
        WalRecords.Run run,
        Lsn last,
        Optional<WalPosition> lost,
        boolean isKnownFormat) {

    /** How far its WAL and its data files are known to go. */
    public Lsn end() {
        return labeled
                ? last
                : last.max(control.checkpoint()).max(control.recoveryEnd().orElse(Lsn.ZERO));
    }

    /** Whether WAL from another server can complete it. A primary's data files may hold changes from any part of the WAL that it has lost. */
    public boolean wasStandby() {
        return labeled || control.wasStandby();
    }

    /** Where recovery would end; empty if not even the last checkpoint can be read. */
    public Optional<Lsn> readable() {
        return Optional.of(run.end()).filter(end -> !(labeled ? start : control.checkpoint()).isAtLeast(end));
    }

    /** Describes the damage, for an operator. */
    public Optional<String> damage() {
        return isKnownFormat ? whyUnreadable() : Optional.empty();
    }

    /** Whether all of it was read. WAL in an unknown format can be neither whole nor damaged. */
    public boolean isWhole() {
        return whyUnreadable().isEmpty();
    }

    private Optional<String> whyUnreadable() {
        if (readable().isEmpty()) {
            return Optional.of("the WAL of its last checkpoint is unreadable at " + run.end());
        }
        return lost.map(WalPosition::toString)
                .or(() -> Optional.of(end()).filter(end -> !run.covers(end)).map(Lsn::toString))
                .map(had -> "WAL is readable only up to %s, but it had reached %s".formatted(run.end(), had));
    }
}
