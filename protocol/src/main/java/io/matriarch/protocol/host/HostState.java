package io.matriarch.protocol.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/** What the journal knows of the host of one instance. */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record HostState(Software software, Optional<HostWork> work) {

    public static final HostState NONE = new HostState(Software.NONE, Optional.empty());

    public HostWork.Phase phase() {
        return work.map(HostWork::phase).orElse(HostWork.Phase.ENDED);
    }

    public HostState with(Software other) {
        return new HostState(other, work);
    }

    public HostState with(HostWork other) {
        return new HostState(software, Optional.of(other));
    }
}
