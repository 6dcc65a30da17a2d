/**
 * The JSON bodies of the API's responses, shared with the command line. Their components and Javadoc are the source of
 * openapi.json and the console's types. They know nothing of HTTP; start with ClusterBody.
 */
@NullMarked
package io.matriarch.orchestrator.wire;

import org.jspecify.annotations.NullMarked;
