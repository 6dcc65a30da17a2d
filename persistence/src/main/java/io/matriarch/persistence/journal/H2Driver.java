package io.matriarch.persistence.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import org.h2.Driver;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;

/**
 * H2's driver, with a file that can be recovered after a crash at any point.
 *
 * <p>H2 finds its last commit by following a chain of up to 22 chunks from the file's header. It may write a commit over one of them
 * before it updates the header, and a crash in between then loses the commits further down the chain. So H2 only appends while it opens the
 * file, and afterwards reuses only the space of chunks that are older than any chain.
 */
public final class H2Driver extends Driver {

    private static final int VERSIONS_TO_KEEP = 32;

    @Override
    public Connection connect(String url, Properties info) throws SQLException {
        var connection = super.connect(url + ";REUSE_SPACE=FALSE", info);
        var session = (SessionLocal) connection.unwrap(JdbcConnection.class).getSession();
        var store = session.getDatabase().getStore().getMvStore();
        store.setVersionsToKeep(VERSIONS_TO_KEEP);
        store.setReuseSpace(true);
        return connection;
    }
}
