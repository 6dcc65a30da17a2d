package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.Optional;

/**
 * Something that needs old row versions, so that VACUUM cannot remove them.
 *
 * @param kind {@code session}, {@code standby}, {@code slot} or {@code prepared transaction}
 * @param name a session's process ID, or the name of the standby, slot or prepared transaction
 * @param database absent if it concerns all databases
 * @param xidAge how many transactions have begun since the oldest one that it needs
 * @param since when its transaction began or was prepared
 */
@Schema("VacuumBlocker")
public record VacuumBlocker(String kind, String name, Optional<String> database, long xidAge, Optional<Instant> since) {

    public static final String SESSION = "session";
}
