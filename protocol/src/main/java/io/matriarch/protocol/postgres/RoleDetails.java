package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The less common settings of a role.
 *
 * @param parameters PostgreSQL's settings for sessions of this role, by name; {@code DEFAULT} takes one back
 * @param expireInDays for how long its password is valid, from the day on which this or a newer password was declared
 * @param validUntil when its password expires; computed from the days when they are applied
 * @param revoked the roles whose membership is revoked, if any
 * @param grants the options of its memberships, if any
 */
@Withers
public record RoleDetails(
        SortedMap<String, String> parameters,
        Optional<Integer> expireInDays,
        Optional<Instant> validUntil,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<RoleName>> revoked,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Grant>> grants)
        implements RoleDetailsBuilder.With {

    /** The expiry of a password that never expires. */
    public static final Instant FOREVER = Instant.MAX.truncatedTo(ChronoUnit.SECONDS);

    public static final RoleDetails NONE =
            new RoleDetails(new TreeMap<>(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public RoleDetails {
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
        revoked = revoked.map(List::copyOf);
        grants = grants.map(List::copyOf);
    }

    /**
     * The options of a membership. An absent one is not declared.
     *
     * @param role of which it is a member
     * @param admin the ADMIN option
     * @param set the SET option; from PostgreSQL 16 on
     * @param inherit the INHERIT option; from PostgreSQL 16 on
     */
    public record Grant(RoleName role, Optional<Boolean> admin, Optional<Boolean> set, Optional<Boolean> inherit) {

        /** A membership without options. */
        public static Grant of(RoleName role) {
            return new Grant(role, Optional.empty(), Optional.empty(), Optional.empty());
        }
    }

    /** What is declared of its membership in {@code role}. */
    public Grant grant(RoleName role) {
        return grants.orElse(List.of()).stream()
                .filter(grant -> grant.role().equals(role))
                .findFirst()
                .orElseGet(() -> Grant.of(role));
    }

    /**
     * The same with the expiry of {@code before}, if the number of days is unchanged and that expiry has not passed.
     */
    public RoleDetails keepingDatesOf(RoleDetails before, Instant now) {
        return validUntil.isEmpty()
                        && expireInDays.isPresent()
                        && expireInDays.equals(before.expireInDays)
                        && before.validUntil.filter(now::isBefore).isPresent()
                ? new RoleDetails(parameters, expireInDays, before.validUntil, revoked, grants)
                : this;
    }

    /** The same with an expiry that counts from {@code now}, unless it has one. */
    public RoleDetails datedAt(Instant now) {
        return validUntil.isPresent()
                ? this
                : withValidUntil(expireInDays.map(days -> now.plus(Duration.ofDays(days))));
    }
}
