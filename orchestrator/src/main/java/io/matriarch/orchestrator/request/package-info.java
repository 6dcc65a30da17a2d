/**
 * The JSON bodies of the API's requests, shared with the command line. Their components and Javadoc are the source of
 * openapi.json. They know nothing of HTTP; start with ApplyRequest.
 */
@NullMarked
package io.matriarch.orchestrator.request;

import org.jspecify.annotations.NullMarked;
