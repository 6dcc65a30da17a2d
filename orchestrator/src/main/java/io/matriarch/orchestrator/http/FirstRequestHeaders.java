package io.matriarch.orchestrator.http;

import akka.util.ByteString;

/** Measures the request line and headers of a connection's first request, which is the only one that needs no valid token. */
final class FirstRequestHeaders {

    private int length;
    private boolean atLineStart;
    private boolean complete;

    /** Takes the next bytes of the connection. Once false, it stays so. */
    boolean isWithinLimit(ByteString bytes) {
        for (var next = bytes.iterator();
                !complete && length <= Limits.FIRST_HEADERS_BYTES && next.hasNext();
                length++) {
            var value = next.getByte();
            complete = atLineStart && value == '\n';
            atLineStart = value == '\n' || (atLineStart && value == '\r');
        }
        return length <= Limits.FIRST_HEADERS_BYTES;
    }
}
