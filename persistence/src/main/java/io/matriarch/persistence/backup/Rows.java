package io.matriarch.persistence.backup;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of a journal, table after table, from a database or a file. It can be read more than once. */
interface Rows {

    void copyTo(Sink sink) throws IOException, SQLException;

    /** Receives rows. A value is null, a {@code Boolean}, a {@code Long}, a {@code String} or a {@code byte[]}. */
    interface Sink {

        /** @param schemaVersion the last schema migration of the database that the rows come from */
        default void begin(int schemaVersion) throws IOException, SQLException {}

        void table(String name, List<String> columns) throws IOException, SQLException;

        void row(List<@Nullable Object> values) throws IOException, SQLException;

        default void end() throws IOException, SQLException {}

        /** A sink that gives everything to this one and then to {@code other}. */
        default Sink and(Sink other) {
            var first = this;
            return new Sink() {
                @Override
                public void begin(int schemaVersion) throws IOException, SQLException {
                    first.begin(schemaVersion);
                    other.begin(schemaVersion);
                }

                @Override
                public void table(String name, List<String> columns) throws IOException, SQLException {
                    first.table(name, columns);
                    other.table(name, columns);
                }

                @Override
                public void row(List<@Nullable Object> values) throws IOException, SQLException {
                    first.row(values);
                    other.row(values);
                }

                @Override
                public void end() throws IOException, SQLException {
                    first.end();
                    other.end();
                }
            };
        }
    }
}
