package io.matriarch.agent.sidecar;

import io.matriarch.protocol.agent.AgentReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** What is wrong around PostgreSQL, by who says so. For any thread. */
public final class Troubles {

    private static final Logger LOG = LoggerFactory.getLogger(Troubles.class);

    private final Map<String, String> all = new TreeMap<>();
    private Consumer<List<String>> ear = _ -> {};

    /** {@code ear} hears all of it, now if there is any, and each time that anything changes. */
    public synchronized void begin(Consumer<List<String>> ear) {
        this.ear = ear;
        if (!all.isEmpty()) {
            ear.accept(List.copyOf(all.values()));
        }
    }

    /** What is wrong with {@code name} now; empty when nothing is. */
    public synchronized void tell(String name, Optional<String> trouble) {
        var before = Optional.ofNullable(all.get(name));
        trouble.ifPresentOrElse(what -> all.put(name, what), () -> all.remove(name));
        if (!before.equals(trouble)) {
            trouble.ifPresentOrElse(
                    what -> LOG.atLevel(what.startsWith(AgentReport.ADVICE) ? Level.INFO : Level.WARN)
                            .log("{}", what),
                    () -> LOG.info("{} is healthy again", name));
            ear.accept(List.copyOf(all.values()));
        }
    }
}
