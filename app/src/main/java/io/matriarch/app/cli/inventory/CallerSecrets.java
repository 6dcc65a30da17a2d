package io.matriarch.app.cli.inventory;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.yaml.AnsibleVault;
import io.matriarch.orchestrator.yaml.SecretReference;
import io.matriarch.orchestrator.yaml.SecretSource;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads an inventory with the secrets that it refers to: from this process's environment and files, and from Ansible Vault. */
public final class CallerSecrets implements SecretSource {

    private static final int LARGEST_FILE_BYTES = 64 << 10;

    private final Path inventory;
    private final VaultOptions vault;
    private final Map<String, String> environment;
    private final SortedMap<String, Secret> resolved = new TreeMap<>();
    private @Nullable List<Secret> vaultPasswords;
    private boolean incomplete;

    public CallerSecrets(Path inventory, VaultOptions vault, Map<String, String> environment) {
        this.inventory = inventory;
        this.vault = vault;
        this.environment = environment;
    }

    /** The inventory's text, decrypted if the whole file is in a vault. */
    public String inventoryText() {
        try {
            return decryptedIfNeeded(InventoryFile.read(inventory));
        } catch (Unavailable unavailable) {
            throw CliFailure.failed("%s: %s".formatted(inventory, unavailable.getMessage()));
        }
    }

    /**
     * The secrets that the server needs for {@code text}, and no others.
     *
     * @throws CliFailure with every error of the inventory, if one of them is unavailable
     */
    public SortedMap<String, Secret> neededBy(String text, Map<String, String> files) {
        // Most inventories refer to none, and parsing a large one takes seconds.
        if ((text.contains("!vault") || text.contains("lookup("))
                && InventoryParser.parse(inventory.toString(), text, files, this)
                        instanceof InventoryReading.Refused(var errors)
                && incomplete) {
            // The server resolves the host names.
            throw invalid(errors.stream()
                    .filter(error -> !error.rule().endsWith(HostLookup.UNRESOLVED))
                    .toList());
        }
        return resolved;
    }

    public static CliFailure invalid(List<InventoryError> errors) {
        return CliFailure.failed(errors.stream()
                .map(InventoryError::sentence)
                .collect(Collectors.joining("\n  ", "the inventory is invalid:\n  ", "")));
    }

    @Override
    public Secret resolve(SecretReference reference) throws Unavailable {
        var secret = resolved.get(reference.text());
        if (secret == null) {
            try {
                secret = new Secret(valueOf(reference));
            } catch (Unavailable unavailable) {
                incomplete = true;
                throw unavailable;
            }
            resolved.put(reference.text(), secret);
        }
        return secret;
    }

    private String valueOf(SecretReference reference) throws Unavailable {
        return switch (reference) {
            case SecretReference.Vault(var text) -> decrypted(text);
            case SecretReference.Variable(var _, var name) ->
                notEmpty(
                        environment.getOrDefault(name, ""),
                        "the environment variable %s is not set, or empty".formatted(name));
            case SecretReference.File(var _, var name) ->
                notEmpty(decryptedIfNeeded(read(name)).stripTrailing(), "the file %s is empty".formatted(name));
        };
    }

    private static String notEmpty(String value, String otherwise) throws Unavailable {
        if (value.isEmpty()) {
            throw new Unavailable(otherwise);
        }
        return value;
    }

    /** A relative name is looked for as Ansible does: in {@code files/} beside the inventory, then beside it. */
    private String read(String name) throws Unavailable {
        try {
            var path = withHome(name, environment);
            var inFiles = inventory.resolveSibling("files").resolve(path);
            var file = Files.exists(inFiles) ? inFiles : inventory.resolveSibling(path);
            if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
                throw new Unavailable("%s is not found, or not a readable file".formatted(file));
            }
            if (Files.size(file) > LARGEST_FILE_BYTES) {
                throw new Unavailable("%s is larger than %d bytes".formatted(file, LARGEST_FILE_BYTES));
            }
            return utf8(Files.readAllBytes(file));
        } catch (IOException | InvalidPathException failed) {
            throw new Unavailable("cannot read %s: %s".formatted(name, failed.getMessage()));
        }
    }

    static Path withHome(String name, Map<String, String> environment) {
        return Path.of(
                name.startsWith("~/")
                        ? environment.getOrDefault("HOME", System.getProperty("user.home")) + name.substring(1)
                        : name);
    }

    private String decryptedIfNeeded(String text) throws Unavailable {
        return AnsibleVault.isEncrypted(text) ? decrypted(text) : text;
    }

    private String decrypted(String text) throws Unavailable {
        if (vaultPasswords == null) {
            vaultPasswords = vault.passwords(environment);
        }
        return utf8(AnsibleVault.decrypt(text, vaultPasswords));
    }

    private static String utf8(byte[] bytes) throws Unavailable {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException binary) {
            throw new Unavailable("the secret is not valid UTF-8 text");
        }
    }
}
