package io.matriarch.etcd.pem;

import io.matriarch.protocol.value.Require;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A value in ASN.1's DER encoding with a tag of one byte. Malformed input is an {@link IllegalArgumentException}. */
final class Der {

    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;
    static final int CONTEXT_0 = 0xA0;

    /** Set in the first byte of a length if the rest of that byte counts the bytes that follow. */
    private static final int LONG_FORM = 0x80;

    private static final int MAX_LENGTH_BYTES = 3;

    private final int tag;
    private final byte[] content;

    Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content.clone();
    }

    static Der sequence(Der... elements) {
        var content = new ByteArrayOutputStream();
        for (var element : elements) {
            content.writeBytes(element.encoded());
        }
        return new Der(SEQUENCE, content.toByteArray());
    }

    /** The first value in these bytes. */
    static Der parse(byte[] encoded) {
        return next(ByteBuffer.wrap(encoded));
    }

    private static Der next(ByteBuffer input) {
        var tag = nextByte(input);
        var length = nextByte(input);
        if (length >= LONG_FORM) {
            var bytes = length - LONG_FORM;
            Require.that(bytes >= 1 && bytes <= MAX_LENGTH_BYTES, "invalid length");
            length = 0;
            for (var i = 0; i < bytes; i++) {
                length = (length << Byte.SIZE) | nextByte(input);
            }
        }
        Require.that(length <= input.remaining(), "truncated");
        var content = new byte[length];
        input.get(content);
        return new Der(tag, content);
    }

    private static int nextByte(ByteBuffer input) {
        Require.that(input.hasRemaining(), "truncated");
        return Byte.toUnsignedInt(input.get());
    }

    int tag() {
        return tag;
    }

    List<Der> elements() {
        var elements = new ArrayList<Der>();
        for (var input = ByteBuffer.wrap(content); input.hasRemaining(); ) {
            elements.add(next(input));
        }
        return elements;
    }

    Der element(int index) {
        var elements = elements();
        Require.that(index < elements.size(), "too few elements");
        return elements.get(index);
    }

    byte[] encoded() {
        var output = new ByteArrayOutputStream();
        output.write(tag);
        if (content.length < LONG_FORM) {
            output.write(content.length);
        } else {
            var bytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
            output.write(LONG_FORM + bytes);
            for (var i = bytes - 1; i >= 0; i--) {
                output.write(content.length >> (i * Byte.SIZE));
            }
        }
        output.writeBytes(content);
        return output.toByteArray();
    }
}
