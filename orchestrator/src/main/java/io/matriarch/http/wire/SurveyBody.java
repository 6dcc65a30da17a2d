package io.matriarch.http.wire;

import java.util.List;

/**
 * The inventory of running servers.
 *
 * @param inventory YAML, without passwords
 * @param notes what does not carry over, and what would keep the cluster from being adopted now
 */
public record SurveyBody(String cluster, String inventory, List<String> notes) {}
