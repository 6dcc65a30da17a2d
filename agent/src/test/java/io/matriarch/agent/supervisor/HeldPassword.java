package io.matriarch.agent.supervisor;

import java.util.Properties;
import java.util.concurrent.Semaphore;
import org.postgresql.plugin.AuthenticationPlugin;
import org.postgresql.plugin.AuthenticationRequestType;

/** Holds a JDBC login after the server has asked for the password. The driver instantiates it by name. */
public final class HeldPassword implements AuthenticationPlugin {

    public static final Semaphore ASKED = new Semaphore(0);
    public static final Semaphore RELEASED = new Semaphore(0);

    private final String password;

    public HeldPassword(Properties properties) {
        password = properties.getProperty("password", "");
    }

    @Override
    public char[] getPassword(AuthenticationRequestType type) {
        ASKED.release();
        RELEASED.acquireUninterruptibly();
        return password.toCharArray();
    }
}
