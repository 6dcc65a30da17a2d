package io.matriarch.agent.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The mount points of this host. */
public final class MountPoints {

    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private MountPoints() {}

    /** All mount points, including bind mounts. */
    public static List<Path> all() throws IOException {
        var points = new ArrayList<Path>();
        for (var line :
                ServerFiles.text(Path.of("/proc/self/mountinfo")).lines().toList()) {
            try {
                points.add(Path.of(ESCAPE.matcher(line.split(" ", -1)[4])
                        .replaceAll(octal ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))))));
            } catch (InvalidPathException unencodable) {
                // No path that the agent can open lies below it.
            }
        }
        return points;
    }

    /** Also a bind mount, which has the device of its parent, and a btrfs subvolume, which is no mount. */
    public static boolean isMountPoint(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        var real = directory.toRealPath();
        return all().contains(real)
                || !Files.getAttribute(real, "unix:dev").equals(Files.getAttribute(real.resolve(".."), "unix:dev"));
    }
}
