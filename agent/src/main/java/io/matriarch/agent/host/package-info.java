/**
 * Surveys the host's software and durability settings, and asks for a switchover when the host shuts down. Start with
 * SoftwareSurvey.
 */
@NullMarked
package io.matriarch.agent.host;

import org.jspecify.annotations.NullMarked;
