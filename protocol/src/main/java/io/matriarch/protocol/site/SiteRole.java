package io.matriarch.protocol.site;

import java.util.Locale;

/** What a cluster is in its pair. */
public enum SiteRole {
    WRITABLE,
    /** It has issued a token, and keeps all of its WAL until it streams from the other site. */
    DEMOTED,
    STANDBY,
    /** The other site was promoted by force. It keeps all of its WAL until {@code site rejoin}. */
    FENCED;

    /** Whether its leader may be neither rewound nor cloned. */
    public boolean keepsWal() {
        return this == DEMOTED || this == FENCED;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
