package io.matriarch.orchestrator.ssh;

import com.hierynomus.sshj.userauth.agent.AgentProxy;
import com.hierynomus.sshj.userauth.agent.AuthAgent;
import com.hierynomus.sshj.userauth.agent.UnixSocketAgentConnection;
import io.matriarch.orchestrator.node.NodeConnector.Reach;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.transport.TransportException;
import net.schmizz.sshj.userauth.UserAuthException;
import net.schmizz.sshj.userauth.method.AuthMethod;
import net.schmizz.sshj.userauth.method.AuthPublickey;

/** Authenticates a connection: with the identity file, then with the keys of an ssh-agent. */
final class SshLogin {

    static final String REFUSAL = "refuses the login";

    private SshLogin() {}

    /** @param endpoint for the message */
    static void authenticate(SSHClient client, String user, String endpoint, SshSettings settings)
            throws SshFailure, TransportException {
        var tried = new ArrayList<String>();
        if (withFile(client, user, settings, tried)) {
            return;
        }
        var agent = settings.access().agentSocket();
        if (agent.isEmpty() || !withAgent(client, user, agent.get(), tried)) {
            throw new SshFailure(
                    Reach.REFUSED,
                    "%s %s of %s with %s".formatted(endpoint, REFUSAL, user, String.join(", nor with ", tried)));
        }
    }

    private static boolean withFile(SSHClient client, String user, SshSettings settings, List<String> tried)
            throws TransportException {
        var file = settings.identityFile();
        if (!Files.isReadable(file)) {
            return false;
        }
        var passphrase = settings.access().passphrase();
        AuthMethod method;
        try {
            var keys = client.loadKeys(
                    file.toString(),
                    passphrase.map(secret -> secret.value()).orElse("").toCharArray());
            keys.getPrivate();
            method = new AuthPublickey(keys);
        } catch (IOException | IllegalArgumentException unusable) {
            tried.add("the key %s, which cannot be read or decrypted (matriarch.ssh.identity-passphrase is %s)"
                    .formatted(file, passphrase.isPresent() ? "set" : "not set"));
            return false;
        }
        tried.add("the key " + file);
        return accepts(client, user, List.of(method));
    }

    private static boolean withAgent(SSHClient client, String user, Path socket, List<String> tried)
            throws TransportException {
        try (var agent = new AgentProxy(new UnixSocketAgentConnection(socket.toString()))) {
            var methods = AuthAgent.fromIdentities(agent);
            tried.add("the %d keys of the ssh-agent at %s".formatted(methods.size(), socket));
            return accepts(client, user, methods);
        } catch (TransportException broken) {
            throw broken;
        } catch (IOException unreachable) {
            tried.add("the ssh-agent at %s, which does not answer".formatted(socket));
            return false;
        }
    }

    private static boolean accepts(SSHClient client, String user, List<AuthMethod> methods) throws TransportException {
        try {
            client.auth(user, methods);
            return true;
        } catch (UserAuthException refused) {
            return false;
        }
    }
}
