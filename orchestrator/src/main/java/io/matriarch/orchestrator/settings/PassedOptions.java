package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.YamlNode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The options that reach pgBackRest as text, with underscores for its hyphens. Only known names pass: the value of an unknown one may be
 * a secret, which must not reach the journal.
 */
public record PassedOptions(TypedReader reader, RecordFields fields) {

    public static final List<String> OF_REPOSITORY = words("""
        azure_account azure_container azure_endpoint azure_key_type azure_uri_style block_age_map block_checksum_size_map
        block_size_map block_size_super block_size_super_full gcs_bucket gcs_endpoint gcs_key_type gcs_user_project hardlink
        retention_archive retention_archive_type retention_diff retention_history s3_bucket s3_endpoint s3_key s3_key_type
        s3_kms_key_id s3_region s3_requester_pays s3_role s3_service s3_sts_host s3_uri_style sftp_host sftp_host_fingerprint
        sftp_host_key_check_type sftp_host_key_hash_type sftp_host_port sftp_host_user sftp_known_host sftp_private_key_file
        sftp_public_key_file storage_ca_file storage_ca_path storage_host storage_port storage_tag storage_upload_chunk_size
        storage_verify_tls symlink""");

    public static final List<String> SECRET =
            words("azure_key gcs_key s3_key_secret s3_sse_customer_key s3_token sftp_private_key_passphrase");

    public static final List<String> REFUSED_OF_REPOSITORY = words("""
        host host_ca_file host_ca_path host_cert_file host_cmd host_config host_config_include_path host_config_path
        host_key_file host_port host_type host_user local s3_process_cmd target_time""");

    public static final List<String> GLOBAL = words("""
        archive_async archive_copy archive_missing_retry archive_push_batch_size archive_push_queue_max archive_timeout
        buffer_size compress_level compress_level_network compress_type db_timeout delta exclude expire_auto io_timeout
        job_retry job_retry_interval log_level_file log_subprocess manifest_save_threshold neutral_umask page_header_check
        priority protocol_timeout resume sck_block sck_keep_alive start_fast tcp_keep_alive_count tcp_keep_alive_idle
        tcp_keep_alive_interval tls_cipher_12 tls_cipher_13""");

    /** The global options that Matriarch sets or depends on. */
    static final Pattern OWNED = Pattern.compile("""
        (repo|pg)\\d*(_.*)? | (tls_server|config|cmd|link|tablespace_map|target).* | (lock|log|spool)_path
        | log_level_(console|stderr) | log_timestamp | archive_(check|header_check|mode|mode_check|get_queue_max)
        | annotation | backup_standby | checksum_page | db_(include|exclude) | process_max | recovery_option | stanza | type
        """, Pattern.COMMENTS);

    private static final List<String> FLAGS = words("""
        archive_async archive_copy archive_missing_retry delta expire_auto hardlink log_subprocess neutral_umask
        page_header_check resume s3_requester_pays sck_block sck_keep_alive start_fast storage_verify_tls symlink""");

    private static final List<String> REPEATABLE =
            words("block_age_map block_checksum_size_map block_size_map exclude sftp_known_host storage_tag");

    /** Names of accounts, which are often kept in a vault with their keys. */
    private static final List<String> ACCOUNTS = List.of("azure_account", "s3_key");

    private static final int MOST_VALUES = 32;
    private static final Pattern LINE = Pattern.compile("(?! )\\P{Cc}{1,4096}(?<! )");

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+"));
    }

    /** Those of {@code names} that are declared, under pgBackRest's names. */
    SortedMap<String, String> read(List<String> names) {
        var values = new TreeMap<String, String>();
        for (var name : names) {
            fields.given(name)
                    .flatMap(at -> value(name, at))
                    .ifPresent(value -> values.put(name.replace('_', '-'), value));
        }
        return values;
    }

    private Optional<String> value(String name, Value at) {
        if (FLAGS.contains(name)) {
            return reader.bool(at).map(on -> on ? "y" : "n");
        }
        if (REPEATABLE.contains(name) && at.node() instanceof YamlNode.Sequence) {
            var rule = "%s must have 1 to %d values".formatted(name, MOST_VALUES);
            var items = reader.list(at, rule);
            return items.isEmpty() || items.size() > MOST_VALUES
                    ? reader.refuse(at, rule)
                    : Optional.of(items.stream()
                            .flatMap(item -> line(name, item).stream())
                            .collect(Collectors.joining("\n")));
        }
        return line(name, at);
    }

    private Optional<String> line(String name, Value at) {
        var rule = name + " must be 1 to 4096 characters on one line, without leading or trailing spaces";
        var text = SECRET.contains(name) || ACCOUNTS.contains(name) ? reader.secret(at, rule) : reader.text(at, rule);
        return text.filter(LINE.asMatchPredicate()).or(() -> reader.refuse(at, rule));
    }
}
