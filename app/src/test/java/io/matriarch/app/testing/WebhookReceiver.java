package io.matriarch.app.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** An endpoint on a lab's network that checks signatures, and can be made to answer nothing. */
public final class WebhookReceiver implements AutoCloseable {

    private static final byte[] KEY = "thirty-two bytes of a test's key".getBytes(UTF_8);

    /** An accepted request, and the address that it came from. */
    public record Delivery(long sequence, String type, boolean signed, String from) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile boolean hanging;

    public WebhookReceiver(LabNetwork net) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(net.addressOfClients()), 0), 0);
        server.createContext("/", this::receive);
        server.setExecutor(threads);
        server.start();
    }

    /** The setting that sends it {@code events}. */
    public String setting(String events) {
        return "matriarch.webhooks = [{ name = test, url = \"http://%s:%d/\", secret = \"%s\", events = [%s] }]%n"
                .formatted(
                        server.getAddress().getHostString(),
                        server.getAddress().getPort(),
                        Base64.getEncoder().encodeToString(KEY),
                        events);
    }

    private void receive(HttpExchange exchange) throws IOException {
        var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        if (hanging) {
            unanswered.incrementAndGet();
            return;
        }
        var headers = exchange.getRequestHeaders();
        var signature =
                signature(headers.getFirst("webhook-id") + "." + headers.getFirst("webhook-timestamp") + "." + body);
        var json = new ObjectMapper().readTree(body);
        deliveries.add(new Delivery(
                json.get("sequence").asLong(),
                json.get("type").asText(),
                signature.equals(headers.getFirst("webhook-signature")),
                exchange.getRemoteAddress().getAddress().getHostAddress()));
        exchange.sendResponseHeaders(204, -1);
        exchange.close();
    }

    private static String signature(String content) throws IOException {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(KEY, "HmacSHA256"));
            return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(content.getBytes(UTF_8)));
        } catch (GeneralSecurityException missing) {
            throw new IOException(missing);
        }
    }

    /** While it hangs, a request is read and never answered. */
    public void hang(boolean hang) {
        hanging = hang;
    }

    public int unanswered() {
        return unanswered.get();
    }

    public List<Delivery> deliveries() {
        return List.copyOf(deliveries);
    }

    /** The sequence numbers in the order of their first delivery. */
    public List<Long> sequences() {
        return deliveries.stream().map(Delivery::sequence).distinct().toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
