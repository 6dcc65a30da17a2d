package io.matriarch.simulator.lab;

import io.matriarch.protocol.value.Require;

/**
 * The names and addresses of a lab's hosts, which let several labs run side by side.
 *
 * @param prefix of the names of namespaces and of the one device outside of them
 * @param range the first three bytes of every address, in a private network
 */
public record LabNetwork(String prefix, String range) {

    public static final LabNetwork DEFAULT = new LabNetwork("mx", "10.99.0");

    private static final int FIRST_ETCD = 2;
    private static final int ORCHESTRATOR = 8;
    private static final int NODES = 10;

    public LabNetwork {
        Require.that(
                prefix.matches("[a-z][a-z0-9]{0,5}"), "'%s' must be one to six lower-case letters and digits", prefix);
        Require.that(
                range.matches("(10\\.\\d{1,3}|192\\.168)\\.\\d{1,3}"),
                "'%s' must be the first three octets of a private address, such as 10.99.0",
                range);
    }

    /** From {@code PREFIX:RANGE}, such as {@code mx:10.99.0}. */
    public static LabNetwork parse(String text) {
        var colon = text.indexOf(':');
        Require.that(colon > 0, "%s: expected PREFIX:RANGE, such as mx:10.99.0", text);
        return new LabNetwork(text.substring(0, colon), text.substring(colon + 1));
    }

    /** The namespace of the bridge. */
    public String switchName() {
        return prefix + "-sw";
    }

    /** This machine's link to the bridge, which the clients use. */
    String deviceOfClients() {
        return prefix + "-clients";
    }

    public String addressOfClients() {
        return range + ".1";
    }

    public String etcd(int number) {
        return prefix + "-etcd" + number;
    }

    public String addressOfEtcd(int number) {
        return "%s.%d".formatted(range, FIRST_ETCD - 1 + number);
    }

    public String orchestrator() {
        return prefix + "-ctl";
    }

    public String addressOfOrchestrator() {
        return "%s.%d".formatted(range, ORCHESTRATOR);
    }

    public String node(int number) {
        return prefix + "-n" + number;
    }

    public String addressOfNode(int number) {
        return "%s.%d".formatted(range, NODES + number);
    }
}
