package io.matriarch.agent.mirror;

import io.matriarch.protocol.id.InstanceId;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The file by which members find out whether their directories are one. Then none may copy, because pgBackRest has no lock across hosts.
 *
 * @param placedAt by this host's clock
 */
record SharingProbe(String name, Instant placedAt) {

    /** Longer than NFS caches a directory. */
    private static final Duration CACHED = Duration.ofMinutes(2);

    /** Its name changes with the agent's process, so that a copy made by hand does not pass for it for ever. */
    static SharingProbe place(StanzaDirectory stanza, InstanceId self) throws IOException {
        var name = prefix(self) + ProcessHandle.current().pid();
        var file = stanza.resolve("mirror/" + name);
        if (!Files.exists(file)) {
            stanza.create(stanza.resolve("mirror"));
            for (var earlier : stanza.names("mirror", Pattern.compile(Pattern.quote(prefix(self)) + ".*"))) {
                Files.deleteIfExists(stanza.resolve("mirror/" + earlier));
            }
            stanza.files().touch(file);
        }
        return new SharingProbe(name, Files.getLastModifiedTime(file).toInstant());
    }

    private static String prefix(InstanceId instance) {
        return "probe." + instance + ".";
    }

    /** Empty while that member serves nothing. */
    static Optional<Peer.Entry> of(InstanceId member, Peer.Listing listing) {
        return listing.in("mirror").stream()
                .filter(entry -> entry.name().startsWith(prefix(member)))
                .findFirst();
    }

    /** The host that has placed its probe later sees both. */
    boolean isSharedWith(InstanceId member, Peer.Listing listing, StanzaDirectory stanza, Instant now)
            throws IOException {
        var theirs = of(member, listing);
        return listing.entries().containsKey("mirror/" + name)
                || (theirs.isPresent() && stanza.has(theirs.get().path()) && now.isBefore(placedAt.plus(CACHED)));
    }
}
