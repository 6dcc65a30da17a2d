package io.matriarch.etcd.pem;

import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** Finds blocks in PEM text, whatever its line ends and whatever stands between them. */
public final class PemBlocks {

    private static final Pattern BLOCK = Pattern.compile("-BEGIN\\s([^-\\r\\n]*)-++(.*?)-END\\s", Pattern.DOTALL);
    private static final Pattern HEADER = Pattern.compile("^.*:.*$", Pattern.MULTILINE);
    private static final Pattern NOT_BASE64 = Pattern.compile("[^A-Za-z0-9+/]");

    private PemBlocks() {}

    /**
     * The contents of the unencrypted blocks whose label ends in {@code kind}, in the order of the text.
     *
     * @throws IllegalArgumentException if one is not Base64
     */
    public static List<byte[]> decode(String pem, String kind) {
        return BLOCK.matcher(pem)
                .results()
                .filter(block -> block.group(1).strip().endsWith(kind))
                .filter(block -> !block.group(1).startsWith("ENCRYPTED")
                        && !block.group(2).contains(",ENCRYPTED"))
                .map(block -> HEADER.matcher(block.group(2)).replaceAll(""))
                .map(body -> Base64.getDecoder().decode(NOT_BASE64.matcher(body).replaceAll("")))
                .toList();
    }
}
