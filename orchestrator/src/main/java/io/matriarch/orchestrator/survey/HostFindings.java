package io.matriarch.orchestrator.survey;

import java.util.Locale;
import java.util.Optional;

/** Builds a {@link Finding} and its message. */
public final class HostFindings {

    private HostFindings() {}

    public static Finding ok(String subject, String check, String message) {
        return new Finding(Finding.Severity.OK, subject, check, message, Optional.empty());
    }

    public static Finding warning(String subject, String check, String message, String remedy) {
        return new Finding(Finding.Severity.WARNING, subject, check, message, Optional.of(remedy));
    }

    public static Finding error(String subject, String check, String message, String remedy) {
        return new Finding(Finding.Severity.ERROR, subject, check, message, Optional.of(remedy));
    }

    public static Finding atMostWarning(Finding finding) {
        return finding.severity() == Finding.Severity.ERROR
                ? new Finding(
                        Finding.Severity.WARNING,
                        finding.subject(),
                        finding.check(),
                        finding.message(),
                        finding.remedy())
                : finding;
    }

    public static String size(long bytes) {
        return bytes < 1L << 30
                ? (bytes >> 20) + " MiB"
                : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1L << 30));
    }
}
