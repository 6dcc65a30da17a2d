package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.node.NodeConnector.Reach;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Copies an {@link AgentBuild} to an instance's directory. A file that this instance or another on the host already has is not uploaded.
 *
 * @param home the instance's directory
 */
record AgentInstaller(SshSession session, SshSettings settings, String home, Consumer<String> progress) {

    private static final int MEBIBYTE = 1 << 20;
    private static final long PROGRESS_STEP_BYTES = 8L * MEBIBYTE;

    /** Unpacking and syncing a runtime on a busy disk takes longer than other scripts. */
    private static final int UNPACK_TIMEOUT_FACTOR = 4;

    void installJar(AgentJar jar) throws SshFailure {
        var uploaded = jar.name() + ".part";
        var arguments = List.of(home, jar.name(), Long.toString(jar.bytes()), jar.sha256(), uploaded);
        if (!is("present", run(RemoteScript.JAR, arguments).value("jar"))) {
            upload("the agent", jar.file(), jar.bytes(), uploaded);
            if (!is("present", run(RemoteScript.JAR, arguments).value("jar"))) {
                throw new SshFailure(Reach.AGENT_UNREACHABLE, "the agent's jar is missing after its upload");
            }
        }
    }

    /** Returns why the runtime cannot run on this host, if it cannot. */
    Optional<String> installRuntime(AgentBuild.Archive runtime) throws SshFailure {
        var answer = install("Java runtime", RemoteScript.RUNTIME, runtime);
        return is("present", answer.value("runtime")) ? Optional.empty() : Optional.of(answer.error());
    }

    /** False if that has failed. The agent only starts more slowly without it. */
    boolean installCache(AgentBuild.Archive cache) {
        try {
            install("AOT cache", RemoteScript.CACHE, cache);
            return true;
        } catch (SshFailure failed) {
            progress.accept("going on without the AOT cache: " + failed.why());
            return false;
        }
    }

    private ScriptOutput install(String what, RemoteScript script, AgentBuild.Archive archive) throws SshFailure {
        var arguments = List.of(home, archive.name(), archive.sha256());
        var answer = run(script, arguments);
        if (is("absent", answer.value("runtime"))) {
            upload("the " + what, archive.file(), archive.bytes(), archive.name() + ".part");
            answer = run(script, arguments);
        }
        if (is("absent", answer.value("runtime"))) {
            throw new SshFailure(Reach.AGENT_UNREACHABLE, "the uploaded " + what + " has a wrong checksum");
        }
        return answer;
    }

    private void upload(String what, Path file, long bytes, String name) throws SshFailure {
        progress.accept("uploading %s, %s".formatted(what, mebibytes(bytes)));
        var reported = new AtomicLong();
        session.upload(file, home + "/agent/" + name, sent -> {
            if (sent - reported.get() >= PROGRESS_STEP_BYTES) {
                reported.set(sent);
                progress.accept("uploading %s, %s of %s".formatted(what, mebibytes(sent), mebibytes(bytes)));
            }
        });
    }

    private ScriptOutput run(RemoteScript script, List<String> arguments) throws SshFailure {
        var answer = session.run(script, settings.callTimeout().multipliedBy(UNPACK_TIMEOUT_FACTOR), arguments);
        if (!answer.succeeded()) {
            throw new SshFailure(Reach.AGENT_UNREACHABLE, answer.error());
        }
        return answer;
    }

    private static boolean is(String expected, Optional<String> value) {
        return value.equals(Optional.of(expected));
    }

    private static String mebibytes(long bytes) {
        return "%.1f MiB".formatted((double) bytes / MEBIBYTE);
    }
}
