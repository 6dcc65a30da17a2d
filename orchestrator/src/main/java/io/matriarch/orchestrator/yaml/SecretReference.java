package io.matriarch.orchestrator.yaml;

import io.matriarch.orchestrator.yaml.YamlNode.Kind;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import java.util.Optional;
import java.util.regex.Pattern;

/** An inventory value that stands for a secret, in one of Ansible's forms. */
public sealed interface SecretReference {

    /** The value as it is in the inventory. */
    String text();

    /** A value with the tag {@code !vault}. */
    record Vault(String text) implements SecretReference {}

    /** Ansible's {@code env} lookup. */
    record Variable(String text, String name) implements SecretReference {}

    /** Ansible's {@code file} lookup. */
    record File(String text, String path) implements SecretReference {

        private static final Pattern LOOKUP = Pattern.compile(
                "\\{\\{\\s*+lookup\\(\\s*+(['\"])(?:ansible\\.builtin\\.)?(env|file)\\1\\s*+,\\s*+(['\"])([^'\"\\p{Cntrl}]{1,4096}+)\\3\\s*+\\)\\s*+}}");
    }

    /** Empty for a literal value, and for any other template. */
    static Optional<SecretReference> of(Scalar scalar) {
        if (scalar.kind() == Kind.ENCRYPTED) {
            return Optional.of(new Vault(scalar.text()));
        }
        var lookup = File.LOOKUP.matcher(scalar.text());
        if (scalar.literal() || !lookup.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                lookup.group(2).equals("env")
                        ? new Variable(scalar.text(), lookup.group(4))
                        : new File(scalar.text(), lookup.group(4)));
    }
}
