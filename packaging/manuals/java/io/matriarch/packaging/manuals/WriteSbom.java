package io.matriarch.packaging.manuals;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Completes Maven's CycloneDX document, which knows only libraries, with the two jars and the two Java runtimes of a package. It runs on the
 * packaged runtime; the one for database hosts is linked from the same JDK.
 */
public final class WriteSbom {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String JAR = "lib/matriarch.jar";
    private static final String SHIPPED = "io/matriarch/orchestrator/server/shipped/";
    private static final String CONSOLE = "io/matriarch/console/";
    private static final Pattern CONSOLE_LIBRARY = Pattern.compile("^== (\\S+) (\\S+) \\((.+)\\)$", Pattern.MULTILINE);

    private final ObjectNode bom;
    private final Path stage;

    private WriteSbom(ObjectNode bom, Path stage) {
        this.bom = bom;
        this.stage = stage;
    }

    /** Arguments: Maven's document, the top directory of the tarball, the package's version, and the file to write. */
    public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
        var writer = new WriteSbom((ObjectNode) JSON.readTree(Path.of(arguments[0]).toFile()), Path.of(arguments[1]));
        writer.complete(arguments[2]);
        JSON.writerWithDefaultPrettyPrinter().writeValue(Path.of(arguments[3]).toFile(), writer.bom);
    }

    private void complete(String version) throws IOException, NoSuchAlgorithmException {
        var product = (ObjectNode) bom.required("metadata").required("component");
        var module = product.required("bom-ref");
        bom.withArrayProperty("dependencies").removeIf(node -> node.path("ref").equals(module));
        product.retain("licenses").put("type", "application").put("bom-ref", "matriarch");
        product.put("name", "matriarch").put("version", version);
        product.put("description", "High-availability orchestrator for PostgreSQL");

        var jar = Files.readAllBytes(stage.resolve(JAR));
        hash(add("application", "matriarch.jar", version, JAR), jar);
        hash(add("application", "agent.jar", version, JAR + "!/" + SHIPPED + "agent.jar"), inJar(SHIPPED + "agent.jar"));
        runtime("java-runtime", "runtime").put("description", "Runs the orchestrator and the command line");
        hash(
                runtime("agent-java-runtime", JAR + "!/" + SHIPPED + "runtime.tar.gz").put("description", "Runs the agent on database hosts"),
                inJar(SHIPPED + "runtime.tar.gz"));

        dependsOn("matriarch", List.of("matriarch.jar", "java-runtime"));
        dependsOn("matriarch.jar", Stream.concat(Stream.of(module("app"), "agent.jar"), consoleLibraries().stream()).toList());
        dependsOn("agent.jar", List.of(module("agent"), "agent-java-runtime"));
        dependsOn("java-runtime", List.of());
        dependsOn("agent-java-runtime", List.of());
        bom.put("serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(JSON.writeValueAsBytes(bom)));
    }

    /** Adds the npm packages in the console's bundle, which its list of licences names, and returns their references. */
    private List<String> consoleLibraries() throws IOException {
        var references = new ArrayList<String>();
        var heading = CONSOLE_LIBRARY.matcher(new String(inJar(CONSOLE + "licences.txt"), StandardCharsets.UTF_8));
        while (heading.find()) {
            var purl = "pkg:npm/%s@%s".formatted(heading.group(1).replace("@", "%40"), heading.group(2));
            var component = add("library", purl, heading.group(2), JAR + "!/" + CONSOLE + "console.js");
            component.put("name", heading.group(1)).put("purl", purl);
            component.putArray("licenses").addObject().put("expression", heading.group(3));
            dependsOn(purl, List.of());
            references.add(purl);
        }
        return references;
    }

    private ObjectNode add(String type, String reference, String version, String location) {
        var component = bom.withArrayProperty("components").addObject();
        component.put("type", type).put("bom-ref", reference).put("name", reference).put("version", version);
        component.putObject("evidence").putArray("occurrences").addObject().put("location", location);
        return component;
    }

    /** Vulnerability databases list every build of OpenJDK under Oracle's CPE. */
    private ObjectNode runtime(String reference, String location) {
        var version = Runtime.version().toString();
        var component = add("platform", reference, version, location).put("name", "openjdk");
        component.put("publisher", System.getProperty("java.vendor"));
        component.put("purl", "pkg:generic/openjdk@" + URLEncoder.encode(version, StandardCharsets.UTF_8));
        component.put("cpe", "cpe:2.3:a:oracle:openjdk:%s:*:*:*:*:*:*:*".formatted(System.getProperty("java.version")));
        component.putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
        return component;
    }

    private static void hash(ObjectNode component, byte[] content) throws NoSuchAlgorithmException {
        var digest = MessageDigest.getInstance("SHA-256").digest(content);
        component.putArray("hashes").addObject().put("alg", "SHA-256").put("content", HexFormat.of().formatHex(digest));
    }

    private byte[] inJar(String name) throws IOException {
        try (var jar = new ZipFile(stage.resolve(JAR).toFile())) {
            var entry = jar.getEntry(name);
            if (entry == null) {
                throw new IOException("%s has no %s".formatted(JAR, name));
            }
            return jar.getInputStream(entry).readAllBytes();
        }
    }

    private String module(String name) {
        return bom.required("components")
                .valueStream()
                .map(component -> component.required("bom-ref").asText())
                .filter(reference -> reference.startsWith("pkg:maven/io.matriarch/" + name + "@"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Maven's document lacks the module " + name));
    }

    private void dependsOn(String reference, List<String> others) {
        var list = bom.withArrayProperty("dependencies").addObject().put("ref", reference).putArray("dependsOn");
        others.forEach(list::add);
    }
}
