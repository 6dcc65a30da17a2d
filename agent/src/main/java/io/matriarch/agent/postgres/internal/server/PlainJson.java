package io.matriarch.agent.postgres.internal.server;

import com.fasterxml.jackson.databind.ObjectMapper;


/** Jackson with its default settings, for other programs' JSON. */
public final class PlainJson {

    public static final ObjectMapper MAPPER = new ObjectMapper();

    private PlainJson() {}
}
