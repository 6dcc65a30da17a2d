package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.persistence.audit.AuditChain;
import io.matriarch.persistence.audit.AuditCheck;
import io.matriarch.persistence.backup.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description =
                "Check the hash chain of an exported file offline, or check the journal against a head kept earlier.",
        footer = {
            "",
            "Examples:",
            "  matriarch audit verify audit.jsonl",
            "  matriarch audit verify audit.jsonl --head \"$HEAD\"",
            "  matriarch audit verify --head \"$HEAD\"",
            "",
            "Only --head shows that a file was not cut short or rewritten as a whole. Exits with 1 if the check fails.",
            "JSON output is {records, head, verifiedRecords}; verifiedRecords counts those up to --head.",
            "Events that the journal lacks are named in a warning, and in JSON as gaps: [{cluster, first, last}]."
        })
final class AuditVerifyCommand extends JournalSubcommand {

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "Export to check (default: the journal).")
    private @Nullable Path file;

    @Option(
            names = "--head",
            paramLabel = "HASH",
            description = "A head that audit export has printed. All records up to it must be unchanged.")
    private @Nullable String head;

    @Mixin
    private final AuditSource source = new AuditSource();

    private OptionalLong headAt = OptionalLong.empty();
    private final AuditGaps gaps = new AuditGaps();

    AuditVerifyCommand(Shell shell) {
        super(shell);
    }

    @Override
    Result run(Progress progress) {
        requireUsage();
        var subject = file == null ? "the journal" : file.toString();
        var chain = read(subject, progress);
        var json = WireJson.lenient().createObjectNode().put("records", chain.records());
        var lines = new ArrayList<String>();
        if (head != null) {
            var verified = headAt.orElseThrow(() -> CliFailure.failed(
                    "%s: none of its %d records has the hash %s; records up to that head were changed or removed, or it is the head of another journal"
                            .formatted(subject, chain.records(), head)));
            json.put("verifiedRecords", verified);
            lines.add("%s: the %d records up to that head are unchanged; %d are newer"
                    .formatted(subject, verified, chain.records() - verified));
        }
        // The order of the newest events is not stored, so their head may change.
        if (file != null) {
            json.put("head", chain.head());
            lines.add("%s: the chain of %d records is intact".formatted(subject, chain.records()));
            lines.add("head " + chain.head());
        }
        for (var gap : gaps.gaps()) {
            json.withArray("gaps")
                    .addObject()
                    .put("cluster", gap.cluster())
                    .put("first", gap.first())
                    .put("last", gap.last());
            lines.add("warning: %s: %s".formatted(subject, gap.sentence()));
        }
        return new Result(lines, json);
    }

    private void requireUsage() {
        if (file == null && head == null) {
            throw CliFailure.usage("name a FILE to check offline, or --head HASH to check the journal");
        }
        if (file != null && source.isDatabase()) {
            throw CliFailure.usage("FILE and --config cannot be used together");
        }
        if (head != null && !head.matches("[0-9a-fA-F]{64}")) {
            throw CliFailure.usage(
                    "--head '%s': expected the 64 hexadecimal digits that audit export has printed".formatted(head));
        }
    }

    private AuditChain read(String subject, Progress progress) {
        var wanted = head == null ? "" : head.toLowerCase(Locale.ROOT);
        headAt = wanted.equals(AuditChain.EMPTY_HEAD) ? OptionalLong.of(0) : OptionalLong.empty();
        var check = new AuditCheck((chain, line) -> {
            gaps.add(line);
            if (chain.head().equals(wanted)) {
                headAt = OptionalLong.of(chain.records());
            }
            progress.at("records checked", chain.records(), 0);
        });
        try {
            if (file == null) {
                source.writeTo(check, false, this);
            } else if (Files.isReadable(file) && !Files.isDirectory(file)) {
                Files.copy(file, check);
            } else {
                throw CliFailure.failed(file + ": not found, or not a readable file");
            }
            return check.finish();
        } catch (IOException failed) {
            throw CliFailure.failed("%s: %s".formatted(subject, failed.getMessage()));
        }
    }
}
