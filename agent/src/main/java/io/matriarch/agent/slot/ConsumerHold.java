package io.matriarch.agent.slot;

import io.matriarch.agent.config.Configuration;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Matriarch's line of {@code synchronized_standby_slots} in postgresql.conf. From PostgreSQL 17 on, a logical slot with the flag
 * {@code failover} sends only WAL that all the standbys in it have flushed (ADR 72).
 *
 * @param inAsyncMode the standbys that could be promoted; none in quorum mode
 * @param lagging the members that have held consumers for too long
 */
public record ConsumerHold(List<InstanceId> inAsyncMode, List<InstanceId> lagging) {

    public static final ConsumerHold NONE = new ConsumerHold(List.of(), List.of());

    public static final String PARAMETER = "synchronized_standby_slots";
    private static final String MARK = " # consumers wait for these";
    private static final int FIRST_VERSION = 17;
    private static final Pattern LINE = Pattern.compile("(?m)^.*" + MARK + "$");

    /** A standby in synchronous_standby_names, as quorum mode names it. */
    private static final Pattern SYNCHRONOUS = Pattern.compile("\"([^\"@]+)@\\d+\"");

    private static final Pattern COUNT = Pattern.compile("ANY (\\d+) ");

    public ConsumerHold {
        inAsyncMode = List.copyOf(inAsyncMode);
        lagging = List.copyOf(lagging);
    }

    /** The rendered postgresql.conf with an empty line, where the hold applies. A list that a user has declared stays theirs. */
    public static String addTo(String rendered, ClusterSettings settings, int major) {
        var applies = major >= FIRST_VERSION
                && settings.value(NamedSetting.CONSUMERS_WAIT).orElse(false)
                && !Configuration.valuesIn(rendered).containsKey(PARAMETER);
        return applies ? rendered + line(List.of()) + "\n" : rendered;
    }

    public static boolean isIn(String text) {
        return LINE.matcher(text).find();
    }

    /**
     * Fills the line in, if {@code text} has it. In quorum mode it has the synchronous set, which etcd has recorded before PostgreSQL is told.
     * Those that lag are left out while as many remain as a commit needs, for a failover then keeps what they have.
     */
    public String filledIn(String text) {
        var waitsFor = Configuration.standbyNamesIn(text);
        var synchronous = SYNCHRONOUS
                .matcher(waitsFor)
                .results()
                .map(name -> InstanceId.parse(name.group(1)))
                .toList();
        var count = COUNT.matcher(waitsFor);
        var needed = !synchronous.isEmpty() && count.lookingAt() ? Integer.parseInt(count.group(1)) : 0;
        var all = synchronous.isEmpty() ? inAsyncMode : synchronous;
        var keepingUp = all.stream().filter(id -> !lagging.contains(id)).toList();
        return LINE.matcher(text).replaceAll(line(keepingUp.size() >= needed ? keepingUp : all));
    }

    private static String line(List<InstanceId> standbys) {
        return standbys.stream()
                .map(InstanceId::slotName)
                .collect(Collectors.joining(",", PARAMETER + " = '", "'" + MARK));
    }
}
