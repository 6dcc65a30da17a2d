package io.matriarch.http.wire;

import java.util.List;
import java.util.Optional;

/**
 * The plan of an adoption or a release.
 *
 * @param members a line for each
 * @param notes what behaves differently afterwards
 * @param answer absent in a dry run
 */
public record HandoverBody(
        String cluster,
        boolean dryRun,
        List<String> members,
        List<String> steps,
        List<String> notes,
        Optional<AnswerBody> answer) {}
