package io.matriarch.orchestrator.survey;

import java.util.List;
import java.util.Optional;

/**
 * The result of one check.
 *
 * @param subject {@code orchestrator}, {@code etcd}, a host's address or a cluster's name
 * @param check a stable name, such as {@code ports}
 * @param remedy present for every warning and error
 */
public record Finding(Severity severity, String subject, String check, String message, Optional<String> remedy) {

    /** An error keeps a cluster from working as declared; a warning does not. */
    public enum Severity {
        OK,
        WARNING,
        ERROR
    }

    public static boolean anyError(List<Finding> findings) {
        return findings.stream().anyMatch(finding -> finding.severity() == Severity.ERROR);
    }
}
