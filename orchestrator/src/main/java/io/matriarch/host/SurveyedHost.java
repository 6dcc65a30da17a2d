package io.matriarch.host;

/** What a host should run, and what it has. */
record SurveyedHost(HostSpec spec, HostFacts facts) {

    String name() {
        return spec.name();
    }
}
