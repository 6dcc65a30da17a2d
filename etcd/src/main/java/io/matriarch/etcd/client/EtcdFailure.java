package io.matriarch.etcd.client;

/** etcd has refused a request, or its outcome is unknown. */
public final class EtcdFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    public EtcdFailure(String message) {
        super(message);
    }
}
