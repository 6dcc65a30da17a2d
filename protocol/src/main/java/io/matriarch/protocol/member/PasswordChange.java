package io.matriarch.protocol.member;

import io.matriarch.protocol.postgres.Secret;
import java.util.List;

/**
 * What an agent is told of the rotation of system passwords.
 *
 * @param mark to be reported in {@code DatabaseObjectsReport.passwords}
 * @param otherReplicationPasswords to be tried in turn if an upstream rejects the current one: the next one, and the previous one
 */
public record PasswordChange(String mark, List<Secret> otherReplicationPasswords) {

    public PasswordChange {
        otherReplicationPasswords = List.copyOf(otherReplicationPasswords);
    }
}
