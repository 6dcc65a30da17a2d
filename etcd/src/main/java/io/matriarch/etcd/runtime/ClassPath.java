package io.matriarch.etcd.runtime;

import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;

/** Where a class comes from. Its code source does not tell: from an AOT cache, that is the jar's path on the build machine, or null. */
public final class ClassPath {

    private ClassPath() {}

    /** The jar or the directory. */
    public static Path entryOf(Class<?> type) {
        var name = "/" + type.getName().replace('.', '/') + ".class";
        var url = Objects.requireNonNull(type.getResource(name)).toString();
        var root = url.substring(0, url.lastIndexOf(name));
        return Path.of(URI.create(root.replaceFirst("^jar:(.*)!$", "$1")));
    }
}
