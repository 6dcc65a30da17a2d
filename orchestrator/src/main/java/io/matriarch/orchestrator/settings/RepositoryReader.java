package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BundleSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One repository of {@code pgbackrest_repo}. Its options are pgBackRest's, less {@code repo-} and with underscores. */
public final class RepositoryReader {

    private static final List<String> OF_BUCKET =
            List.of("s3_endpoint", "s3_region", "s3_bucket", "s3_key", "s3_key_secret");

    /** Further options that an {@link S3Spec} holds or implies. */
    private static final List<String> ALSO_OF_BUCKET =
            List.of("s3_key_type", "s3_uri_style", "storage_port", "storage_ca_file", "storage_verify_tls");

    public static final List<String> KNOWN = Stream.of(
                    List.of(
                            "type",
                            "path",
                            "mirror",
                            "block",
                            "bundle",
                            "bundle_limit",
                            "bundle_size",
                            "cipher_type",
                            "cipher_pass",
                            "retention_full_type",
                            "retention_full"),
                    PassedOptions.OF_REPOSITORY,
                    PassedOptions.SECRET,
                    PassedOptions.REFUSED_OF_REPOSITORY)
            .flatMap(List::stream)
            .toList();

    private static final Pattern SIZE = Pattern.compile("(\\d{1,15})([kmgt]?)(?:i?b)?");

    /** Powers of 1024. */
    private static final List<String> UNITS = List.of("", "k", "m", "g", "t");

    /** pgBackRest's limit. */
    private static final long MOST_BYTES = 1L << 50;

    private final TypedReader reader;
    private final RecordFields options;

    private RepositoryReader(TypedReader reader, RecordFields options) {
        this.reader = reader;
        this.options = options;
    }

    /** Empty if the repository is invalid; the findings have the reason. */
    static Optional<DeclaredBackups> read(TypedReader reader, Value at) {
        return RecordFields.ofOptions(reader, at, "pgbackrest_repo", KNOWN)
                .flatMap(options -> new RepositoryReader(reader, options).read());
    }

    private Optional<DeclaredBackups> read() {
        PassedOptions.REFUSED_OF_REPOSITORY.forEach(name -> options.get(name)
                .ifPresent(at ->
                        reader.refuse(at, name + " is not supported: Matriarch manages how a repository is reached")));
        var type = word(
                        "type",
                        "posix (a directory on each host), cifs, s3, azure, gcs or sftp",
                        "posix|cifs|s3|azure|gcs|sftp")
                .orElse("posix");
        var required = required(type);
        var missing = required.stream()
                .filter(option -> options.given(option).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            return reader.refuse(
                    options.value(), "a repository of type %s requires %s".formatted(type, String.join(", ", missing)));
        }
        var declared = required.equals(OF_BUCKET)
                ? bucket().map(bucket -> repository(Optional.of(bucket), secret("s3_key_secret")))
                : Optional.of(repository(Optional.empty(), Optional.empty()));
        return declared.map(some -> withPassedOptions(some, type));
    }

    private List<String> required(String type) {
        return switch (type) {
            case "s3" ->
                needsKey("s3_key_type", "shared|auto|web-id")
                        ? OF_BUCKET
                        : List.of("s3_endpoint", "s3_region", "s3_bucket");
            case "azure" ->
                needsKey("azure_key_type", "shared|sas|auto")
                        ? List.of("azure_account", "azure_container", "azure_key")
                        : List.of("azure_account", "azure_container");
            case "gcs" ->
                needsKey("gcs_key_type", "service|token|auto")
                        ? List.of("gcs_bucket", "gcs_key")
                        : List.of("gcs_bucket");
            case "sftp" -> List.of("sftp_host", "sftp_host_user", "sftp_private_key_file", "path");
            case "cifs" -> List.of("path");
            default -> List.of();
        };
    }

    private boolean needsKey(String option, String choices) {
        return word(option, "one of " + choices.replace("|", ", "), choices)
                .filter(List.of("auto", "web-id")::contains)
                .isEmpty();
    }

    private DeclaredBackups withPassedOptions(DeclaredBackups declared, String type) {
        var hasBucket = declared.spec().s3().isPresent();
        Predicate<String> isPassed = name ->
                isOfType(name, type) && !(hasBucket && (OF_BUCKET.contains(name) || ALSO_OF_BUCKET.contains(name)));
        var passed = new PassedOptions(reader, options);
        var plain = passed.read(
                PassedOptions.OF_REPOSITORY.stream().filter(isPassed).toList());
        if (!hasBucket && !type.equals("posix")) {
            plain.put("type", type);
        }
        if (type.equals("sftp")) {
            plain.putIfAbsent("sftp-host-key-hash-type", "sha256");
        }
        if (options.flag("block", false) && declared.spec().bundles().isPresent()) {
            plain.put("block", "y");
        } else if (options.flag("block", false)) {
            reader.findings().adjusted(options.get("block").orElseThrow(), "block is ignored: it requires bundle");
        }
        options.get("mirror")
                .flatMap(reader::bool)
                .ifPresent(mirrors -> plain.put(BackrestOptions.MIRROR, mirrors ? "y" : "n"));
        var secrets = new TreeMap<String, Secret>();
        passed.read(PassedOptions.SECRET.stream().filter(isPassed).toList())
                .forEach((name, value) -> secrets.put(name, new Secret(value)));
        return declared.with(more -> more.withRepository(plain)).withSecrets(1, secrets);
    }

    /** pgBackRest ignores the options of another type. */
    private static boolean isOfType(String option, String type) {
        var group = option.replaceFirst("_.*", "");
        return switch (group) {
            case "s3", "azure", "gcs", "sftp" -> group.equals(type);
            case "storage" -> List.of("s3", "azure", "gcs").contains(type);
            default -> true;
        };
    }

    private DeclaredBackups repository(
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<S3Spec> bucket,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Secret> access) {
        var cipher = cipher();
        var retained = options.get("retention_full")
                .filter(at -> !BackupReader.isOff(at))
                .flatMap(at -> reader.integer(at, 1, 9999, "retention_full must be an integer from 1 to 9999, or off"))
                .map(Math::toIntExact);
        var spec = new BackupSpec(
                        word("path", "a directory, such as /pg/backup", "(/[A-Za-z0-9._@+-]{1,255}){1,32}/?"),
                        retained.orElse(Retention.UNLIMITED),
                        word("retention_full_type", "count or time", "count|time")
                                .filter(type -> type.equals("time") && retained.isPresent())
                                .isPresent())
                .with()
                .s3(bucket)
                .bundles(
                        options.flag("bundle", options.flag("block", false))
                                ? Optional.of(
                                        new BundleSpec(size("bundle_limit", 8L << 10), size("bundle_size", 1L << 20)))
                                : Optional.empty())
                .cipherRevision(cipher.map(_ -> 1))
                .build();
        return new DeclaredBackups(spec, new BackupSecrets(access, cipher));
    }

    private Optional<S3Spec> bucket() {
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

    /** A passphrase without {@code cipher_type} is an error, because the user would expect encryption. */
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

    /** The value of an option, if it matches the regular expression {@code shape}. */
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
