package io.matriarch.protocol.backup;

import java.util.Optional;

/**
 * Small files are stored in bundles, which saves requests to an object store. Absent sizes are pgBackRest's defaults.
 *
 * @param limitBytes the largest file that is bundled
 * @param sizeBytes the size of a bundle
 */
public record BundleSpec(Optional<Long> limitBytes, Optional<Long> sizeBytes) {}
