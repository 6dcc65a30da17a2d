package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A real dnsmasq with the configuration that comes with Matriarch, but for where the files are. */
final class TestDnsmasq implements AutoCloseable {

    private static final Path CONFIGURATION = Path.of("../dns/dnsmasq.conf");
    private static final String HOSTS = "/var/lib/matriarch/orchestrator/hosts";

    private static final int BEFORE_ASKING_AGAIN_MILLIS = 500;
    private static final int TIMES = 10;
    private static final int LONGEST_ANSWER = 512;
    private static final int HEADER = 12;
    private static final int ANSWERS = 6;
    private static final short RECURSION_DESIRED = 0x0100;
    private static final short ADDRESS = 1;
    private static final short INTERNET = 1;

    private final Process process;
    private final int port;
    private final Path log;

    private TestDnsmasq(Process process, int port, Path log) {
        this.process = process;
        this.port = port;
        this.log = log;
    }

    static TestDnsmasq start(Path directory, RunningDemo demo) throws IOException {
        var text = Files.readString(CONFIGURATION);
        assertThat(text).contains(HOSTS);
        var configuration = Files.writeString(
                directory.resolve("dnsmasq.conf"),
                text.replace(HOSTS, demo.hosts().toString()));
        var port = freePort();
        var log = directory.resolve("dnsmasq.log");
        var process = new ProcessBuilder(
                        "/usr/sbin/dnsmasq",
                        "--keep-in-foreground",
                        "--conf-file=" + configuration,
                        "--no-hosts",
                        "--no-resolv",
                        "--bind-interfaces",
                        "--listen-address=127.0.0.1",
                        "--port=" + port,
                        "--log-facility=-")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new TestDnsmasq(process, port, log);
    }

    private static int freePort() throws IOException {
        try (var socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            return socket.getLocalPort();
        }
    }

    /**
     * The addresses of a name, in order; none when it has none. A datagram that nobody answers says nothing about the name, so it is sent
     * again, as every resolver does.
     *
     * @see <a href="https://www.rfc-editor.org/rfc/rfc1035#section-4">RFC 1035, messages, and 4.2.1 on sending them again</a>
     */
    List<String> addresses(String name) throws IOException {
        var question = question(name);
        for (var time = 0; time < TIMES; time++) {
            var answer = answer(question);
            if (answer.isPresent()) {
                return addresses(answer.get(), question.length);
            }
        }
        throw new AssertionError("dnsmasq does not answer; it runs: %s, and has written:%n%s"
                .formatted(process.isAlive(), Files.readString(log)));
    }

    private Optional<ByteBuffer> answer(byte[] question) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.setSoTimeout(BEFORE_ASKING_AGAIN_MILLIS);
            socket.send(new DatagramPacket(question, question.length));
            var answer = new DatagramPacket(new byte[LONGEST_ANSWER], LONGEST_ANSWER);
            socket.receive(answer);
            return Optional.of(ByteBuffer.wrap(answer.getData(), 0, answer.getLength()));
        } catch (SocketTimeoutException | PortUnreachableException silent) {
            return Optional.empty();
        }
    }

    private static byte[] question(String name) {
        var message = ByteBuffer.allocate(HEADER + name.length() + 2 + 4);
        message.putShort((short) 1)
                .putShort(RECURSION_DESIRED)
                .putShort((short) 1)
                .position(HEADER);
        for (var label : name.split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        return message.put((byte) 0).putShort(ADDRESS).putShort(INTERNET).array();
    }

    /** Behind the question, which is repeated, each record begins with a pointer to its name. */
    private static List<String> addresses(ByteBuffer message, int question) throws IOException {
        var addresses = new ArrayList<String>();
        var records = message.getShort(ANSWERS);
        message.position(question);
        for (var record = 0; record < records; record++) {
            message.getShort();
            assertThat(message.getShort()).isEqualTo(ADDRESS);
            message.getShort();
            message.getInt();
            var address = new byte[message.getShort()];
            message.get(address);
            addresses.add(InetAddress.getByAddress(address).getHostAddress());
        }
        return addresses.stream().sorted().toList();
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
