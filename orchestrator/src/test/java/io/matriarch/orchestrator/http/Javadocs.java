package io.matriarch.orchestrator.http;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.LinkTree;
import com.sun.source.doctree.LiteralTree;
import com.sun.source.doctree.ParamTree;
import com.sun.source.doctree.StartElementTree;
import com.sun.source.doctree.TextTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** The Javadoc of the API's types as Markdown, parsed from their source files. */
final class Javadocs {

    private static final List<Path> ROOTS = List.of(Path.of("src/main/java"), Path.of("../protocol/src/main/java"));

    /**
     * @param description the first paragraph; later ones are for developers
     * @param components each {@code @param} as a sentence
     */
    record Prose(String description, Map<String, String> components) {
        static final Prose NONE = new Prose("", Map.of());
    }

    /** By binary class name. */
    private final Map<String, Prose> known = new HashMap<>();

    Prose of(Class<?> type) {
        if (!known.containsKey(type.getName())) {
            parse(type.getNestHost());
        }
        return known.getOrDefault(type.getName(), Prose.NONE);
    }

    private void parse(Class<?> topLevel) {
        var source = ROOTS.stream()
                .map(root -> root.resolve(topLevel.getName().replace('.', '/') + ".java"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("the source of %s is not in %s".formatted(topLevel, ROOTS)));
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
            var task = (JavacTask) compiler.getTask(null, files, null, null, null, files.getJavaFileObjects(source));
            for (var unit : task.parse()) {
                new Types(DocTrees.instance(task)).scan(new TreePath(unit), topLevel.getPackageName() + ".");
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private final class Types extends TreePathScanner<Void, String> {

        private final DocTrees trees;

        Types(DocTrees trees) {
            this.trees = trees;
        }

        @Override
        public Void visitClass(ClassTree type, String prefix) {
            var comment = trees.getDocCommentTree(getCurrentPath());
            known.put(prefix + type.getSimpleName(), comment == null ? Prose.NONE : prose(comment));
            return super.visitClass(type, prefix + type.getSimpleName() + "$");
        }
    }

    private static Prose prose(DocCommentTree comment) {
        var components = new HashMap<String, String>();
        for (var tag : comment.getBlockTags()) {
            if (tag instanceof ParamTree param) {
                components.put(param.getName().toString(), sentence(firstParagraph(param.getDescription())));
            }
        }
        return new Prose(firstParagraph(comment.getFullBody()), components);
    }

    private static String firstParagraph(List<? extends DocTree> parts) {
        return parts.stream()
                .takeWhile(part ->
                        !(part instanceof StartElementTree tag && tag.getName().contentEquals("p")))
                .map(part -> switch (part) {
                    case TextTree text -> text.getBody();
                    case LiteralTree code -> "`" + code.getBody().getBody().strip() + "`";
                    case LinkTree link -> "`" + link.getReference() + "`";
                    default -> part.toString();
                })
                .collect(Collectors.joining())
                .replaceAll("\\s+", " ")
                .strip();
    }

    /** A first word such as pgBackRest or repo1 keeps its case. */
    private static String sentence(String phrase) {
        var text = phrase.matches("[a-z]+([ ,;:'-].*)?")
                ? Character.toUpperCase(phrase.charAt(0)) + phrase.substring(1)
                : phrase;
        return text.endsWith(".") ? text : text + ".";
    }
}
