package io.matriarch.persistence.serialization;

/** Bytes that this version cannot make sense of; the message names their manifest and what is wrong with them. */
public final class UnreadablePayloadException extends RuntimeException {

    /** With a reason that no other exception gives. */
    public UnreadablePayloadException(String manifest, String reason) {
        super("cannot read the payload with manifest '%s': %s".formatted(manifest, reason));
    }

    UnreadablePayloadException(String manifest, Exception cause) {
        super("cannot read the payload with manifest '%s': %s".formatted(manifest, cause.getMessage()), cause);
    }
}
