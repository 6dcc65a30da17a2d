package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * RFC 9457 problem details.
 *
 * <p>Its media type is {@code application/problem+json}.
 *
 * @param type {@code urn:matriarch:problem:} followed by the code
 * @param status the HTTP status
 * @param detail human-readable explanation
 * @param instance request path
 * @param code stable, machine-readable error code
 * @param errors all validation errors in the input
 * @param condition with {@code not-ready}, a cause that can be waited out: {@code slots-not-ready} or {@code other-site-writable}
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9457">RFC 9457</a>
 */
@Schema("Problem")
@Withers
public record Problem(
        String type,
        String title,
        int status,
        String detail,
        String instance,
        String code,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Violation> errors,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> condition)
        implements ProblemBuilder.With {

    public Problem {
        errors = List.copyOf(errors);
    }

    /**
     * One validation error.
     *
     * @param file the inventory file, if the error is in one
     * @param line line number in the file, starting at 1
     * @param path location in the input
     * @param value the invalid value, if it may be shown
     * @param rule the rule that it breaks
     */
    @Schema("Violation")
    public record Violation(
            Optional<String> file,
            @Range(min = 1) Optional<Integer> line,
            String path,
            Optional<String> value,
            String rule) {

        /** The rule that is broken at {@code path}, for a value that need not or may not be shown. */
        public static Violation of(String path, String rule) {
            return new Violation(Optional.empty(), Optional.empty(), path, Optional.empty(), rule);
        }

        /** The rule that {@code value} breaks at {@code path}. */
        public static Violation of(String path, String value, String rule) {
            return new Violation(Optional.empty(), Optional.empty(), path, Optional.of(SafeText.of(value)), rule);
        }
    }
}
