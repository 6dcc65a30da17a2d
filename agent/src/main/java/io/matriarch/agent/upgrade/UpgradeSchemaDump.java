package io.matriarch.agent.upgrade;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.system.ShortLines;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** A script that pg_dump or pg_dumpall writes for a rehearsal. It can have any size and encoding. */
record UpgradeSchemaDump(Path file) {

    private static final String CREATE_SUPERUSER = "\nCREATE ROLE " + Configuration.SUPERUSER + ";\n";
    private static final Pattern HEADING = Pattern.compile("-- Name: (.*); Type: ([A-Z ]+); Schema: (.*); Owner: .*");
    private static final int HEADING_CHARACTERS = 1_000;

    /** initdb has created that role, so its statement is turned into a comment. */
    void skipSuperuser() throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(file));
                var out = new RandomAccessFile(file.toFile(), "rw")) {
            var position = 0L;
            var matched = 0;
            for (var next = in.read(); next >= 0; next = in.read()) {
                position++;
                if (next != CREATE_SUPERUSER.charAt(matched)) {
                    matched = next == '\n' ? 1 : 0;
                } else if (++matched == CREATE_SUPERUSER.length()) {
                    out.seek(position - matched + 1);
                    out.writeBytes("--");
                    return;
                }
            }
        }
    }

    /** The object whose statement psql has failed on, such as "VIEW public.sessions". */
    Optional<String> objectIn(String psqlError) throws IOException {
        var place = Pattern.compile(Pattern.quote(file.getFileName() + ":") + "(\\d{1,18}): ERROR")
                .matcher(psqlError);
        if (!place.find()) {
            return Optional.empty();
        }
        try (var reader = ShortLines.of(Files.newInputStream(file), HEADING_CHARACTERS)) {
            return reader.lines()
                    .limit(Long.parseLong(place.group(1)))
                    .flatMap(line -> HEADING.matcher(line).results())
                    .reduce((_, later) -> later)
                    .map(heading -> heading.group(2) + " "
                            + (heading.group(3).equals("-") ? "" : heading.group(3) + ".") + heading.group(1));
        }
    }
}
