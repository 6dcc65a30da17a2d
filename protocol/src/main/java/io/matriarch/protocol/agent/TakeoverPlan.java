package io.matriarch.protocol.agent;

/**
 * What the first agent on an adopted server needs before an orchestrator is connected to it: {@code adopted/takeover.json}.
 *
 * @param synchronousStandbyNames for the primary while its standbys change their names; empty in async mode
 * @param stopsPatroni whether Patroni has to be stopped first, by {@code adopted/takeover.sh}
 */
public record TakeoverPlan(Assignment assignment, String synchronousStandbyNames, boolean stopsPatroni) {}
