package io.matriarch.host;

import java.util.List;

/** Steps that run on one host in one login, in this order. */
record HostSteps(HostSpec host, List<Step> steps) {}
