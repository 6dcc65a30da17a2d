/** The API's resource for checks, drills and branches, which agents run. Start with JobResource. */
@NullMarked
package io.matriarch.orchestrator.job;

import org.jspecify.annotations.NullMarked;
