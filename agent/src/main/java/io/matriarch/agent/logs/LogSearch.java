package io.matriarch.agent.logs;

import io.matriarch.agent.logs.LogFormat.Message;
import io.matriarch.agent.system.Redaction;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import io.matriarch.protocol.logs.LogQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** One run of a query: which messages it selects, its limits, and what it had to leave out. */
final class LogSearch {

    /** A query may wait for one other, and for a login, within the orchestrator's timeout. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

    static final int MOST_CHARS_OF_AN_ENTRY = 32 << 10;

    /** JSON needs up to six bytes for one, and an answer may have 8 MiB. */
    static final int MOST_CHARS = 1 << 20;

    /** How many characters an expression may look at in one entry. */
    private static final int MOST_STEPS = 5_000_000;

    /** After so many entries that exceed that, the search does not wait for its time limit. */
    private static final int MOST_TOO_SLOW = 10;

    private static final int MOST_GAPS = 20;

    /** PgBouncer logs each login of the agent to its console, which would crowd out all else. */
    private static final String OWN_LOGIN = "pgbouncer access from unix socket";

    private final LogQuery query;
    private final Optional<Pattern> grep;
    private final Ticker ticker;
    private final long begun;
    private final List<String> gaps = new ArrayList<>();
    private int searchedInPart;
    private int notSearched;

    LogSearch(LogQuery query, Ticker ticker) {
        this.query = query;
        this.grep = query.grep().map(LogQuery::pattern);
        this.ticker = ticker;
        this.begun = ticker.nanos();
    }

    LogQuery query() {
        return query;
    }

    boolean isLate() {
        return notSearched >= MOST_TOO_SLOW || ticker.nanos() - begun > TIME_LIMIT.toNanos();
    }

    void gap(String sentence) {
        if (gaps.size() < MOST_GAPS) {
            gaps.add(sentence);
        }
    }

    /** What an entry counts towards {@link #MOST_CHARS}. */
    static int chars(LogEntry entry) {
        return entry.text().length() + entry.file().length();
    }

    /** The message as an entry, if the query asks for it. */
    Optional<LogEntry> select(LogSegment segment, Message message) {
        if (message.raw().isBlank()
                || query.since().filter(message.time()::isBefore).isPresent()
                || query.until().filter(message.time()::isAfter).isPresent()) {
            return Optional.empty();
        }
        var whole = segment.log().format().text(message);
        if (grep.isEmpty()
                && segment.log().source().equals("pgbouncer")
                && whole.stripTrailing().endsWith(OWN_LOGIN)) {
            return Optional.empty();
        }
        var text = whole.substring(0, Math.min(whole.length(), MOST_CHARS_OF_AN_ENTRY));
        var truncated = text.length() < whole.length() || message.end() - message.start() >= LogSegment.LEAST_BYTES;
        // Whether an expression matches must not depend on a password.
        var redacted = Redaction.of(text);
        if (!matches(redacted)) {
            searchedInPart += truncated ? 1 : 0;
            return Optional.empty();
        }
        return Optional.of(new LogEntry(
                message.time(), message.estimated(), segment.log().source(), segment.name(), redacted, truncated));
    }

    private boolean matches(String text) {
        try {
            return grep.isEmpty() || grep.get().matcher(new Metered(text)).find();
        } catch (TooManySteps | StackOverflowError tooComplex) {
            notSearched++;
            return false;
        }
    }

    LogExcerpt excerpt(List<LogEntry> entries, boolean more, LogBookmark next) {
        var all = new ArrayList<>(gaps);
        if (notSearched > 0) {
            all.add("the regular expression was too slow for %d of the entries, which are left out; simplify it"
                    .formatted(notSearched));
        }
        if (searchedInPart > 0) {
            all.add("only the first %d characters were searched in %d of the entries"
                    .formatted(MOST_CHARS_OF_AN_ENTRY, searchedInPart));
        }
        return new LogExcerpt(entries, more, all, next);
    }

    private static final class TooManySteps extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooManySteps() {
            super(null, null, false, false);
        }
    }

    /** Ends a match that backtracks too much; {@link Pattern} has no limit and ignores interrupts. */
    private static final class Metered implements CharSequence {
        private final String text;
        private int steps;

        Metered(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MOST_STEPS) {
                throw new TooManySteps();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
