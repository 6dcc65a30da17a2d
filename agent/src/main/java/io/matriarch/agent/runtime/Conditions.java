package io.matriarch.agent.runtime;

import io.matriarch.protocol.report.Condition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The current health conditions of the sidecars and other side features, by subject. Thread-safe. */
public final class Conditions {

    private static final Logger LOG = LoggerFactory.getLogger(Conditions.class);

    private final Map<String, Condition> all = new TreeMap<>();
    private Consumer<List<Condition>> listener = _ -> {};

    /** {@code next} gets all conditions, now if there are any, and after each change. */
    public synchronized void listen(Consumer<List<Condition>> next) {
        listener = next;
        if (!all.isEmpty()) {
            listener.accept(List.copyOf(all.values()));
        }
    }

    /** What is wrong with {@code subject} now; empty when nothing is. */
    public void set(Condition.Code code, String subject, Optional<String> message) {
        report(subject, message.map(text -> Condition.about(code, subject, text)));
    }

    /** The same for a class that knows only subjects and messages. */
    public BiConsumer<String, Optional<String>> of(Condition.Code code) {
        return (subject, message) -> set(code, subject, message);
    }

    /** Replaces the last condition of that name. */
    public synchronized void report(String name, Optional<Condition> condition) {
        var before = Optional.ofNullable(all.get(name));
        condition.ifPresentOrElse(now -> all.put(name, now), () -> all.remove(name));
        if (!before.equals(condition)) {
            condition.ifPresentOrElse(
                    now -> LOG.atLevel(now.isFault() ? Level.WARN : Level.INFO).log("{}", now.legacyText()),
                    () -> LOG.info("{} is healthy again", name));
            listener.accept(List.copyOf(all.values()));
        }
    }
}
