package io.matriarch.protocol.backup;

import java.util.Optional;

/**
 * An existing bucket of an S3-compatible object store such as MinIO, which all instances reach over HTTPS. The secret
 * key is in the secret store, and {@code secretRevision} counts how often it was changed.
 *
 * @param endpoint its host name
 * @param port 443 when absent
 * @param bucketInPath whether a request names the bucket in its path; else it is in the host's name
 * @param accessKey the access key ID
 * @param authorities a file on each node with the CA certificates for the endpoint; the system's if absent
 * @param verified whether its certificate is verified
 */
public record S3Spec(
        String endpoint,
        Optional<Integer> port,
        String region,
        String bucket,
        boolean bucketInPath,
        String accessKey,
        int secretRevision,
        Optional<String> authorities,
        boolean verified) {

    S3Spec withSecretRevision(int revision) {
        return new S3Spec(endpoint, port, region, bucket, bucketInPath, accessKey, revision, authorities, verified);
    }
}
