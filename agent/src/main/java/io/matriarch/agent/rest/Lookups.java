package io.matriarch.agent.rest;

import io.matriarch.agent.tls.ServedCertificate;
import io.matriarch.protocol.leadership.StandbyRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** What the REST port looks up only on request. Calls may block briefly. */
public interface Lookups {

    /** Keys of the cluster in etcd, by their names below its prefix, as far as they exist; none when etcd does not answer. */
    SortedMap<String, String> inEtcd(List<String> names);

    /** The synchronous standbys as etcd had them a moment ago; empty where that is not known. Fast enough for a health check. */
    Optional<StandbyRecord> synchronous();

    /** Whether the leader key was held a moment ago; false if that is unknown. */
    boolean hasLeader();

    /** When PostgreSQL's main process was started; empty when none runs. */
    Optional<Instant> startedAt();

    /** What the instance's ports were last seen to serve. */
    List<ServedCertificate> certificates();

    /** By this host's clock. */
    Instant now();
}
