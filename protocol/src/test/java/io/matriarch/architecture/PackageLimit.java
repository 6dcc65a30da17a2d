package io.matriarch.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Map;
import java.util.TreeMap;

/** Limits the classes of a package. A public class outside {@code internal} does not count. */
final class PackageLimit extends ArchCondition<JavaClass> {

    private final int limit;
    private final Map<String, Integer> exceptions;
    private final Map<String, Integer> counts = new TreeMap<>();

    PackageLimit(int limit, Map<String, Integer> exceptions) {
        super("be one of at most %d counted classes of their package", limit);
        this.limit = limit;
        this.exceptions = exceptions;
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        var isExempt = type.getModifiers().contains(JavaModifier.PUBLIC)
                && !type.getName().contains(".internal.");
        if (type.isTopLevelClass() && !isExempt && !type.getSimpleName().equals("package-info")) {
            counts.merge(type.getPackageName(), 1, Integer::sum);
        }
    }

    @Override
    public void finish(ConditionEvents events) {
        counts.forEach((name, count) -> events.add(new SimpleConditionEvent(
                name, count <= exceptions.getOrDefault(name, limit), "%s has %d".formatted(name, count))));
        counts.clear();
    }
}
