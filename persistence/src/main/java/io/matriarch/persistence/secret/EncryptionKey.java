package io.matriarch.persistence.secret;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.persistence.journal.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** An AES-256 key for GCM, and its file: one line with the 32 bytes in Base64 or hexadecimal. */
public final class EncryptionKey {

    static final int NONCE_BYTES = 12;

    private static final int KEY_BYTES = 32;
    private static final int TAG_BITS = 128;
    private static final int ID_BYTES = 8;
    private static final int LONGEST_FILE = 256;

    private final byte[] bytes;
    private final String id;

    private EncryptionKey(byte[] bytes) {
        this.bytes = bytes;
        this.id = HexFormat.of().formatHex(hmac(bytes, "matriarch key id"), 0, ID_BYTES);
    }

    static EncryptionKey generate(SecureRandom random) {
        var bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return new EncryptionKey(bytes);
    }

    /**
     * Empty if there is no such file.
     *
     * @throws JournalException if it cannot be read or holds no key
     */
    public static Optional<EncryptionKey> read(Path file) {
        try (var in = Files.newInputStream(file)) {
            var text = new String(in.readNBytes(LONGEST_FILE), ISO_8859_1).strip();
            if (text.matches("[A-Za-z0-9+/]{43}=")) {
                return Optional.of(new EncryptionKey(Base64.getDecoder().decode(text)));
            }
            if (text.matches("\\p{XDigit}{64}")) {
                return Optional.of(new EncryptionKey(HexFormat.of().parseHex(text)));
            }
            throw new JournalException(
                    "the key file %s is invalid: expected 32 bytes in Base64 on one line, as from `openssl rand -base64 32`"
                            .formatted(file));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        } catch (IOException failed) {
            throw new JournalException("cannot read the key file %s: %s".formatted(file, reason(failed)), failed);
        }
    }

    /** Creates the file with mode 0600, completely and durably or not at all. Replaces none. */
    void writeTo(Path file) {
        var directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
            var part = Files.createTempFile(
                    directory,
                    ".key-",
                    ".part",
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try {
                Files.writeString(part, Base64.getEncoder().encodeToString(bytes) + "\n", StandardOpenOption.SYNC);
                Files.move(part, file);
            } finally {
                Files.deleteIfExists(part);
            }
            try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        } catch (IOException failed) {
            throw new JournalException("cannot create the key file %s: %s".formatted(file, reason(failed)), failed);
        }
    }

    /** Names the key in rows and messages, and reveals nothing of it. */
    public String id() {
        return id;
    }

    byte[] encrypt(byte[] nonce, byte[] associated, byte[] clear) {
        try {
            return cipher(Cipher.ENCRYPT_MODE, nonce, associated).doFinal(clear);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has AES-GCM", missing);
        }
    }

    /** Empty if the key, the nonce or {@code associated} differ from those of the encryption, or a byte was changed. */
    Optional<byte[]> decrypt(byte[] nonce, byte[] associated, byte[] encrypted) {
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, nonce, associated).doFinal(encrypted));
        } catch (AEADBadTagException changed) {
            return Optional.empty();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has AES-GCM", missing);
        }
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] associated) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(bytes, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(associated);
        return cipher;
    }

    static byte[] hmac(byte[] key, String text) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has HMAC-SHA256", missing);
        }
    }

    private static String reason(IOException failed) {
        return failed instanceof AccessDeniedException ? "permission denied" : String.valueOf(failed.getMessage());
    }

    @Override
    public String toString() {
        return "key " + id;
    }
}
