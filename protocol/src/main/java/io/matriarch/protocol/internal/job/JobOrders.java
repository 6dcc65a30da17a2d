package io.matriarch.protocol.internal.job;

import java.util.List;

/**
 * All that one agent is to do about jobs. It stops and deletes every job that is not listed.
 *
 * @param prepared the primary's answers for {@code run}
 * @param prepare for the primary: the jobs that wait for it, on whichever host
 * @param holdsExpiry for the primary: whether a backup is being restored, so that none may expire
 */
public record JobOrders(List<SideJob> run, List<Preparation> prepared, List<SideJob> prepare, boolean holdsExpiry) {

    public static final JobOrders NONE = new JobOrders(List.of(), List.of(), List.of(), false);

    public JobOrders {
        run = List.copyOf(run);
        prepared = List.copyOf(prepared);
        prepare = List.copyOf(prepare);
    }
}
