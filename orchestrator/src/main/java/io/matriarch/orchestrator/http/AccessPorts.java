package io.matriarch.orchestrator.http;

import io.matriarch.persistence.audit.AuditLog;
import io.matriarch.persistence.audit.JdbcAuditLog;
import io.matriarch.persistence.token.JdbcTokenStore;
import io.matriarch.persistence.token.TokenStore;
import javax.sql.DataSource;

/** The token store and the audit log. */
public record AccessPorts(TokenStore tokens, AuditLog audit) {

    /** In the journal's database, for all orchestrators. */
    public static AccessPorts in(DataSource journal) {
        return new AccessPorts(new JdbcTokenStore(journal), new JdbcAuditLog(journal));
    }
}
