package io.matriarch.orchestrator.inventory;

import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Inventories at and past the limits. As a program it reads those that its arguments name, and prints a line for each. */
enum LargeInventories {
    NUMBERS("1000000 values"),
    NUMBERS_UNDER_THE_LIMIT("accepted"),
    SMALL_MAPPINGS("accepted"),
    VARIABLES("500000 keys"),
    VARIABLES_OF_ONE_HOST("10000 variables"),
    LONG_KEY("2048 characters"),
    LONG_VALUE("accepted"),
    LONG_COMMENT("accepted"),
    VARIABLES_BELOW_A_LONG_KEY("accepted"),
    NESTING("50 levels"),
    NESTING_BY_ALIASES("50 levels"),
    ALIASES_OF_A_LONG_VALUE("32000000 characters"),
    LONG_TAGS("32000000 characters"),
    ANCHORS("50000 anchors"),
    GROUPS("25000 groups"),
    GROUPS_UNDER_THE_LIMIT("accepted"),
    GROUPS_WITH_MANY_PARENTS("5000000 lookups"),
    HOST_IN_MANY_GROUPS("5000000 lookups"),
    HOSTS("200000 hosts"),
    ONE_CLUSTER("1000 instances"),
    CLUSTERS("accepted"),
    INHERITED_VARIABLES("2000000 variables"),
    INHERITED_VARIABLES_UNDER_THE_LIMIT("accepted"),
    KEYS_AND_INHERITED_VARIABLES("accepted"),
    INHERITED_RULES("1000000 entries"),
    INHERITED_USERS("1000000 entries"),
    USERS("10000 items"),
    USERS_UNDER_THE_LIMIT("accepted"),
    DATABASES("accepted"),
    PARAMETERS("10000 items");

    final String expected;

    LargeInventories(String expected) {
        this.expected = expected;
    }

    String text() {
        return switch (this) {
            case NUMBERS -> clusters(1, "x: [" + "1,".repeat(3_500_000) + "]");
            case NUMBERS_UNDER_THE_LIMIT -> clusters(1, "x: [" + many(999_000, Integer::toString) + "]");
            case SMALL_MAPPINGS -> clusters(1, "x: [" + "{a: b, c: d},e,".repeat(249_000) + "]");
            case VARIABLES -> clusters(1, many(990_000, i -> "v" + i));
            case VARIABLES_OF_ONE_HOST -> clusters(1, variables(499_000));
            case LONG_KEY -> clusters(1, "? " + "k".repeat(8_000_000) + " : 1");
            case LONG_VALUE -> clusters(1, "x: " + "1".repeat(8_000_000));
            case LONG_COMMENT -> clusters(1, "") + " #" + "x".repeat(8_000_000);
            case VARIABLES_BELOW_A_LONG_KEY ->
                groups("g".repeat(1_000) + ": {hosts: {" + many(10_000, i -> "h" + i + ": {" + variables(48) + "}")
                        + "}}");
            case NESTING -> "[".repeat(8_000_000);
            case NESTING_BY_ALIASES ->
                clusters(1, "x: [&a0 1," + many(1_000, i -> "&a" + (i + 1) + " [*a" + i + "]") + "]");
            case ALIASES_OF_A_LONG_VALUE ->
                clusters(1, "x: [&a " + "x".repeat(4_000_000) + ", *a".repeat(900_000) + "]");
            case LONG_TAGS -> "%TAG !e! !" + "t".repeat(4_000_000) + "\n---\n[" + "!e!a 1,".repeat(500_000) + "]";
            case ANCHORS -> clusters(1, "x: [" + many(700_000, i -> "&" + i + " 1") + "]");
            case GROUPS -> groups(many(499_000, i -> "g" + i + ": {}"));
            case GROUPS_UNDER_THE_LIMIT -> groups(many(24_900, i -> "g" + i + ": {vars: {" + variables(18) + "}}"));
            case GROUPS_WITH_MANY_PARENTS ->
                groups(many(12_000, i -> "p" + i + ": {children: {hub}}") + ", hub: {children: {"
                        + many(12_000, i -> "c" + i) + "}}");
            case HOST_IN_MANY_GROUPS -> groups(many(24_000, i -> "g" + i + ": {hosts: {10.0.0.1: {pg_seq: 1}}}"));
            case HOSTS -> "all: {hosts: {" + many(499_000, i -> "h" + i) + "}}";
            case ONE_CLUSTER ->
                "all: {vars: {pg_cluster: a, pg_role: replica}, hosts: {"
                        + many(20_000, i -> address(i) + ": {pg_seq: " + i + "}") + "}}";
            case CLUSTERS -> clusters(20_000, "");
            case INHERITED_VARIABLES -> clusters(1_000, variables(9_000));
            case INHERITED_VARIABLES_UNDER_THE_LIMIT -> clusters(5_000, variables(390));
            case KEYS_AND_INHERITED_VARIABLES -> clusters(200, variables(9_900) + ", x: {" + variables(480_000) + "}");
            case INHERITED_RULES ->
                clusters(
                                5_000,
                                "pg_hba_rules: ["
                                        + many(5_000, i -> "{user: u" + i + ", db: all, addr: intra, auth: pwd}") + "]")
                        .replace("pg_seq", "pg_rto: 30, pg_seq");
            case INHERITED_USERS -> clusters(5_000, users(5_000));
            case USERS -> clusters(1, users(150_000));
            case USERS_UNDER_THE_LIMIT -> clusters(1, users(10_000));
            case DATABASES -> clusters(1, "pg_databases: [" + many(10_000, i -> "{name: d" + i + "}") + "]");
            case PARAMETERS -> clusters(1, "pg_parameters: {" + many(490_000, i -> "a.v" + i + ": 1") + "}");
        };
    }

    private static String clusters(int count, String variables) {
        return "all: {vars: {%s}, hosts: {%s}}"
                .formatted(
                        variables,
                        many(
                                count,
                                i -> "%s: {pg_cluster: c%d, pg_seq: 1, pg_role: primary, ansible_host: h%2$d}"
                                        .formatted(address(i), i)));
    }

    private static String groups(String children) {
        return "all: {children: {" + children + "}}";
    }

    private static String variables(int count) {
        return many(count, i -> "v" + i + ": 1");
    }

    private static String users(int count) {
        return "pg_users: [" + many(count, i -> "{name: u" + i + ", password: p, pgbouncer: true}") + "]";
    }

    private static String address(int index) {
        return "10.1." + index / 250 + "." + (index % 250 + 1);
    }

    private static String many(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    public static void main(String[] names) {
        for (var name : names) {
            System.out.println(
                    switch (InventoryParser.parse("large.yml", valueOf(name).text(), Map.of())) {
                        case InventoryReading.Accepted _ -> "accepted";
                        case InventoryReading.Refused refused ->
                            refused.errors().getLast().rule();
                    });
        }
    }
}
