package io.matriarch.protocol.wal;

/**
 * One thing that a command would delete or overwrite. Plans and dry runs list these.
 *
 * @param what names the object, such as {@code database shop (OID 16384)}; it never contains a secret
 */
public record Destruction(Kind kind, String what) {

    /** The sorts of things that can be destroyed. */
    public enum Kind {
        WAL,
        DATA_DIRECTORY,
        DATABASE,
        ROLE,
        SCHEMA,
        EXTENSION,
        PASSWORD,
        SLOT,
        BACKUP,
        SETTING,
        FILE,
        ETCD_MEMBER
    }
}
