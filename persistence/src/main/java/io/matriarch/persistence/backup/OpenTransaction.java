package io.matriarch.persistence.backup;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;

/** Lets code that takes a {@link DataSource} read inside a transaction that is still open, and keeps it from ending that transaction. */
final class OpenTransaction {

    private static final List<String> IGNORED = List.of("close", "commit", "rollback", "setAutoCommit");

    private OpenTransaction() {}

    static DataSource of(Connection connection) {
        var loader = OpenTransaction.class.getClassLoader();
        var kept = Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, (_, method, arguments) -> {
            try {
                return IGNORED.contains(method.getName()) ? null : method.invoke(connection, arguments);
            } catch (InvocationTargetException failed) {
                throw Objects.requireNonNullElse(failed.getCause(), failed);
            }
        });
        return (DataSource) Proxy.newProxyInstance(loader, new Class<?>[] {DataSource.class}, (_, method, _) -> {
            if (!method.getName().equals("getConnection")) {
                throw new UnsupportedOperationException(method.getName());
            }
            return kept;
        });
    }
}
