/** The routes that show a cluster's sessions and end one. Start with ActivityResource. */
@NullMarked
package io.matriarch.orchestrator.activity;

import org.jspecify.annotations.NullMarked;
