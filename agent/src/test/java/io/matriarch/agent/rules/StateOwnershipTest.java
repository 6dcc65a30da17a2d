package io.matriarch.agent.rules;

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
            entry("config", MessageHandler.class),
            entry("channels", MessageHandler.class),
            entry("persisted", PersistedStateUpdater.class),
            entry("lease", LeaseRules.class),
            entry("sync", SyncStandbyRules.class),
            entry("heartbeat", Heartbeat.class),
            entry("lag", RpoGuard.class),
            entry("probe", PrimaryProbe.class),
            entry("isolation", Isolation.class),
            entry("failsafe", Failsafe.class),
            entry("server", ServerViewUpdater.class),
            entry("work", ServerTasks.class),
            entry("rejoin", RejoinProgress.class),
            entry("tasks", TaskQueue.class),
            entry("archive", BackupRules.class),
            entry("reporting", Reporting.class),
            entry("saved", Reporting.class),
            entry("conditions", Reporting.class),
            entry("pollNow", Reporting.class),
            entry("polled", Reporting.class));

    @Test
    void everyAssignableFieldOfTheContextIsAssignedByItsOwnerAlone() {
        var step = new ClassFileImporter().importPackagesOf(StepContext.class).get(StepContext.class);

        var writers = step.getFields().stream()
                .filter(field -> !field.getModifiers().contains(JavaModifier.PRIVATE))
                .filter(field -> !field.getModifiers().contains(JavaModifier.FINAL))
                .collect(Collectors.toMap(JavaField::getName, StateOwnershipTest::writers));

        assertThat(writers).containsOnlyKeys(OWNERS.keySet());
        OWNERS.forEach((field, owner) -> assertThat(writers.get(field))
                .as("classes that assign StepContext.%s", field)
                .containsExactly(owner.getName()));
    }

    /** Without StepContext's constructor, which copies the state of the last step. */
    private static List<String> writers(JavaField field) {
        return field.getAccessesToSelf().stream()
                .filter(access -> access.getAccessType() == AccessType.SET)
                .filter(access -> !(access.getOrigin().isConstructor()
                        && access.getOriginOwner().isEquivalentTo(StepContext.class)))
                .map(access -> access.getOriginOwner().getName())
                .distinct()
                .toList();
    }
}
