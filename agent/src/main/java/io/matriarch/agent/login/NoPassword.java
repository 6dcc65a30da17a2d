package io.matriarch.agent.login;

import org.postgresql.plugin.AuthenticationPlugin;
import org.postgresql.plugin.AuthenticationRequestType;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/** Makes the driver hang up when it is asked for a password. psql does the same before it prompts, so servers do not log that. */
public final class NoPassword implements AuthenticationPlugin {

    static final String ASKED = "the server asks for a password";

    @Override
    public char[] getPassword(AuthenticationRequestType type) throws PSQLException {
        throw new PSQLException(ASKED, PSQLState.CONNECTION_REJECTED);
    }
}
