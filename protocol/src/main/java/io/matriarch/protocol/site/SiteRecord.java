package io.matriarch.protocol.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Locale;
import java.util.Optional;

/**
 * The direction of a pair, as one of its clusters has recorded it.
 *
 * @param generation grows with every change of direction; while it is 0, the inventory gives the direction
 * @param token of a site that is {@link SiteRole#DEMOTED}
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record SiteRecord(long generation, SiteRole role, Optional<SiteToken> token) {

    public static SiteRecord of(long generation, SiteRole role) {
        return new SiteRecord(generation, role, Optional.empty());
    }

    /** The one that those settings carry. */
    public static SiteRecord of(ClusterSettings settings) {
        return settings.declared(NamedSetting.SITE_RECORD)
                .flatMap(SiteRecord::parse)
                .orElseGet(() -> of(
                        0, settings.databaseSettings().upstream().isPresent() ? SiteRole.STANDBY : SiteRole.WRITABLE));
    }

    /** Whether a site with this record forbids the other to write in that generation. On a tie neither may. */
    public boolean supersedes(long other) {
        return role == SiteRole.WRITABLE && generation > 0 && generation >= other;
    }

    public String text() {
        return generation + "," + role.word()
                + token.map(issued -> "," + issued.text()).orElse("");
    }

    /** Empty for a text that {@link #text} has not written. */
    public static Optional<SiteRecord> parse(String text) {
        var fields = text.split(",", -1);
        try {
            return fields.length < 2
                    ? Optional.empty()
                    : Optional.of(new SiteRecord(
                            Long.parseLong(fields[0]),
                            SiteRole.valueOf(fields[1].toUpperCase(Locale.ROOT)),
                            fields.length > 2 ? SiteToken.parse(fields[2]) : Optional.empty()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
