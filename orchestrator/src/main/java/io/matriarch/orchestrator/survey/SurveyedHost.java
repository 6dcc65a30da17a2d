package io.matriarch.orchestrator.survey;

/** What a host should run, and what it has. */
public record SurveyedHost(HostSpec spec, HostFacts facts) {

    public String name() {
        return spec.name();
    }
}
