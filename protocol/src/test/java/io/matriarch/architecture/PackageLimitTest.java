package io.matriarch.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PackageLimitTest {

    @Test
    void countsNoPublicClassOutsideInternal() {
        assertThat(violations(2, Map.of())).isEmpty();
        assertThat(violations(1, Map.of())).containsExactly("io.matriarch.architecture has 2");
        assertThat(violations(1, Map.of("io.matriarch.architecture", 2))).isEmpty();
    }

    private static List<String> violations(int limit, Map<String, Integer> exceptions) {
        var onePublicOfThree = new ClassFileImporter().importClasses(Walls.class, Bans.class, PackageLimit.class);
        return classes()
                .should(new PackageLimit(limit, exceptions))
                .evaluate(onePublicOfThree)
                .getFailureReport()
                .getDetails();
    }
}
