/**
 * What an agent reports about its server and host. Reports are observations, and never part of the cluster state. Start
 * with AgentReport.
 */
@NullMarked
package io.matriarch.protocol.report;

import org.jspecify.annotations.NullMarked;
