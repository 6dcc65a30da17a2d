package io.matriarch.protocol.upgrade;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;

/**
 * What pg_upgrade has made on the primary.
 *
 * @param system the new system identifier
 * @param checkpoint the shutdown checkpoint of the old version, which a standby must have as its latest
 * @param archiveBytes the size of the archive of new files
 * @param archiveSha256 its digest, in hexadecimal
 */
public record UpgradedData(SystemIdentifier system, Lsn checkpoint, long archiveBytes, String archiveSha256) {}
