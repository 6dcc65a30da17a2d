package io.matriarch.inventory;

import io.matriarch.protocol.agent.BackupSecrets;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.protocol.spec.BundleSpec;
import io.matriarch.protocol.spec.S3Spec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One repository of {@code pgbackrest_repo}. Its options are pgBackRest's, less {@code repo-} and with underscores. */
final class RepositoryReader {

    private static final List<String> OF_BUCKET =
            List.of("s3_endpoint", "s3_region", "s3_bucket", "s3_key", "s3_key_secret");

    private static final List<String> ACTED_ON = Stream.concat(
                    OF_BUCKET.stream(),
                    Stream.of(
                            "type",
                            "path",
                            "s3_uri_style",
                            "storage_port",
                            "storage_ca_file",
                            "storage_verify_tls",
                            "block",
                            "bundle",
                            "bundle_limit",
                            "bundle_size",
                            "cipher_type",
                            "cipher_pass",
                            "retention_full_type",
                            "retention_full"))
            .toList();

    private static final List<String> LATER = List.of(
            "hardlink",
            "retention_archive",
            "retention_archive_type",
            "retention_diff",
            "retention_history",
            "s3_key_type",
            "s3_kms_key_id",
            "s3_role",
            "s3_sse_customer_key",
            "s3_token",
            "storage_ca_path",
            "storage_host");

