package io.matriarch.agent;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess.AccessType;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Each part of the agent's state is assigned by one class. */
class StateOwnershipTest {

    private static final Map<String, Class<?>> OWNERS = Map.ofEntries(
            entry("config", Orders.class),
            entry("channels", Orders.class),
            entry("pledge", PersistentState.class),
            entry("holding", LeaseKeeping.class),
            entry("acknowledging", Acknowledgements.class),
            entry("canary", Singing.class),
            entry("lag", RpoGuard.class),
            entry("probe", PrimaryProbe.class),
            entry("isolation", Isolation.class),
            entry("accord", Failsafe.class),
            entry("server", ServerNews.class),
            entry("duty", ServerTasks.class),
            entry("repair", RepairProgress.class),
            entry("errands", Errands.class),
            entry("archive", Archiving.class),
            entry("watch", Reporting.class),
            entry("saved", Reporting.class),
            entry("conditions", Reporting.class),
            entry("lookNow", Reporting.class),
            entry("seen", Reporting.class));

    @Test
    void everyAssignableFieldOfTurnIsAssignedByItsOwnerAlone() {
        var turn = new ClassFileImporter().importPackagesOf(Turn.class).get(Turn.class);

        var writers = turn.getFields().stream()
                .filter(field -> !field.getModifiers().contains(JavaModifier.PRIVATE))
                .filter(field -> !field.getModifiers().contains(JavaModifier.FINAL))
                .collect(Collectors.toMap(JavaField::getName, StateOwnershipTest::writers));

        assertThat(writers).containsOnlyKeys(OWNERS.keySet());
        OWNERS.forEach((field, owner) -> assertThat(writers.get(field))
                .as("classes that assign Turn.%s", field)
                .containsExactly(owner.getName()));
    }

    /** Without Turn's constructor, which copies the state of the last step. */
    private static List<String> writers(JavaField field) {
        return field.getAccessesToSelf().stream()
                .filter(access -> access.getAccessType() == AccessType.SET)
                .filter(access -> !(access.getOrigin().isConstructor()
                        && access.getOriginOwner().isEquivalentTo(Turn.class)))
                .map(access -> access.getOriginOwner().getName())
                .distinct()
                .toList();
    }
}
