package io.matriarch.app.architecture;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class ArchitectureTest {

    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES =
            List.of("protocol", "core", "etcd", "persistence", "agent", "orchestrator", "simulator", "app");

    @TestFactory
    Stream<DynamicTest> everyPartKeepsToItsWalls() {
        var product = new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("-tests.jar"))
                .importPackages("io.matriarch");
        return new Walls(product)
                .rules().stream()
                        .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(product)));
    }

    @Test
    void aRuleAboutAPackageWithoutClassesFails() {
        var walls = new Walls(new ClassFileImporter().importClasses(Walls.class));

        assertThatThrownBy(() -> walls.in("app.architecture", "app.gone"))
                .hasMessage("no class is in io.matriarch.app.gone");
    }

    @Test
    void everyPackageIsAFeatureOfItsModule() throws IOException {
        assertThat(Stream.concat(sources("main").stream(), sources("test").stream())
                        .map(file -> ROOT.relativize(file).toString()))
                .isNotEmpty()
                .filteredOn(Walls.SOURCE_FILE.asMatchPredicate().negate())
                .isEmpty();
        assertThat(List.of(
                        "core/src/main/java/io/matriarch/agent/wal/A.java",
                        "core/src/main/java/io/matriarch/core/A.java",
                        "core/src/main/java/io/matriarch/core/internal/A.java",
                        "core/src/main/java/io/matriarch/core/site/more/A.java",
                        "core/src/main/java/io/matriarch/app/cli/site/A.java"))
                .noneMatch(Walls.SOURCE_FILE.asMatchPredicate());
    }

    @Test
    void everyPackageIsSmallDescribedAndNullChecked() throws IOException {
        assertThat(sources("main").stream().collect(groupingBy(Path::getParent)))
                .isNotEmpty()
                .allSatisfy((directory, files) -> {
                    assertThat(files.size() - 1)
                            .as("classes in %s", directory)
                            .isLessThanOrEqualTo(Walls.MOST_FILES_IN_A_PACKAGE);
                    assertThat(directory.resolve("package-info.java"))
                            .content()
                            .startsWith("/**")
                            .contains("\n@NullMarked\n");
                });
    }

    @Test
    void noFileOfTheProductIsTooLong() throws IOException {
        var tooLong = new ArrayList<Path>();
        for (var file : sources("main")) {
            if (Files.readAllLines(file).size() > Walls.MOST_LINES_IN_A_FILE) {
                tooLong.add(file);
            }
        }

        assertThat(tooLong).isEmpty();
    }

    private static List<Path> sources(String kind) throws IOException {
        var all = new ArrayList<Path>();
        for (var module : MODULES) {
            try (var files = Files.walk(ROOT.resolve(module + "/src/" + kind + "/java"))) {
                files.filter(Files::isRegularFile).forEach(all::add);
            }
        }
        return all;
    }
}
