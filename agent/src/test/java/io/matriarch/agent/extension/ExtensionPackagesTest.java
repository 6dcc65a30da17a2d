package io.matriarch.agent.extension;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExtensionPackagesTest {

    @Test
    void mostPackagesAreCalledLikeTheirExtension() {
        assertThat(ExtensionPackages.of("hypopg", 15)).containsExactly("postgresql-15-hypopg");
        assertThat(ExtensionPackages.of("set_user", 17)).containsExactly("postgresql-17-set-user");
        assertThat(ExtensionPackages.of("pg_cron", 15)).containsExactly("postgresql-15-pg-cron", "postgresql-15-cron");
    }

    @Test
    void othersAreInTheTable() {
        assertThat(ExtensionPackages.of("vector", 16)).containsExactly("postgresql-16-pgvector");
        assertThat(ExtensionPackages.of("postgis_topology", 15)).containsExactly("postgresql-15-postgis-3");
        assertThat(ExtensionPackages.of("plpython3u", 15)).containsExactly("postgresql-plpython3-15");
    }

    /** apt-get removes {@code postgresql-15-x-}, takes {@code x.y} for a pattern, and {@code x=1} for a version. */
    @ParameterizedTest
    @ValueSource(strings = {"", "x-", "x_", "x+", "x.y", "x=1", "x/stable", "--purge", "a b", "x;id", "X"})
    void noNameMeansAnythingElseToAptGet(String name) {
        assertThat(ExtensionPackages.of(name, 15)).isEmpty();
    }
}
