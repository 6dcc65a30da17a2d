package io.matriarch.agent.system;

import com.fasterxml.jackson.databind.ObjectMapper;

/** Jackson with its default settings, for other programs' JSON. */
public final class PlainJson {

    public static final ObjectMapper MAPPER = new ObjectMapper();

    private PlainJson() {}
}
