package io.matriarch.lease;

import io.matriarch.protocol.agent.EtcdAccess;

/** By what etcd lets this process in now. A certificate that is renewed in time is taken for the next connection; nothing has to be restarted. */
public final class EtcdAdmission {

    private volatile EtcdAccess access;

    public EtcdAdmission(EtcdAccess access) {
        this.access = access;
    }

    /** From now on by that. */
    public void renew(EtcdAccess next) {
        access = next;
    }

    EtcdAccess access() {
        return access;
    }
}
