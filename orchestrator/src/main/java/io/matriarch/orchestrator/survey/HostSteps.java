package io.matriarch.orchestrator.survey;

import java.util.List;

/** Steps that run on one host in one login, in this order. */
public record HostSteps(HostSpec host, List<PrepareStep> steps) {}