    private static final List<String> LATER_TYPES = List.of("azure", "cifs", "gcs", "sftp");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,15})([kmgt]?)(?:i?b)?");

    /** Each 1024 of the one before. */
    private static final List<String> UNITS = List.of("", "k", "m", "g", "t");

    /** As pgBackRest has it. */
    private static final long MOST_BYTES = 1L << 50;

    private final TypedReader reader;
    private final RecordFields options;

    private RepositoryReader(TypedReader reader, RecordFields options) {
        this.reader = reader;
        this.options = options;
    }

    /** Empty where none can be used, which the findings say. */
    static Optional<DeclaredBackups> read(TypedReader reader, Value at) {
        return RecordFields.ofNamed(reader, at, "pgbackrest_repo", ACTED_ON, LATER)
                .flatMap(options -> new RepositoryReader(reader, options).read());
    }

    private Optional<DeclaredBackups> read() {
        var type = word("type", "posix (a directory on each host) or s3", "[a-z0-9]+")
                .orElse("posix");
        return switch (type) {
            case "posix" -> Optional.of(repository(Optional.empty(), Optional.empty()));
            case "s3" -> bucket().map(bucket -> repository(Optional.of(bucket), secret("s3_key_secret")));
            default -> {
                var at = options.get("type").orElseThrow();
                if (LATER_TYPES.contains(type)) {
                    reader.findings()
                            .adjusted(
                                    at,
                                    "repository type %s is not supported in this version; no backups are taken"
                                            .formatted(type));
                    yield Optional.empty();
                }
                yield reader.refuse(at, "type must be posix (a directory on each host) or s3");
            }
        };
    }

    private DeclaredBackups repository(
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<S3Spec> bucket,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Secret> access) {
        options.get("block")
                .filter(_ -> options.flag("block", false))
                .ifPresent(
                        at -> reader.findings()
                                .adjusted(
                                        at,
                                        "block is ignored: pgBackRest 2.45 (Debian 12) does not support block incremental backups"));
        var cipher = cipher();
        var spec = new BackupSpec(
                word("path", "a directory, such as /pg/backup", "(/[A-Za-z0-9._@+-]{1,255}){1,32}/?"),
                options.get("retention_full")
                        .flatMap(at -> reader.integer(at, 1, 9999, "retention_full must be an integer from 1 to 9999"))
                        .map(Math::toIntExact)
                        .orElse(BackupSpec.LOCAL.retainedFull()),
                word("retention_full_type", "count or time", "count|time")
                        .filter("time"::equals)
                        .isPresent(),
                Optional.empty(),
                bucket,
                options.flag("bundle", false)
                        ? Optional.of(new BundleSpec(size("bundle_limit", 8L << 10), size("bundle_size", 1L << 20)))
                        : Optional.empty(),
                cipher.map(_ -> 1),
                Optional.empty());
        return new DeclaredBackups(spec, new BackupSecrets(access, cipher));
    }

    private Optional<S3Spec> bucket() {
        var missing = OF_BUCKET.stream()
                .filter(option -> options.get(option).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            return reader.refuse(
                    options.value(), "a repository of type s3 requires %s".formatted(String.join(", ", missing)));
        }
        var endpoint = word(
                "s3_endpoint",
                "a host name, such as sss.pigsty; set the port with storage_port",
                "[A-Za-z0-9._-]{1,253}");
        var region = word("s3_region", "a region name, such as us-east-1", "[A-Za-z0-9._-]{1,64}");
        var bucket = word("s3_bucket", "a bucket name, such as pgsql", "[A-Za-z0-9][A-Za-z0-9._-]{2,62}");
        var key = word("s3_key", "an access key ID, without spaces", "[!-~]{1,128}", reader::secret);
        var inPath = word("s3_uri_style", "host or path", "host|path").filter("path"::equals);
        return endpoint.isEmpty() || region.isEmpty() || bucket.isEmpty() || key.isEmpty()
                ? Optional.empty()
                : Optional.of(new S3Spec(
                        endpoint.get(),
                        options.get("storage_port").flatMap(reader::port),
                        region.get(),
                        bucket.get(),
                        inPath.isPresent(),
                        key.get(),
                        1,
                        word(
                                "storage_ca_file",
                                "a file on the database hosts, such as /etc/pki/ca.crt",
                                "(/[A-Za-z0-9._@+-]{1,255}){1,32}"),
                        options.flag("storage_verify_tls", true)));
    }

    /** Who declares a passphrase thinks that it is used. */
    private Optional<Secret> cipher() {
        var type =
                word("cipher_type", "none or aes-256-cbc", "none|aes-256-cbc").filter(word -> !word.equals("none"));
        var passphrase = secret("cipher_pass");
        if (type.isPresent() && options.get("cipher_pass").isEmpty()) {
            return reader.refuse(
                    options.get("cipher_type").orElseThrow(), "cipher_type aes-256-cbc requires cipher_pass");
        }
        if (passphrase.isPresent() && options.get("cipher_type").isEmpty()) {
            return reader.refuse(
                    options.get("cipher_pass").orElseThrow(), "cipher_pass requires cipher_type (none or aes-256-cbc)");
        }
        return passphrase.filter(_ -> type.isPresent());
    }

    private Optional<Secret> secret(String option) {
        return word(
                        option,
                        "1 to 1024 characters on one line, without leading or trailing spaces",
                        "\\S(?:.{0,1022}\\S)?",
                        reader::secret)
                .map(Secret::new);
    }

    private Optional<Long> size(String option, long least) {
        var rule = "%s must be a size of at least %d bytes, such as 20MiB".formatted(option, least);
        return options.get(option)
                .flatMap(at -> reader.text(at, rule)
                        .flatMap(RepositoryReader::bytes)
                        .filter(bytes -> bytes >= least)
                        .or(() -> reader.refuse(at, rule)));
    }

    private static Optional<Long> bytes(String text) {
        var match = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!match.matches()) {
            return Optional.empty();
        }
        var number = Long.parseLong(match.group(1));
        var shift = 10 * UNITS.indexOf(match.group(2));
        return number <= MOST_BYTES >> shift ? Optional.of(number << shift) : Optional.empty();
    }

    /** The text of an option that looks like that. */
    private Optional<String> word(String option, String what, String shape) {
        return word(option, what, shape, reader::text);
    }

    private Optional<String> word(
            String option, String what, String shape, BiFunction<Value, String, Optional<String>> read) {
        var rule = "%s must be %s".formatted(option, what);
        return options.get(option)
                .flatMap(at ->
                        read.apply(at, rule).filter(text -> text.matches(shape)).or(() -> reader.refuse(at, rule)));
    }
}
