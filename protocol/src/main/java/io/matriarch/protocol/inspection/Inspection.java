package io.matriarch.protocol.inspection;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.activity.ProxyActivity;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.activity.StatementCost;
import io.matriarch.protocol.activity.TableReport;
import io.matriarch.protocol.logs.LogExcerpt;
import io.matriarch.protocol.logs.LogQuery;

/**
 * A question to a member's host. It is sent as one line of JSON. The reply is one line too: the JSON of an {@code A}, or {@link #PROBLEM}
 * and the reason why there is none. Neither is ever stored.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Inspection.Sessions.class, name = "sessions"),
    @JsonSubTypes.Type(value = Inspection.Proxies.class, name = "proxies"),
    @JsonSubTypes.Type(value = Inspection.Statements.class, name = "statements"),
    @JsonSubTypes.Type(value = Inspection.Tables.class, name = "tables"),
    @JsonSubTypes.Type(value = Inspection.Logs.class, name = "logs"),
    @JsonSubTypes.Type(value = Inspection.End.class, name = "end")
})
public sealed interface Inspection<A> {

    /** In the agent's directory. */
    String SOCKET = "query.sock";

    String PROBLEM = "!";
    int LONGEST_REPLY_BYTES = 8 << 20;

    Class<A> answerType();

    /** Questions wait only for those of their own lane. */
    enum Lane {
        QUICK,
        /** It can take seconds. */
        SLOW,
        /** Its work depends so much on the caller's input that the agent's process must not do it. */
        OWN_PROCESS
    }

    default Lane lane() {
        return switch (this) {
            case Sessions _, Proxies _, End _ -> Lane.QUICK;
            case Statements _, Tables _ -> Lane.SLOW;
            case Logs _ -> Lane.OWN_PROCESS;
        };
    }

    /** What runs and waits in PostgreSQL. */
    record Sessions() implements Inspection<ServerActivity> {
        @Override
        public Class<ServerActivity> answerType() {
            return ServerActivity.class;
        }
    }

    /** The connections of HAProxy and of both PgBouncers. */
    record Proxies() implements Inspection<ProxyActivity> {
        @Override
        public Class<ProxyActivity> answerType() {
            return ProxyActivity.class;
        }
    }

    /** The statements that have taken the most time. */
    record Statements() implements Inspection<StatementCost[]> {
        @Override
        public Class<StatementCost[]> answerType() {
            return StatementCost[].class;
        }
    }

    /** The tables that need VACUUM most. */
    record Tables() implements Inspection<TableReport> {
        @Override
        public Class<TableReport> answerType() {
            return TableReport.class;
        }
    }

    /** Entries of the instance's logs. */
    record Logs(LogQuery query) implements Inspection<LogExcerpt> {
        @Override
        public Class<LogExcerpt> answerType() {
            return LogExcerpt.class;
        }
    }

    /** Carry out an order that is in the journal. */
    record End(SessionOrder order) implements Inspection<SessionOrder.Outcome> {
        @Override
        public Class<SessionOrder.Outcome> answerType() {
            return SessionOrder.Outcome.class;
        }
    }
}
