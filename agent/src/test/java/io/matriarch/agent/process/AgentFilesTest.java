package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentFilesTest {

    private final Path base;

    AgentFilesTest(@TempDir Path base) {
        this.base = base;
    }

    private AgentFiles open() throws IOException {
        return AgentFiles.open(base, AgentWorld.SELF);
    }

    private Path file(String name) {
        return base.resolve("pg-test-1/agent").resolve(name);
    }

    @Test
    void keepThePledgeFromOneAgentToTheNext() throws IOException {
        var persisted = AgentWorld.persisted(AgentWorld.lead(7), 4711)
                .withOutcome(new AgentReport.Outcome(new OperationId("op-1"), Optional.of("no")));
        try (var files = open()) {
            assertThat(files.persistedState()).isEqualTo(PersistedState.NONE);
            files.save(persisted);
        }
        try (var files = open()) {
            assertThat(files.persistedState()).isEqualTo(persisted);
        }
    }

    @Test
    void refuseToForgetAPledgeThatCannotBeRead() throws IOException {
        try (var files = open()) {
            Files.writeString(file("state.json"), "{\"accep");
            assertThatThrownBy(files::persistedState).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void belongToOneAgentAtATime() throws IOException {
        try (var _ = open()) {
            assertThatThrownBy(this::open).isInstanceOf(IOException.class).hasMessageContaining("runs already");
        }
        open().close();
    }

    @Test
    void canBeReadByNobodyElse() throws IOException {
        try (var files = open()) {
            files.save(AgentWorld.config());
            files.save(PersistedState.NONE);
            for (var name : java.util.List.of("config.json", "state.json")) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(name))))
                        .isEqualTo("rw-------");
            }
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("."))))
                    .isEqualTo("rwx------");
            assertThat(AgentFiles.config(file("config.json"))).isEqualTo(AgentWorld.config());
        }
    }

    @Test
    void sayWhereTheSocketIsWhenItsPathWouldBeTooLong() throws IOException {
        var deep = base.resolve("d".repeat(100));
        Files.createDirectory(deep);
        try (var files = AgentFiles.open(deep, AgentWorld.SELF)) {
            var socket = files.socket();
            assertThat(socket.toString().length()).isLessThanOrEqualTo(107);
            Files.createFile(socket);
            files.announce(socket);
            var pointer = deep.resolve("pg-test-1/agent/socket-path");
            assertThat(Files.readString(pointer).strip()).isEqualTo(socket.toString());
            files.withdraw(socket);
            assertThat(pointer).doesNotExist();
            assertThat(socket.getParent()).doesNotExist();
        }
    }
}
