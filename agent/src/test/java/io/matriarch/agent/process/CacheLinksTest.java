package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CacheLinksTest {

    @Test
    void everyNameMatchesAClass() {
        var files = new ArrayList<String>();
        // Only the locations are needed, so no class is read.
        var _ = new ClassFileImporter()
                .withImportOption(location -> {
                    files.add(location.asURI().toString());
                    return false;
                })
                .importPackages("io.matriarch");
        files.removeIf(file -> file.contains("/test-classes/") || file.contains("-tests.jar"));

        assertThat(Stream.concat(CacheLinks.PREFIXES.stream(), CacheTraining.PRELOADED_PACKAGES.stream()))
                .isNotEmpty()
                .allMatch(prefix ->
                        files.stream().anyMatch(Pattern.compile(prefix).asPredicate()));
    }
}
