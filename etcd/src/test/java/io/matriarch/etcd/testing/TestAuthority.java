package io.matriarch.etcd.testing;

import io.matriarch.protocol.etcd.EtcdAccess.Identity;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Signs certificates, by {@code openssl} as an operator would. */
public final class TestAuthority {

    private final Path directory;

    /** @param directory keeps its key and all that it signs */
    public TestAuthority(Path directory) {
        this.directory = directory;
        openssl("req", "-x509", "-nodes", "-newkey", "rsa:2048", "-days", "2")
                .and("-subj", "/CN=" + directory.getFileName(), "-keyout", key("ca"), "-out", certificate("ca"))
                .run();
    }

    /** Signs for a server on 127.0.0.1 named etcd.test, or for a client of that name. */
    public Identity sign(String name) {
        return sign(name, "genpkey", "-algorithm", "RSA");
    }

    /** The same, with a key that this command of {@code openssl} generates. */
    public Identity sign(String name, String command, String... options) {
        openssl(command, "-out", key(name)).and(options).run();
        openssl("req", "-new", "-subj", "/CN=" + name, "-key", key(name), "-out", file(name, "csr"))
                .run();
        write(file(name, "ext"), "subjectAltName=IP:127.0.0.1,DNS:etcd.test\nextendedKeyUsage=serverAuth,clientAuth\n");
        openssl("x509", "-req", "-days", "1", "-CAcreateserial", "-CA", certificate("ca"), "-CAkey", key("ca"))
                .and("-in", file(name, "csr"), "-extfile", file(name, "ext"), "-out", certificate(name))
                .run();
        return new Identity(read(certificate(name)), new Secret(read(key(name))));
    }

    /** The key of a signed name, as this command of {@code openssl} writes it. */
    public String convertKey(String name, String... command) {
        openssl(command).and("-in", key(name), "-out", file(name, "converted")).run();
        return read(file(name, "converted"));
    }

    /** In PEM. */
    public String authorities() {
        return read(certificate("ca"));
    }

    String certificate(String name) {
        return file(name, "crt");
    }

    String key(String name) {
        return file(name, "key");
    }

    private String file(String name, String kind) {
        return directory.resolve(name + "." + kind).toString();
    }

    private static Command openssl(String... arguments) {
        return new Command(new ArrayList<>(List.of("openssl"))).and(arguments);
    }

    private record Command(List<String> words) {

        Command and(String... more) {
            words.addAll(List.of(more));
            return this;
        }

        void run() {
            try {
                var process =
                        new ProcessBuilder(words).redirectErrorStream(true).start();
                var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (process.waitFor() != 0) {
                    throw new AssertionError(words + ": " + said);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted during " + words, e);
            }
        }
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(String file, String text) {
        try {
            Files.writeString(Path.of(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
