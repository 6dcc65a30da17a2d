package io.matriarch.agent.postgres.internal.job;

import io.matriarch.agent.postgres.OsAccount;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.Waiting;
import io.matriarch.agent.postgres.internal.backup.PageDamage;
import io.matriarch.agent.postgres.internal.backup.RestoreSources;
import io.matriarch.agent.postgres.internal.server.ServerFiles;
import io.matriarch.agent.postgres.internal.server.Sql;
import java.time.InstantSource;
import java.util.stream.Stream;

/** What jobs need of their host. */
public record JobHost(Home home, OsAccount account, Waiting waiting, InstantSource clock, RestoreSources sources) {

    ServerFiles files() {
        return new ServerFiles(account);
    }

    PageDamage damage() {
        return new PageDamage(home, files());
    }

    /** The account's commands at that niceness, and at the lowest best-effort I/O priority. */
    OsAccount at(int niceness) {
        return new OsAccount(
                account.name(),
                Stream.concat(
                                account.prefix().stream(),
                                Stream.of(
                                        "nice", "-n", Integer.toString(niceness), "ionice", "-t", "-c", "2", "-n", "7"))
                        .toList());
    }

    /** A session on the member's own server. */
    Sql connect(ServerSettings settings) {
        return new Sql(() -> Sql.Target.superuser(home, settings), waiting.ticker());
    }
}
