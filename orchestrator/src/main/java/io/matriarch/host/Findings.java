package io.matriarch.host;

import java.util.Locale;
import java.util.Optional;

/** Builds a {@link Finding} and its message. */
final class Findings {

    private Findings() {}

    static Finding ok(String subject, String check, String message) {
        return new Finding(Finding.Severity.OK, subject, check, message, Optional.empty());
    }

    static Finding warning(String subject, String check, String message, String remedy) {
        return new Finding(Finding.Severity.WARNING, subject, check, message, Optional.of(remedy));
    }

    static Finding error(String subject, String check, String message, String remedy) {
        return new Finding(Finding.Severity.ERROR, subject, check, message, Optional.of(remedy));
    }

    static Finding atMostWarning(Finding finding) {
        return finding.severity() == Finding.Severity.ERROR
                ? new Finding(
                        Finding.Severity.WARNING,
                        finding.subject(),
                        finding.check(),
                        finding.message(),
                        finding.remedy())
                : finding;
    }

    static String size(long bytes) {
        return bytes < 1L << 30
                ? (bytes >> 20) + " MiB"
                : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1L << 30));
    }
}
