package io.matriarch.persistence.serialization;

/** A payload that this release cannot read; the message names its manifest and the cause. */
public final class UnreadablePayloadException extends RuntimeException {

    public UnreadablePayloadException(String manifest, String reason) {
        super("cannot read the payload with manifest '%s': %s".formatted(manifest, reason));
    }

    UnreadablePayloadException(String manifest, Exception cause) {
        super("cannot read the payload with manifest '%s': %s".formatted(manifest, cause.getMessage()), cause);
    }
}
