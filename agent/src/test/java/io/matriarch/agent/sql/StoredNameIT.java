package io.matriarch.agent.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.server.LocalServers;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredNameIT {

    @Test
    void reachesADatabaseWhoseNameIsStoredInLatin1UnlessAnotherLooksTheSame() throws IOException {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var server = herd.member(1);
            server.execute("CREATE DATABASE legacy ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
            ask(server, "legacy", "CREATE DATABASE \"c\\afé\" CONNECTION LIMIT 77");
            var shown = server.query("SELECT datname FROM pg_database WHERE datconnlimit = 77");

            assertThat(ask(server, shown, "SELECT datconnlimit FROM pg_database WHERE datname = current_database()"))
                    .containsExactly("77");

            ask(server, "legacy", "CREATE DATABASE \"c\\afè\"");
            assertThatThrownBy(() -> ask(server, shown, "SELECT 1")).hasMessageContaining("3D000");
        }
    }

    private static List<String> ask(LocalServers.Animal server, String database, String statement) throws IOException {
        try (var sql =
                new Sql(() -> Sql.Target.catalogOf(server.home(), server.settings(), database), System::nanoTime)) {
            return sql.values(LocalServers.LIMIT, statement);
        }
    }
}
