package io.matriarch.orchestrator.settings;

import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.SortedMap;

/** A cluster's settings as read from one host, with the plain text of its passwords, backup secrets and baselines. */
public record DeclaredSettings(
        ClusterSettings settings,
        SortedMap<RoleName, Secret> passwords,
        BackupSecrets backupSecrets,
        SortedMap<DatabaseName, Secret> baselines) {}
