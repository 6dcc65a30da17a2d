package io.matriarch.agent.job;

import io.matriarch.agent.backup.PageDamage;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.recovery.RestoreSources;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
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
